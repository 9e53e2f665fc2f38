import assert from 'node:assert/strict'
import { test } from 'node:test'
import fc from 'fast-check'
import type { DecisionQuery__Output } from '../../protos/types/coordinator/DecisionQuery.ts'
import type { DecisionReply } from '../../protos/types/coordinator/DecisionReply.ts'
import type { DecisionArgs__Output } from '../../protos/types/DecisionArgs.ts'
import type { DeleteRequest__Output } from '../../protos/types/DeleteRequest.ts'
import type { VoteArgs__Output } from '../../protos/types/VoteArgs.ts'
import type {
  DecisionAnswer,
  DecisionRequest,
  Hello,
  Operation,
  VoteRequest,
} from '../protocol/messages.ts'
import { voteRequest } from '../protocol/test/build.ts'
import {
  decisionService,
  decodeDecision,
  decodeDecisionReply,
  decodeDecisionRequest,
  decodeHello,
  decodeHelloReply,
  decodeTarget,
  decodeVoteRequest,
  encodeDecision,
  encodeDecisionReply,
  encodeDecisionRequest,
  encodeHello,
  encodeHelloReply,
  encodeTarget,
  encodeVoteRequest,
  PROTOCOL_VERSION,
  pictureService,
} from './wire.ts'

/** Encodes and decodes a message, as on its way to another node. */
function travel<T>({ definition }: { definition: object }, method: string, message: object): T {
  const { requestSerialize, requestDeserialize } = (
    definition as Record<
      string,
      { requestSerialize(m: object): Buffer; requestDeserialize(b: Buffer): unknown }
    >
  )[method] ?? { requestSerialize: () => Buffer.alloc(0), requestDeserialize: () => null }
  return requestDeserialize(requestSerialize(message)) as T
}

const record = <T>(model: { [K in keyof T]: fc.Arbitrary<T[K]> }) =>
  fc.record(model, { noNullPrototype: true })
const visible = (most: number) =>
  fc.string({ unit: fc.constantFrom(...'aZ0-_.~!'), minLength: 1, maxLength: most })
const safe = fc.nat(Number.MAX_SAFE_INTEGER)
const incarnation = visible(64)
const incarnationOrNone = fc.oneof(fc.constant(''), incarnation)
const origin = fc.option(record({ log: incarnation, incarnation, number: safe }))
const logPosition = record({ log: incarnation, incarnation, position: safe })
const participant = record({ name: visible(63), incarnation: incarnationOrNone })
const participantList = fc.array(participant, { minLength: 1, maxLength: 64 })
const reference = { transactionId: visible(128), coordinatorId: visible(63), origin }
const filename = fc.constantFrom('a.png', '日本', '__proto__', 'x'.repeat(255), ' ', '\u00e9')
const upload = {
  kind: fc.constant('upload' as const),
  size: safe,
  sha256: fc
    .uint8Array({ minLength: 32, maxLength: 32 })
    .map((bytes) => Buffer.from(bytes).toString('hex')),
  uploadTime: safe,
}
const operations: { [K in Operation['kind']]: fc.Arbitrary<Operation & { kind: K }> } = {
  delete: fc.constant({ kind: 'delete' }),
  like: fc.constant({ kind: 'like' }),
  upload: fc.oneof(
    record(upload),
    record({ ...upload, likes: fc.nat() }),
    record({ ...upload, onlyNew: fc.constant(true as const) }),
  ),
}
const ifMatch = fc.oneof(fc.constant('*' as const), fc.array(upload.sha256, { maxLength: 64 }))
const conditional = fc
  .tuple(fc.oneof(...Object.values({ ...operations, upload: record(upload) })), ifMatch)
  .map(([change, ifMatch]) => ({ ...change, ifMatch }))
const operation: fc.Arbitrary<Operation> = fc.oneof(...Object.values(operations), conditional)

test('a request with If-Match is encoded so that a participant of an older release cannot mistake it for an unconditional one', () => {
  fc.assert(
    fc.property(conditional, (operation) => {
      const args = encodeVoteRequest(voteRequest({ operation }))
      assert.match(String(args.operation), /_IF_MATCH$/)
      const target = encodeTarget('a.png', operation.ifMatch)
      const arrived = travel<DeleteRequest__Output>(pictureService, 'Delete', target)
      assert.equal(arrived.filename, '')
      assert.deepEqual(decodeTarget(arrived), { filename: 'a.png', ifMatch: operation.ifMatch })
    }),
  )
})

test('a VoteRequest is rejected if a conditional delete lacks a valid If-Match, or an unconditional delete has one', () => {
  const hash = Buffer.alloc(32)
  for (const change of [
    { operation: 'DELETE_IF_MATCH' },
    { operation: 'DELETE_IF_MATCH', ifMatch: { sha256: [hash.subarray(1)] } },
    { operation: 'DELETE_IF_MATCH', ifMatch: { sha256: Array(65).fill(hash) } },
    { operation: 'DELETE', ifMatch: { sha256: [hash] } },
  ]) {
    const sent = { ...encodeVoteRequest(voteRequest()), ...change }
    const args = travel<VoteArgs__Output>(pictureService, 'VoteRequest', sent)
    assert.throws(() => decodeVoteRequest(args, []), /if_match/)
  }
  assert.throws(() => decodeTarget({ ...encodeTarget('a', '*'), filename: 'b' }), /not both/)
})

