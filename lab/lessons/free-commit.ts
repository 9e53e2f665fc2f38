import type { CommitLesson } from '../commit/lesson.ts'

export const freeCommit: CommitLesson = {
  id: 'free-commit',
  title: 'Free play: two-phase commit',
  situation:
    'Do what you like. A picture is deleted on all computers, or on none. You can also switch a rule off, and see why the rule is needed.',
  pictures: ['sun', 'sea', 'hill'],
  seed: 11,
  begin: 0,
  steps: [],
  learned: '',
  rules: [
    {
      bug: 'P19-ack-before-commit-is-saved',
      rule: 'A computer says “deleted” only after it has written that to its disk.',
    },
    { bug: 'P6-no-taken-for-yes', rule: 'The coordinator needs a yes from everybody.' },
    { bug: 'P9-decides-by-itself', rule: 'A computer that is in doubt waits for the decision.' },
  ],
}
