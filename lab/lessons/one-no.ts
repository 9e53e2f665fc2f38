import type { CommitLesson } from '../commit/lesson.ts'
import { decisionsOn, eventsOfKind, holdersOf, participants } from '../commit/queries.ts'
import type { CommitTypes } from '../commit/types.ts'
import type { Seen, Step } from '../run/lesson.ts'

/** The deletes for which the coordinator has counted the no of node 2, whose disk was full. */
function refused(seen: Seen<CommitTypes>) {
  const ids = eventsOfKind(seen, 'voted').flatMap(({ event: { transactionId, from, vote } }) =>
    from === 'n2' && vote.vote === 'abort' && vote.reason === 'DISK_FULL' ? transactionId : [],
  )
  return eventsOfKind(seen, 'began').flatMap(({ event }) =>
    ids.includes(event.transactionId) ? event : [],
  )
}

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
    'Three computers hold the same pictures. A picture must be deleted on all of them, or on none. The coordinator asks before anybody deletes.',
  pictures: ['sun', 'sea', 'hill'],
  seed: 1,
  begin: 500,
  steps: [
    fill,
    {
      text: 'Now delete a picture everywhere, and watch the votes.',
      done: (seen) =>
        refused(seen).some(
          ({ transactionId: id, filename }) =>
            holdersOf(seen, filename).length === 3 &&
            eventsOfKind(seen, 'answered').some(({ event }) => event.outcome.transactionId === id),
        ),
      next: () => 'add',
    },
  ],
  needs:
    'All three must have the picture. Node 2 must be asked about it while its disk is full, and its no must reach the coordinator.',
  learned:
    'A yes is a promise that must be written to the disk. The disk of node 2 is full, so node 2 said no. One no is enough: the coordinator aborted, and all three keep the picture. The coordinator writes no record of an abort (presumed abort).',
  without: {
    bug: 'P6-no-taken-for-yes',
    rule: 'The coordinator needs a yes from everybody.',
    steps: [
      fill,
      {
        text: 'Now delete a picture everywhere.',
        done: (seen) =>
          refused(seen).some(
            ({ transactionId: id, filename }) =>
              holdersOf(seen, filename).join() === 'n2' &&
              decisionsOn(seen, id).filter(({ decision }) => decision === 'commit').length === 2,
          ),
        next: () => 'add',
      },
    ],
    needs:
      'Node 2 must say no because its disk is full. Then the other two must delete the picture.',
    learned:
      'The coordinator did not listen to the no. Two nodes deleted the picture, but node 2 still has it. That breaks “all or none”.',
  },
}
