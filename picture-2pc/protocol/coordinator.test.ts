import { strict as assert } from 'node:assert'
import { describe, test } from 'node:test'
import type { Coordinator } from './coordinator.ts'
import type { CoordinatorOutput, CountedVote } from './coordinator-io.ts'
import {
  allAck,
  allYes,
  begin,
  commitRecord,
  coordinator,
  decision,
  decisionRequest,
  effects,
  firstIncarnations,
  helloReply,
  logPosition,
  nodes,
  noFound,
  origin,
  voteRequest,
  yes,
} from './test/build.ts'

function vote(of: Coordinator, from: string, counted: CountedVote = yes, now = 0) {
  return of.step({ kind: 'vote', transactionId: 'T1', from, vote: counted, position: 11 }, now)
}

function ack(of: Coordinator, from: string, now = 0) {
  return of.step({ kind: 'ack', transactionId: 'T1', from, position: 12 }, now)
}

function fail(of: Coordinator, from: string, now = 0) {
  return of.step({ kind: 'deliveryFailed', transactionId: 'T1', from, reason: 'gone' }, now)
}

function asked(of: Coordinator, change: Parameters<typeof decisionRequest>[0] = {}) {
  const [output] = of.step(
    { kind: 'decisionRequest', callId: 3, decisionRequest: decisionRequest(change) },
    0,
  )
  assert.ok(output?.kind === 'answer')
  return output.answer
}

/** The log has the start and three participants; a commit is the fifth record. */
function sends(kind: 'GlobalCommit' | 'GlobalAbort', to: readonly string[] = nodes) {
  const message = decision(kind, { by: logPosition(kind === 'GlobalCommit' ? 5 : 1) })
  return to.map((node): CoordinatorOutput => ({ kind: 'send', to: node, message }))
}

function event(event: Extract<CoordinatorOutput, { kind: 'event' }>['event']): CoordinatorOutput {
  return { kind: 'event', event }
}

const counted = (votes: readonly CountedVote[]) =>
  nodes.map((node, index) => [node, votes[index] ?? yes] as const)
const outcome = { transactionId: 'T1', filename: 'a.png' }

/** With its first commit, the coordinator notes the disks of the participants. */
const firstCommit = firstIncarnations.map(({ name, incarnation }) => ({
  kind: 'write',
  record: {
    type: 'participant',
    node: name,
    logPosition: { log: incarnation, incarnation, position: 11 },
  },
}))

