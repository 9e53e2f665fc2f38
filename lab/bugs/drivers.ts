import { edit, killedBy, type Mutation, seenBy } from './mutation.ts'

const router = 'music-raft/shell/requests/router.ts'
const coordinator = 'picture-2pc/coordinator/driver.ts'
const participant = 'picture-2pc/participant/driver.ts'

function seenBy2pc(checker: RegExp) {
  return killedBy(
    'picture-2pc/test/simulation/simulation.slow.test.ts',
    'seeded simulations',
    checker,
  )
}

/** Known bugs of the code that connects the protocols to the network: the Router and the two Drivers. */
export const drivers: readonly Mutation[] = [
  {
    id: 'R16-router-retries-any-write',
    story:
      'A node retries a write without a request id after a timeout, and it takes effect twice.',
    rule: 'A write whose outcome is unknown is retried only if it is idempotent.',
    edits: [edit(router, 'isUnknown ? write.isIdempotent :', 'isUnknown ? true :')],
    killer: killedBy(
      'music-raft/test/simulation/lost-response.slow.test.ts',
      'after a lost response, a non-idempotent write is not retried',
      /votes: 2/,
    ),
  },
  {
    id: 'R16-router-forgets-unknown-outcome',
    story: 'A client is told that its write was refused, though an earlier attempt took effect.',
    rule: 'Once an attempt may have taken effect, the outcome stays unknown.',
    edits: [
      edit(
        router,
        'if (isUnknown) unknown = error;',
        "if (isUnknown) unknown = new Refused('notLeader', null);",
      ),
    ],
    killer: seenBy(/Linearizability|was refused/),
  },
  {
    id: 'P6-timeout-taken-for-yes',
    story: 'The coordinator counts a VoteRequest that failed as a yes.',
    rule: 'A participant that does not answer has not voted, so the transaction aborts.',
    edits: [
      edit(
        coordinator,
        "count({ vote: 'none', reason: reasonOf(error) })",
        "count({ vote: 'commit', likes: 0 })",
      ),
    ],
    killer: seenBy2pc(/unanimity/),
  },
  {
    id: 'P5-driver-does-not-force',
    story: 'The core asks for a forced write of the commit, and the driver writes it lazily.',
    rule: 'A forced record is durable before any later effect is executed.',
    edits: [edit(coordinator, "forced: output.kind === 'force'", 'forced: false')],
    killer: seenBy2pc(/agreement|expected/),
  },
  {
    id: 'P9-silence-taken-for-abort',
    story: 'A participant in doubt takes a DecisionRequest that timed out for the answer "abort".',
    rule: 'A DecisionRequest without an answer says nothing about the decision.',
    edits: [edit(participant, 'answer: null, by: null', "answer: 'abort', by: null")],
    killer: seenBy2pc(/agreement/),
  },
]
