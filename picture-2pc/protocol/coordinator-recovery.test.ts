import { strict as assert } from 'node:assert'
import { describe, test } from 'node:test'
import { Coordinator } from './coordinator.ts'
import type { CoordinatorOutput } from './coordinator-io.ts'
import type { Hello } from './messages.ts'
import {
  allYes,
  begin,
  commitRecord,
  coordinator,
  decision,
  decisionRequest,
  effects,
  helloReply,
  logPosition,
  nodes,
  origin,
  yes,
} from './test/build.ts'

const start = { type: 'start', incarnation: 'c.1' } as const
const end = { type: 'end', transactionId: 'T1', positions: [12, 12, 12] } as const

function answerOf(node: Coordinator) {
  return node
    .step({ kind: 'decisionRequest', callId: 7, decisionRequest: decisionRequest() }, 0)
    .at(-1)
}

describe('coordinator: recovery from its log', () => {
  test('coordinator: without a record of a transaction, a DecisionRequest is answered with abort', () => {
    const node = coordinator([start])
    assert.deepEqual(effects(node.step({ kind: 'tick' }, 10_000)), [])
    assert.deepEqual(answerOf(node), {
      kind: 'answer',
      callId: 7,
      answer: 'abort',
      by: logPosition(2, 'c.2'),
    })
  })

  test('a coordinator that recovers a commit record resends GlobalCommit until all participants acknowledge it', () => {
    const node = coordinator([start, commitRecord()], {}, ['n1', 'n2'])
    assert.equal(node.committing, 1)
    const message = decision('GlobalCommit', { by: logPosition(3, 'c.2') })
    const send = (to: string) => ({ kind: 'send', to, message })
    const first = effects(helloReply(node, 'n3', logPosition(3, 'c.2')))
    assert.deepEqual(first.at(-1), send('n3'), 'as soon as it has accepted')
    assert.deepEqual(answerOf(node), {
      kind: 'answer',
      callId: 7,
      answer: 'commit',
      by: logPosition(3, 'c.2'),
    })
    const ack = (from: string) =>
      effects(node.step({ kind: 'ack', transactionId: 'T1', from, position: 12 }, 1))
    for (const from of ['n1', 'n2']) assert.deepEqual(ack(from), [])
    assert.deepEqual(node.step({ kind: 'tick' }, 10_000), [send('n3')])
    assert.deepEqual(ack('n3').at(-1), { kind: 'write', record: end })
    assert.deepEqual(node.step({ kind: 'tick' }, 100_000), [])
    assert.equal(node.committing, 0)
  })

  test('coordinator: on recovery, a transaction with commit and end records is forgotten', () => {
    const node = coordinator([start, commitRecord(), end])
    assert.deepEqual(node.step({ kind: 'tick' }, 10_000), [])
    assert.deepEqual(node.unfinished(), [])
  })

  test('a coordinator restored from a checkpoint has the state that was checkpointed', () => {
    const before = coordinator()
    begin(before, 'T1')
    begin(before, 'T2')
    assert.deepEqual(before.unfinished(), [])
    allYes(before, 'T1')
    assert.deepEqual(before.unfinished(), [commitRecord()])
    const config = {
      id: 'c',
      participants: nodes,
      voteTimeout: 1,
      maxOpen: 1,
      forgetEvery: 1,
      delivery: { ackTimeout: 1, first: 1, most: 1 },
    }
    const taken = JSON.parse(JSON.stringify(before.snapshot()))
    assert.deepEqual(new Coordinator(config, 0, taken).snapshot(), before.snapshot())
  })
})