describe('coordinator: preparing', () => {
  test('coordinator: a transaction starts by sending VoteRequest to all participants, and logs nothing', () => {
    assert.deepEqual(begin(coordinator()), [
      event({ kind: 'began', transactionId: 'T1', filename: 'a.png', operation: 'delete' }),
      ...firstIncarnations.map(({ name, incarnation }) => ({
        kind: 'send',
        to: name,
        message: voteRequest({ to: incarnation }),
      })),
    ])
  })

  test('coordinator: after the last yes vote, the commit record is forced before the decision is sent', () => {
    const node = coordinator()
    begin(node)
    for (const from of ['n2', 'n1']) {
      const voted = event({ kind: 'voted', transactionId: 'T1', from, vote: yes })
      assert.deepEqual(vote(node, from), [voted])
    }
    assert.deepEqual(vote(node, 'n3', { vote: 'commit', likes: 6 }), [
      event({ kind: 'voted', transactionId: 'T1', from: 'n3', vote: { vote: 'commit', likes: 6 } }),
      ...firstCommit,
      { kind: 'force', record: commitRecord({ likes: 6 }) },
      event({ kind: 'decided', transactionId: 'T1', decision: 'commit' }),
      ...sends('GlobalCommit'),
    ])
    assert.equal(node.committing, 1)
  })

  test('coordinator: the commit record contains the client’s idempotency key', () => {
    const node = coordinator()
    const requestKey = { key: 'k', fingerprint: 'f' }
    const rest = { transactionId: 'T1', filename: 'a.png', requestKey, callId: 1 }
    node.step({ kind: 'begin', operation: { kind: 'delete' }, ...rest }, 0)
    const force = effects(allYes(node)).find(({ kind }) => kind === 'force')
    assert.deepEqual(force, { kind: 'force', record: commitRecord({ requestKey }) })
  })

  test('after a no vote, the coordinator aborts once all have voted, and logs nothing', () => {
    const node = coordinator()
    begin(node)
    assert.deepEqual(effects(vote(node, 'n1', noFound)), [])
    assert.deepEqual(effects(vote(node, 'n2')), [])
    assert.deepEqual(vote(node, 'n3'), [
      event({ kind: 'voted', transactionId: 'T1', from: 'n3', vote: yes }),
      event({ kind: 'decided', transactionId: 'T1', decision: 'abort' }),
      ...sends('GlobalAbort'),
    ])
    assert.deepEqual(node.unfinished(), [])
  })

  test('coordinator: a participant that has not voted by the vote timeout counts as a no', () => {
    const node = coordinator()
    begin(node)
    vote(node, 'n1')
    vote(node, 'n3')
    assert.deepEqual(node.step({ kind: 'tick' }, 999), [])
    const outputs = node.step({ kind: 'tick' }, 1_000)
    assert.deepEqual(effects(outputs), sends('GlobalAbort'))
    assert.equal(outputs.filter((output) => output.kind === 'event').length, 2)
  })

  test('coordinator: only a participant’s first vote counts, and a vote after the decision is ignored', () => {
    const node = coordinator()
    begin(node)
    vote(node, 'n1', noFound)
    assert.deepEqual(vote(node, 'n1'), [])
    vote(node, 'n2')
    vote(node, 'n3')
    assert.deepEqual(vote(node, 'n1'), [])
    assert.equal(node.outcome('T1')?.decision, 'abort')
    assert.deepEqual(node.outcome('T1')?.votes, counted([noFound]))
  })

  test('coordinator: votes of unknown nodes, and votes on unknown transactions, are ignored', () => {
    const node = coordinator()
    assert.deepEqual(vote(node, 'n1'), [])
    begin(node)
    assert.deepEqual(vote(node, 'n9'), [])
    assert.deepEqual(ack(node, 'n1'), [])
    assert.deepEqual(fail(node, 'n1'), [])
    assert.equal(node.outcome('T1'), null)
  })

  test('coordinator: a transaction is rejected before it starts if too many are active or the disk is full', () => {
    const node = coordinator([], { maxOpen: 1 })
    begin(node)
    assert.deepEqual(begin(node, 'T2'), [{ kind: 'refuse', callId: 1, reason: 'OVERLOADED' }])
    assert.equal(node.open, 1)
    assert.deepEqual(node.step({ kind: 'space', space: 'none' }, 0), [])
    assert.deepEqual(begin(node, 'T2'), [{ kind: 'refuse', callId: 1, reason: 'DISK_FULL' }])
    node.step({ kind: 'space', space: 'plenty' }, 0)
    for (const from of nodes) vote(node, from, noFound)
    for (const from of nodes) ack(node, from)
    assert.equal(node.open, 0)
    node.step({ kind: 'space', space: 'deletesOnly' }, 0)
    assert.equal(effects(begin(node, 'T2')).length, 3, 'a delete makes room')
    assert.throws(() => begin(coordinatorWith('T1'), 'T1'), /was used before/)
  })

  function coordinatorWith(id: string): Coordinator {
    const node = coordinator()
    begin(node, id)
    return node
  }
})

const end = { type: 'end', transactionId: 'T1', positions: [12, 12, 12] } as const