test('a VoteRequest round-trips through the wire format', () => {
  const message = record({
    kind: fc.constant('VoteRequest' as const),
    ...reference,
    filename,
    operation,
    to: incarnationOrNone,
    participants: participantList,
  })
  fc.assert(
    fc.property(message, (sent: VoteRequest) => {
      const args = travel<VoteArgs__Output>(pictureService, 'VoteRequest', encodeVoteRequest(sent))
      assert.deepEqual(decodeVoteRequest(args, []), sent)
    }),
  )
})

test('a 2PC decision round-trips through the wire format', () => {
  const kind = fc.constantFrom('GlobalCommit', 'GlobalAbort')
  const message = record({ kind, ...reference, filename, by: fc.option(logPosition) })
  fc.assert(
    fc.property(message, (sent) => {
      const args = travel<DecisionArgs__Output>(pictureService, sent.kind, encodeDecision(sent))
      assert.deepEqual(decodeDecision(sent.kind, args), sent)
    }),
  )
})

test('a DecisionRequest round-trips through the wire format', () => {
  const message = record({ ...reference, from: participant, to: incarnationOrNone })
  fc.assert(
    fc.property(message, (asked: DecisionRequest) => {
      const wire = encodeDecisionRequest(asked)
      const args = travel<DecisionQuery__Output>(decisionService, 'DecisionRequest', wire)
      assert.deepEqual(decodeDecisionRequest(args), asked)
      assert.equal(args.version, PROTOCOL_VERSION)
    }),
  )
})

test('Hello and its reply round-trip through the wire format', () => {
  const { requestDeserialize, requestSerialize, responseDeserialize, responseSerialize } =
    pictureService.definition.Exchange
  const message = record({
    kind: fc.constant('Hello' as const),
    coordinatorId: visible(63),
    log: logPosition,
    supersedes: fc.option(incarnationOrNone),
    judged: logPosition,
    known: fc.option(logPosition),
    unfinished: fc.array(visible(128)),
    next: safe,
  })
  fc.assert(
    fc.property(
      message,
      fc.option(logPosition),
      logPosition,
      logPosition,
      (sent: Hello, accepted, log, last) => {
        const committed = last.log === '' ? null : last
        const reply = { accepted, formerly: last, committed, log }
        const out = requestSerialize({ messages: [{ hello: encodeHello(sent) }] })
        const [asked] = requestDeserialize(out).messages
        assert.ok(asked?.hello)
        assert.deepEqual(decodeHello(asked.hello), sent)
        assert.equal(asked.hello.version, PROTOCOL_VERSION)
        const back = responseSerialize({
          messages: [{ welcome: encodeHelloReply(reply) }],
        })
        const [answer] = responseDeserialize(back).messages
        assert.ok(answer?.welcome)
        assert.deepEqual(decodeHelloReply(answer.welcome), reply)
        assert.equal(answer.welcome.version, PROTOCOL_VERSION)
        const lacking = { ...answer.welcome, committed: null }
        assert.throws(() => decodeHelloReply(lacking), /committed is missing/)
      },
    ),
  )
})

test('a DecisionRequest’s reply round-trips; an unrecognized value is read as "unknown"', () => {
  const all: readonly DecisionAnswer[] = ['commit', 'abort', 'pending', 'inDoubt', 'unknown']
  const { responseDeserialize, responseSerialize } = decisionService.definition.DecisionRequest
  const travelled = (reply: DecisionReply) => responseDeserialize(responseSerialize(reply))
  for (const answer of all) {
    const told = { answer, by: { log: 'l', incarnation: 'r', position: 3 } }
    const reply = travelled(encodeDecisionReply(told, 'n1'))
    assert.deepEqual(decodeDecisionReply(reply), told)
    assert.deepEqual([reply.nodeId, reply.version], ['n1', PROTOCOL_VERSION])
  }
  assert.deepEqual(decodeDecisionReply(travelled({ decision: 99 as never })), {
    answer: 'unknown',
    by: null,
  })
})

test('a legacy VoteRequest without an operation or a participant list is decoded as a delete on all participants', () => {
  const args = travel<VoteArgs__Output>(pictureService, 'VoteRequest', {
    transactionId: 't',
    coordinatorId: 'http-node1',
    filename: 'a',
  })
  const {
    operation: what,
    origin: decoded,
    to,
    participants,
  } = decodeVoteRequest(args, ['n1', 'n2'])
  const names = participants.map(({ name }) => name)
  assert.deepEqual([what, decoded, to, names], [{ kind: 'delete' }, null, '', ['n1', 'n2']])
})
