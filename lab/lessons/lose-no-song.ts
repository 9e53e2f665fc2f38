import type { RaftLesson } from '../raft/lesson.ts'
import { eventsOfKind, leaders, running } from '../raft/queries.ts'

export const loseNoSong: RaftLesson = {
  id: 'lose-no-song',
  title: 'Kill the leader, lose no song',
  minutes: 2,
  situation: 'Node 1 leads. The leader sends every song to all the others.',
  cluster: { size: 5 },
  seed: 5,
  script: [{ at: 0, kind: 'ask', node: 'n1', request: { kind: 'timeout' } }],
  begin: 3_000,
  steps: [
    {
      text: 'Add a song.',
      done: (seen) => eventsOfKind(seen, 'acknowledged', seen.since).length > 0,
      next: () => 'add',
    },
    {
      text: 'Click the leader and turn it off.',
      done: ({ actions, recording, since }) =>
        actions.some(
          ({ at, ...action }) =>
            action.kind === 'crash' && at >= since && leaders(recording, at - 1)[0] === action.node,
        ),
      next: ({ recording, now }) => {
        const [leader] = leaders(recording, now)
        return leader === undefined ? null : `${leader} crash`
      },
    },
    {
      text: 'Wait for the next leader. Does it have your song?',
      done: (seen) => {
        const won = eventsOfKind(seen, 'becameLeader', seen.since).at(-1)
        const log = won === undefined ? null : running(seen, won.node, seen.now)?.log
        const safe = eventsOfKind(seen, 'acknowledged', 0).map(({ event }) => event.song)
        return log != null && safe.every((song) => log.some((cell) => cell.song === song))
      },
    },
  ],
  needs:
    'Three computers must hear each other and keep their disks. With fewer, no song is safe and no leader is elected.',
  learned:
    'The leader called your song safe (committed) as soon as it knew that three disks had the song. Three of five is a majority. The next leader needed three votes, so at least one voter had your song. Nobody votes for a computer whose playlist is behind its own. So every winner has your song.',
}