describe('coordinator: committing', () => {
  function committing(): Coordinator {
    const node = coordinator()
    begin(node)
    allYes(node)
    return node
  }

  test('on the last Ack, the coordinator logs the end record, answers the client and forgets the transaction', () => {
    const node = committing()
    for (const from of ['n3', 'n1']) {
      const heard = event({ kind: 'acknowledged', transactionId: 'T1', from })
      assert.deepEqual(ack(node, from), [heard])
      assert.deepEqual(ack(node, from), [], 'once')
    }
    const votes = counted([])
    const details = ['ACK', 'ACK', 'ACK'] as const
    const told = { ...outcome, decision: 'commit', details, votes, likes: 4 } as const
    assert.deepEqual(ack(node, 'n2'), [
      event({ kind: 'acknowledged', transactionId: 'T1', from: 'n2' }),
      { kind: 'reply', callId: 1, outcome: told },
      { kind: 'write', record: end },
      event({ kind: 'forgotten', transactionId: 'T1', complete: true }),
    ])
    assert.deepEqual([node.open, node.committing, node.outcome('T1')], [0, 0, null])
    assert.deepEqual(node.step({ kind: 'tick' }, 100_000), [])
    assert.deepEqual(ack(node, 'n2'), [])
  })

  test('coordinator: at the ack timeout, the client is told of the commit and the missing Acks, and GlobalCommit keeps being resent', () => {
    const node = committing()
    ack(node, 'n1')
    ack(node, 'n3')
    assert.deepEqual(node.step({ kind: 'tick' }, 499), [])
    const details = ['ACK', 'FAILED', 'ACK'] as const
    const told = { ...outcome, decision: 'commit', details, votes: counted([]), likes: 4 } as const
    assert.deepEqual(node.step({ kind: 'tick' }, 500), [
      { kind: 'reply', callId: 1, outcome: told },
    ])
    assert.deepEqual([node.open, node.committing], [0, 1])
    for (let now = 1_000; now < 1_000_000; now += 10_000) {
      assert.deepEqual(node.step({ kind: 'tick' }, now), sends('GlobalCommit', ['n2']))
      assert.deepEqual(effects(fail(node, 'n2', now)), [])
    }
    assert.deepEqual(effects(ack(node, 'n2', 1_000_000)), [{ kind: 'write', record: end }])
  })

  test('coordinator: a failed delivery is tried again after the back-off', () => {
    const node = committing()
    assert.deepEqual(fail(node, 'n2', 10), [
      event({ kind: 'deliveryFailed', transactionId: 'T1', from: 'n2', reason: 'gone' }),
    ])
    assert.deepEqual(node.step({ kind: 'tick' }, 59), [])
    assert.deepEqual(node.step({ kind: 'tick' }, 60), sends('GlobalCommit', ['n2']))
    ack(node, 'n2')
    assert.deepEqual(fail(node, 'n2', 70), [])
  })

  test('a restarted coordinator resends a large backlog of commit decisions in bounded batches', () => {
    const records = Array.from({ length: 200 }, (_, index) =>
      commitRecord({ transactionId: `T${index}`, origin: origin(index + 1) }),
    )
    const node = coordinator(records, {}, [])
    const incarnation = logPosition(201, 'c.2')
    const steps = [
      ...nodes.map((name) => helloReply(node, name, incarnation)),
      ...[1, 2, 3, 4].map((now) => node.step({ kind: 'tick' }, now)),
    ]
    const told = steps.map((outputs) => outputs.filter(({ kind }) => kind === 'send').length)
    assert.ok(Math.max(...told) <= 258, String(told))
    assert.equal(
      told.reduce((sum, count) => sum + count, 0),
      600,
    )
  })
})

describe('coordinator: aborting', () => {
  function aborting(votes: readonly CountedVote[]): Coordinator {
    const node = coordinator()
    begin(node)
    nodes.forEach((from, index) => {
      vote(node, from, votes[index] ?? yes)
    })
    return node
  }
  const none = { vote: 'none', reason: 'gone' } as const

  test('coordinator: the client is told of an abort once every participant that voted has acknowledged it, and nothing is logged', () => {
    const node = aborting([noFound, none])
    assert.deepEqual(effects(ack(node, 'n1')), [])
    const details = ['ACK', 'FAILED', 'ACK'] as const
    const votes = counted([noFound, none])
    const told = { ...outcome, decision: 'abort', details, votes, likes: 4 } as const
    assert.deepEqual(effects(ack(node, 'n3')), [{ kind: 'reply', callId: 1, outcome: told }])
    assert.equal(asked(node), 'abort')
    assert.deepEqual(ack(node, 'n2'), [
      event({ kind: 'acknowledged', transactionId: 'T1', from: 'n2' }),
      event({ kind: 'forgotten', transactionId: 'T1', complete: true }),
    ])
  })

  test('coordinator: on an abort, the client waits no longer than the ack timeout', () => {
    const node = aborting([noFound])
    const outputs = node.step({ kind: 'tick' }, 500)
    assert.deepEqual(
      outputs.map(({ kind }) => kind),
      ['reply'],
    )
    assert.equal(node.open, 0)
  })

  test('coordinator: an unacknowledged abort is resent only a few times, since an in-doubt participant will ask', () => {
    const node = aborting([noFound])
    ack(node, 'n1')
    ack(node, 'n2')
    for (let attempt = 1; attempt < 6; attempt += 1) {
      assert.equal(fail(node, 'n3', attempt).length, 1)
    }
    assert.deepEqual(fail(node, 'n3', 6).slice(1).at(-1), {
      kind: 'event',
      event: { kind: 'forgotten', transactionId: 'T1', complete: false },
    })
    assert.equal(node.open, 0)
    assert.deepEqual(node.step({ kind: 'tick' }, 100_000), [])
    assert.equal(asked(node), 'abort')
  })
})

