import { COORDINATOR } from '../commit/coordinator-driver.ts'
import type { CommitLesson } from '../commit/lesson.ts'
import { eventsOfKind } from '../commit/queries.ts'
import { isHalfway } from '../run/lesson.ts'

export const allSayYes: CommitLesson = {
  id: 'all-say-yes',
  title: 'All say yes, and all delete',
  minutes: 2,
  situation:
    'Three computers hold the same pictures. A picture must go from all of them, or from none. Nothing is broken, and time stops after each step.',
  pictures: ['sun', 'sea', 'hill'],
  seed: 1,
  begin: 1_000,
  steps: [
    {
      text: 'Delete the sun everywhere.',
      done: (seen) => isHalfway(eventsOfKind(seen, 'began'), seen),
      stops: true,
      next: () => 'add',
    },
    {
      text: 'Phase 1: the coordinator asks all three (VoteRequest). Click a message to read it. Then press play.',
      done: (seen) => {
        const prepared = eventsOfKind(seen, 'prepared')
        return new Set(prepared.map(({ node }) => node)).size === 3 && isHalfway(prepared, seen)
      },
      stops: true,
    },
    {
      text: 'Each forced “prepare” to its disk before it said yes. Click one to see its record and its lock. Then press play.',
      done: (seen) =>
        eventsOfKind(seen, 'decided').some(
          ({ node, event }) => node === COORDINATOR && event.decision === 'commit',
        ),
      stops: true,
    },
    {
      text: 'The coordinator forced “commit” to its disk. That is the point of no return, although nobody has deleted yet. Press play for phase 2.',
      done: (seen) => eventsOfKind(seen, 'forgotten').some(({ event }) => event.complete),
    },
  ],
  needs: 'All three must say yes in time, and then hear the decision.',
  learned:
    'A forced write is on the disk before the next message leaves. There were seven: three “prepare”, the coordinator’s “commit”, and three more “commit”. Before the coordinator’s record, its crash means abort. After it, the sun goes, whoever crashes.',
}
