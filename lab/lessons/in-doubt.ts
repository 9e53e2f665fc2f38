import { COORDINATOR } from '../commit/coordinator-driver.ts'
import type { CommitLesson } from '../commit/lesson.ts'
import { allVotedYes, eventsOfKind, isUp, isViolated, participants } from '../commit/queries.ts'
import { cuts } from '../run/lesson.ts'

export const inDoubt: CommitLesson = {
  id: 'in-doubt',
  title: 'Leave everybody in doubt',
  minutes: 4,
  situation:
    'A computer that said yes must wait for the decision of the coordinator. What if the coordinator dies just then?',
  pictures: ['sun', 'sea', 'hill'],
  seed: 2,
  begin: 500,
  steps: [
    {
      text: 'Delete the sun everywhere.',
      done: allVotedYes,
      stops: true,
      next: () => 'add',
    },
    {
      text: 'All three have said yes, and time stands still for you. Turn the coordinator off.',
      done: (seen) => !isUp(seen, COORDINATOR),
      next: () => `${COORDINATOR} crash`,
    },
    {
      text: 'Press play. Who waits, and for whom?',
      done: (seen) =>
        new Set(eventsOfKind(seen, 'stillInDoubt').map(({ node }) => node)).size === 3,
    },
    {
      text: 'They will wait for ever. Wake the coordinator.',
      done: (seen) =>
        isUp(seen, COORDINATOR) &&
        participants(seen.recording, seen.now).every(
          ({ view }) => view.inDoubtSince === null && view.pictures.includes('sun'),
        ),
      next: (seen) => (isUp(seen, COORDINATOR) ? null : COORDINATOR),
    },
  ],
  needs:
    'All three must say yes to deleting the sun, and the coordinator must die before it decides. Later it needs its own disk.',
  learned:
    'Nobody could decide alone: the coordinator might have decided to delete. Asking each other (cooperative termination) could not help while all three were in doubt. The coordinator came back with no commit record, and no record means: keep it (presumed abort).',
  without: {
    bug: 'P9-decides-by-itself',
    rule: 'A computer that is in doubt waits for the decision.',
    steps: [
      {
        text: 'Delete the sun everywhere.',
        done: (seen) => eventsOfKind(seen, 'decided').length > 0,
        stops: true,
        next: () => 'add',
      },
      {
        text: 'The decision is on its way, and time stands still for you. Click the lines from the coordinator to node 2 and to node 3: that cuts them.',
        ...cuts('c-n2', 'c-n3'),
      },
      {
        text: 'Press play. What do they guess?',
        done: (seen) => isViolated(seen, 'allOrNone'),
      },
    ],
    needs: 'One computer must hear the decision to delete, and another one must hear nothing.',
    learned:
      'One computer was told to delete the sun, and did. Another heard nothing, guessed “no”, and keeps it for ever. A guess is wrong sooner or later.',
  },
}
