import { strict as assert } from 'node:assert'
import { describe, test } from 'node:test'
import fc from 'fast-check'
import type { DecisionMessage, TransactionRef } from './messages.ts'
import type { Participant } from './participant.ts'
import type { ParticipantInput } from './participant-io.ts'
import type { ParticipantRecord } from './participant-records.ts'
import type { ParticipantSnapshot } from './participant-state.ts'
import {
  bytes,
  firstIncarnations,
  hello,
  logPosition,
  origin,
  participant,
  picture,
  upload,
} from './test/build.ts'

const filenames = ['a.png', 'b.png'] as const
const operations = [{ kind: 'delete' }, upload, { kind: 'like' }] as const

/** The transaction of this number; every fifth is one of the original system's, without origin. */
function refOf(number: number): TransactionRef {
  return {
    transactionId: `T${number}`,
    coordinatorId: 'c',
    filename: filenames[number % 2] ?? 'a.png',
    origin: number % 5 === 0 ? null : origin(number),
  }
}

const number = fc.integer({ min: 1, max: 12 })

const voteRequest = fc.tuple(number, fc.boolean()).map(
  ([transaction, arrived]): ParticipantInput => ({
    kind: 'voteRequest',
    callId: 1,
    wallTime: 0,
    staged: arrived ? { blob: `staged ${transaction}`, ...bytes } : null,
    message: {
      kind: 'VoteRequest',
      ...refOf(transaction),
      to: 'n1.1',
      participants: firstIncarnations,
      operation: operations[transaction % 3] ?? upload,
    },
  }),
)
const decision = fc
  .tuple(number, fc.constantFrom<DecisionMessage['kind']>('GlobalCommit', 'GlobalAbort'))
  .map(
    ([transaction, kind]): ParticipantInput => ({
      kind: 'decision',
      callId: 2,
      message: { kind, ...refOf(transaction), by: logPosition(transaction) },
    }),
  )
const decisionRequest = number.map((transaction): ParticipantInput => {
  const { filename: _, ...ref } = refOf(transaction)
  const from = { name: 'n2', incarnation: 'n2.1' }
  return { kind: 'decisionRequest', callId: 3, decisionRequest: { ...ref, from, to: 'n1.1' } }
})
const sentHello = fc.tuple(number, fc.subarray(['T1', 'T2', 'T3', 'T4'])).map(
  ([next, unfinished]): ParticipantInput => ({
    kind: 'hello',
    callId: 5,
    message: hello({ log: logPosition(9), supersedes: 'c.1', next, unfinished }),
  }),
)
const plain = fc.constantFrom<ParticipantInput>(
  ...filenames.flatMap((filename): ParticipantInput[] => [
    { kind: 'upload', callId: 4, filename, picture: picture({ blob: 'plain' }) },
    { kind: 'delete', callId: 4, filename },
    { kind: 'like', callId: 4, filename },
  ]),
)
const space = fc.constantFrom<ParticipantInput>(
  { kind: 'space', space: 'plenty' },
  { kind: 'space', space: 'plenty' },
  { kind: 'space', space: 'deletesOnly' },
)
const incarnation = fc.array(
  fc.oneof(voteRequest, voteRequest, decision, decision, decisionRequest, sentHello, plain, space),
  {
    maxLength: 40,
  },
)

function step(node: Participant, input: ParticipantInput): readonly ParticipantRecord[] {
  return node
    .step(input, 0)
    .flatMap((output) => (output.kind === 'force' || output.kind === 'write' ? output.record : []))
}

function checkpoint(node: Participant): ParticipantSnapshot {
  return JSON.parse(JSON.stringify(node.state.snapshot()))
}

describe('participant: recovery after a random sequence of inputs', () => {
  test('participant: a checkpoint plus the later records gives the same state as replaying all records', () => {
    fc.assert(
      fc.property(incarnation, fc.nat(), (inputs, cut) => {
        const node = participant([])
        const at = cut % (inputs.length + 1)
        const records = inputs.slice(0, at).flatMap((input) => step(node, input))
        const taken = checkpoint(node)
        const behind = inputs.slice(at).flatMap((input) => step(node, input))
        for (const again of [
          participant(behind, {}, taken),
          participant([...records, ...behind]),
        ]) {
          const { pictures, prepared, locks, coordinators, lineage, committed } = again.state
          assert.deepEqual(pictures, node.state.pictures)
          assert.deepEqual(prepared, node.state.prepared)
          assert.deepEqual(locks, node.state.locks)
          assert.deepEqual(coordinators, node.state.coordinators)
          assert.deepEqual(lineage.end, node.state.lineage.end)
          // Hellos say what is finished, and are not in the log. So a restart may remember more, never less.
          for (const id of node.state.committed.keys()) assert.ok(committed.has(id))
        }
      }),
      { numRuns: 700 },
    )
  })
})
