import type { RaftLesson } from '../raft/lesson.ts'
import { eventsOfKind, running } from '../raft/queries.ts'
import type { RaftTypes } from '../raft/raft-process.ts'
import { isHalfway, type Seen } from '../run/lesson.ts'

/** The index of the viewer's last song. */
function indexOf(seen: Seen<RaftTypes>): number {
  return eventsOfKind(seen, 'taken', 0).at(-1)?.event.index ?? Number.POSITIVE_INFINITY
}

export const oneWrite: RaftLesson = {
  id: 'one-write',
  title: 'Follow one song',
  minutes: 2,
  situation: 'Node 1 leads, and nothing is broken. You are the client. Time stops after each step.',
  cluster: { size: 5 },
  seed: 5,
  script: [{ at: 0, kind: 'ask', node: 'n1', request: { kind: 'timeout' } }],
  begin: 3_000,
  steps: [
    {
      text: 'Add a song.',
      done: (seen) => isHalfway(eventsOfKind(seen, 'taken', 0), seen),
      stops: true,
      next: () => 'add',
    },
    {
      text: 'The leader has it in its log, and sends it on (AppendEntries). Click a ♪ to read it. Then press play.',
      done: (seen) => {
        const stored = eventsOfKind(seen, 'appendDecided', 0).filter(
          ({ event: { success, request } }) =>
            success && request.entries.some(({ index }) => index === indexOf(seen)),
        )
        return isHalfway(stored, seen)
      },
      stops: true,
    },
    {
      text: 'The followers have it on disk, and answer. The leader does not know that yet. Press play: how many answers does it wait for?',
      done: (seen) => eventsOfKind(seen, 'acknowledged', 0).length > 0,
      stops: true,
    },
    {
      text: 'Two: with its own disk, that is a majority. The song is safe (committed), and you have your answer. Press play: when do the followers know?',
      done: (seen) => {
        const [first] = eventsOfKind(seen, 'acknowledged', 0)
        const views = [...seen.recording.moments.keys()].flatMap(
          (node) => running(seen, node, seen.now) ?? [],
        )
        return first !== undefined && views.every((view) => view.commitIndex >= first.event.index)
      },
    },
  ],
  needs: 'The leader must reach every computer that runs, and at least two of them.',
  learned:
    'The leader answered you after one round trip, as soon as it knew of three disks with your song. It did not wait for the other two. The followers learned it later, from leaderCommit in its next message.',
}
