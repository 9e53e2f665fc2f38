import type { RaftLesson } from '../raft/lesson.ts'

export const freeRaft: RaftLesson = {
  id: 'free-raft',
  title: 'Free play: Raft',
  situation:
    'Do what you like. No lamp turns red while most disks keep their data. You can also switch a rule off, and see why the rule is needed.',
  cluster: { size: 5 },
  seed: 10,
  begin: 0,
  steps: [],
  learned: '',
  rules: [
    {
      bug: 'R6-vote-seen-is-vote-given',
      rule: 'A computer that refuses one candidate can still vote for another.',
    },
    { bug: 'O4-minority-elects', rule: 'A leader needs more than half of the votes.' },
    {
      bug: 'R6-log-not-compared',
      rule: 'Nobody votes for a computer whose playlist is behind its own.',
    },
    {
      bug: 'R7-consistent-entries-deleted',
      rule: 'A computer deletes only songs that the leader has replaced.',
    },
    {
      bug: 'R24-wiped-disk-votes',
      rule: 'A computer that lost its disk does not vote before it has caught up.',
    },
  ],
}
