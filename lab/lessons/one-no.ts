import type { CommitLesson } from '../commit/lesson.ts'
import { eventsOfKind, isViolated, participants } from '../commit/queries.ts'
import type { CommitTypes } from '../commit/types.ts'
import type { Seen, Step } from '../run/lesson.ts'

const refused = (seen: Seen<CommitTypes>) =>
  eventsOfKind(seen, 'votedNo').filter(({ node, at }) => node === 'n2' && at >= seen.since)

const fill: Step<CommitTypes> = {
  text: 'Click node 2, and fill its disk.',
  done: ({ recording, now }) =>
    participants(recording, now).some(({ name, view }) => name === 'n2' && view.isFull),
  next: () => 'n2 fill',
}

export const oneNo: CommitLesson = {
  id: 'one-no',
  title: 'One says no, and nobody deletes',
  minutes: 2,
  situation:
    'Three computers hold the same pictures. A picture must go from all of them, or from none. The coordinator asks before anybody deletes.',
  pictures: ['sun', 'sea', 'hill'],
  seed: 1,
  begin: 500,
  steps: [
    fill,
    {
      text: 'Now delete a picture everywhere, and watch the votes.',
      done: (seen) =>
        refused(seen).some(({ event }) =>
          eventsOfKind(seen, 'answered').some(
            ({ event: { outcome } }) => outcome.transactionId === event.transactionId,
          ),
        ),
      next: () => 'add',
    },
  ],
  needs:
    'Node 2 must be asked about a picture while its disk is full, and its no must reach the coordinator.',
  learned:
    'Node 2 said no: a yes is a promise that must be on its disk, and the disk is full. So the coordinator told everybody to keep the picture: one no is enough. It writes no record of that, because no record means abort (presumed abort).',
  without: {
    bug: 'P6-no-taken-for-yes',
    rule: 'The coordinator needs a yes from everybody.',
    steps: [
      fill,
      {
        text: 'Now delete a picture everywhere.',
        done: (seen) => {
          const held = participants(seen.recording, seen.now).map(
            ({ view }) => view.pictures.length,
          )
          return isViolated(seen, 'oneNo') && new Set(held).size > 1
        },
        next: () => 'add',
      },
    ],
    needs: 'Node 2 must say no to a picture that the other two then delete.',
    learned:
      'The coordinator did not listen to the no. Others deleted the picture, and node 2 still has it: neither all nor none.',
  },
}