describe('coordinator: DecisionRequest', () => {
  test('coordinator: a DecisionRequest gets "pending" during voting, then the decision, and "abort" once it is forgotten', () => {
    const node = coordinator()
    begin(node)
    assert.equal(asked(node), 'pending')
    allYes(node)
    assert.equal(asked(node), 'commit')
    begin(node, 'T2')
    for (const from of nodes) {
      node.step({ kind: 'vote', transactionId: 'T2', from, vote: noFound, position: 0 }, 0)
    }
    assert.equal(asked(node, { transactionId: 'T2', origin: origin(2) }), 'abort')
    assert.equal(asked(node, { transactionId: 'T9', origin: origin(9) }), 'abort')
  })

  test('a coordinator does not presume abort for a transaction begun by another coordinator, or before its own disk was replaced', () => {
    const node = coordinator()
    assert.equal(asked(node, { coordinatorId: 'd' }), 'unknown')
    assert.equal(asked(node, { origin: { ...origin(1), log: 'a disk before' } }), 'unknown')
    assert.equal(asked(node, { origin: null, from: { name: 'n2', incarnation: '' } }), 'abort')
  })

  test('after a reconnect, the coordinator does not update its record of a participant’s log length from an Ack that precedes the handshake', () => {
    const node = coordinator()
    begin(node)
    allYes(node)
    node.step({ kind: 'connection', from: 'n2', trouble: '' }, 100)
    node.step({ kind: 'ack', transactionId: 'T1', from: 'n2', position: 99 }, 100)
    const [sentHello] = node.step({ kind: 'connection', from: 'n2', trouble: '' }, 100)
    assert.ok(sentHello?.kind === 'send' && sentHello.message.kind === 'Hello')
    assert.ok((sentHello.message.known?.position ?? 99) < 99)
  })

  test('coordinator: a restarted participant that asks for a transaction’s outcome is told "unknown", and is sent a new handshake', () => {
    const node = coordinator()
    const [sentHello, answer] = node.step(
      {
        kind: 'decisionRequest',
        callId: 3,
        decisionRequest: decisionRequest({ from: { name: 'n2', incarnation: 'n2.2' } }),
      },
      100,
    )
    assert.ok(sentHello?.kind === 'send' && sentHello.message.kind === 'Hello')
    assert.deepEqual(answer, { kind: 'answer', callId: 3, answer: 'unknown', by: logPosition(1) })
  })
})

describe('coordinator: finished commits', () => {
  /** What the Hellos among these outputs call unfinished. */
  const unfinished = (outputs: readonly CoordinatorOutput[]) =>
    outputs.flatMap((output) =>
      output.kind === 'send' && output.message.kind === 'Hello' ? [output.message.unfinished] : [],
    )

  // One participant may be gone for good. The others must not remember every later commit because of it.
  test('coordinator: participants are told which commits are still unacknowledged, so that they can forget all the others', () => {
    const node = coordinator([], { forgetEvery: 2 })
    for (const id of ['T1', 'T2', 'T3']) {
      begin(node, id)
      assert.deepEqual(unfinished(allYes(node, id)), [])
    }
    for (const id of ['T2', 'T3']) allAck(node, id)
    begin(node, 'T4')
    assert.deepEqual(unfinished(allYes(node, 'T4')), Array(3).fill(['T1', 'T4']))
  })

  test('coordinator: participants are not told that they may forget a commit until its end record is durable', () => {
    const node = coordinator()
    begin(node)
    allYes(node)
    allAck(node)
    const connected = node.step({ kind: 'connection', from: 'n1', trouble: '' }, 100)
    assert.deepEqual(unfinished(connected), [['T1']])
    begin(node, 'T2')
    allYes(node, 'T2') // forces the end of the first
    assert.deepEqual(unfinished(node.step({ kind: 'connection', from: 'n1', trouble: '' }, 200)), [
      ['T2'],
    ])
  })
})