describe('coordinator: the Hello handshake', () => {
  const hellos = (outputs: readonly CoordinatorOutput[]) =>
    outputs.flatMap((output): (readonly [string, Hello['supersedes']])[] =>
      output.kind === 'send' && output.message.kind === 'Hello'
        ? [[output.to, output.message.supersedes]]
        : [],
    )
  const presumes = (node: Coordinator) => {
    const output = answerOf(node)
    return output?.kind === 'answer' && output.answer === 'abort'
  }

  test('a restarted coordinator first checks with every participant that its own log is not stale, and only then asks them to accept it', () => {
    const node = coordinator([start], {}, [])
    assert.deepEqual(hellos(helloReply(node, 'n1', logPosition(1))), [])
    assert.deepEqual(hellos(helloReply(node, 'n2', null)), [])
    assert.deepEqual(hellos(helloReply(node, 'n3', logPosition(1))), [
      ['n1', 'c.1'],
      ['n2', ''],
      ['n3', 'c.1'],
    ])
    for (const from of nodes) {
      assert.equal(presumes(node), false, 'of an earlier incarnation, not before all have accepted')
      helloReply(node, from, logPosition(2, 'c.2'))
    }
    assert.equal(presumes(node), true)
  })

  test('coordinator: DecisionRequests from a participant whose handshake is pending trigger no second Hello', () => {
    const node = coordinator([start], {}, [])
    for (const from of nodes) node.step({ kind: 'connection', from, trouble: '' }, 0)
    // As many as a participant asks at a time. Every Hello lists all unfinished commits, so one for each DecisionRequest kept
    // the participants too busy to answer in time.
    for (let number = 1; number <= 64; number += 1) {
      const asked = decisionRequest({ transactionId: `T${number}`, origin: origin(number) })
      const outputs = node.step(
        { kind: 'decisionRequest', callId: number, decisionRequest: asked },
        1,
      )
      assert.deepEqual(hellos(outputs), [])
    }
  })

  test('coordinator: when a request for a decision reveals that a participant has restarted, the handshake with it is redone, only once', () => {
    const node = coordinator()
    const from = { name: 'n2', incarnation: 'n2.2' }
    const ask = () =>
      node.step(
        { kind: 'decisionRequest', callId: 7, decisionRequest: decisionRequest({ from }) },
        0,
      )
    assert.deepEqual(hellos(ask()), [['n2', 'c.1']])
    assert.deepEqual(hellos(ask()), [])
  })

  test('a coordinator whose log is shorter than a participant remembers fences itself: no new transaction, no presumed abort', () => {
    const node = coordinator([start], {}, [])
    helloReply(node, 'n1', logPosition(1))
    // The log had a fifth record when n2 last received its position; this copy ends after the first.
    const outputs = helloReply(node, 'n2', logPosition(5))
    assert.deepEqual(outputs, [{ kind: 'fenced', from: 'n2' }])
    assert.equal(node.fenced, true)
    assert.deepEqual(begin(node), [{ kind: 'refuse', callId: 1, reason: 'COORDINATOR_FENCED' }])
    helloReply(node, 'n3', logPosition(1))
    assert.deepEqual(node.step({ kind: 'tick' }, 10_000), [])
    assert.equal(presumes(node), false)
  })

  test('a replacement coordinator stops serving if, after its first commit, a participant reports that it still obeys the old coordinator', () => {
    const lost = { log: 'lost', incarnation: 'lost.9', position: 900 }
    const node = coordinator([], {}, [])
    for (const from of ['n1', 'n2']) helloReply(node, from, lost)
    assert.deepEqual(hellos(helloReply(node, 'n3', lost)), [
      ['n1', 'lost.9'],
      ['n2', 'lost.9'],
      ['n3', 'lost.9'],
    ])
    for (const from of nodes) helloReply(node, from, logPosition(1))
    const old = decisionRequest({ origin: { log: 'lost', incarnation: 'lost.9', number: 4 } })
    const [answer] = node.step({ kind: 'decisionRequest', callId: 7, decisionRequest: old }, 0)
    assert.deepEqual(answer, { kind: 'answer', callId: 7, answer: 'unknown', by: logPosition(1) })
    begin(node)
    allYes(node)
    const told = { kind: 'refuse', callId: 1, reason: 'COORDINATOR_FENCED' }
    assert.deepEqual(helloReply(node, 'n1', lost), [{ kind: 'fenced', from: 'n1' }, told])
  })

  test('coordinator: a participant that connects while voting is under way is sent the VoteRequest once its handshake completes', () => {
    const node = coordinator([], {}, ['n1', 'n2'])
    assert.equal(effects(begin(node)).length, 2)
    const asked = effects(helloReply(node, 'n3', logPosition(1))).filter(
      ({ kind }) => kind === 'send',
    )
    const [request] = asked
    assert.ok(request?.kind === 'send' && request.message.kind === 'VoteRequest')
    assert.deepEqual([request.to, request.message.to], ['n3', 'n3.1'])
    assert.deepEqual(
      request.message.participants.map(({ incarnation }) => incarnation),
      ['n1.1', 'n2.1', ''],
      'what the others were told',
    )
  })

  test('coordinator: a transaction aborts if participants restart during its voting phase', () => {
    const node = coordinator()
    begin(node)
    node.step({ kind: 'connection', from: 'n3', trouble: '' }, 0)
    assert.deepEqual(effects(helloReply(node, 'n3', logPosition(1), 'n3.2')), [])
    node.step({ kind: 'vote', transactionId: 'T1', from: 'n1', vote: yes, position: 11 }, 0)
    node.step({ kind: 'connection', from: 'n1', trouble: '' }, 0)
    helloReply(node, 'n1', logPosition(1), 'n1.2')
    node.step({ kind: 'vote', transactionId: 'T1', from: 'n2', vote: yes, position: 11 }, 0)
    assert.equal(node.outcome('T1')?.decision, 'abort')
  })

  test('a coordinator does not presume abort for transactions from before its start until every participant has completed the handshake', () => {
    const node = coordinator([], {}, ['n1', 'n2'])
    assert.equal(presumes(node), true)
    const earlier = decisionRequest({ origin: origin(1, 'c.0') })
    const [answer] = node.step({ kind: 'decisionRequest', callId: 7, decisionRequest: earlier }, 0)
    assert.deepEqual(answer, { kind: 'answer', callId: 7, answer: 'unknown', by: logPosition(1) })
  })
})
