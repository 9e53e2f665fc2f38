import { strict as assert } from 'node:assert'
import { describe, test } from 'node:test'
import type { DecisionAnswer } from './messages.ts'
import type { Participant } from './participant.ts'
import type { ParticipantOutput } from './participant-io.ts'
import type { ParticipantRecord } from './participant-records.ts'
import {
  abort,
  answered,
  ask,
  commit,
  decide,
  decision,
  decisionRequest,
  decisionRequestTiming,
  effects,
  firstIncarnations,
  handshake,
  hasPicture,
  hello,
  logPosition,
  origin,
  participant,
  picture,
  prepare,
  prepared,
  restarted,
  vote,
  voteRequest,
} from './test/build.ts'

const asks = (...nodes: readonly string[]) =>
  nodes.map((to): ParticipantOutput => {
    const incarnation = firstIncarnations.find(({ name }) => name === to)?.incarnation ?? ''
    return {
      kind: 'ask',
      to,
      decisionRequest: decisionRequest({
        from: { name: 'n1', incarnation: 'n1.1' },
        to: incarnation,
      }),
    }
  })

describe('an in-doubt participant’s requests for the decision', () => {
  test('an in-doubt participant asks the coordinator after a delay, and again while the decision is pending', () => {
    const node = participant()
    vote(node, voteRequest())
    assert.deepEqual(node.step({ kind: 'tick' }, 99), [])
    assert.deepEqual(node.step({ kind: 'tick' }, 100), asks('c'))
    const rest = { transactionId: 'T1', filename: 'a.png', retryInMs: 100 }
    assert.deepEqual(node.step(answered('c', 'pending'), 100), [
      { kind: 'event', event: { kind: 'stillInDoubt', ...rest } },
    ])
    assert.deepEqual(node.step({ kind: 'tick' }, 199), [])
    assert.deepEqual(node.step({ kind: 'tick' }, 200), asks('c'))
    assert.deepEqual(node.step({ kind: 'tick' }, 100_000), [])
  })

  for (const [answer, record] of [
    ['commit', { kind: 'force', record: { ...commit, position: 0 } }],
    ['abort', { kind: 'write', record: abort }],
  ] as const) {
    test(`an in-doubt participant that learns the decision ${answer} applies it once, even if the reply arrives twice`, () => {
      const node = participant([hasPicture, prepare])
      node.step({ kind: 'tick' }, 0)
      const rest = { transactionId: 'T1', filename: 'a.png', by: 'c', asked: true } as const
      const event = { kind: 'decided', decision: answer, ...rest } as const
      const discards = answer === 'commit' ? [{ kind: 'discard', blob: 'old' }] : []
      const owed = [record, ...discards, { kind: 'event', event }]
      assert.deepEqual(node.step(answered('c', answer), 0), owed)
      assert.deepEqual(node.step(answered('c', answer), 0), [])
      assert.deepEqual(node.step({ kind: 'tick' }, 100_000), [])
    })
  }

  for (const answer of [null, 'unknown', 'inDoubt'] as const) {
    test(`an in-doubt participant immediately asks all its peers if asking the coordinator yields no decision (reply: ${answer})`, () => {
      const node = participant([hasPicture, prepare])
      node.step({ kind: 'tick' }, 0)
      assert.deepEqual(node.step(answered('c', answer), 0), asks('n2', 'n3'))
      assert.deepEqual(node.step(answered('c', null), 0), [], 'not asked twice')
      assert.deepEqual(node.step(answered('n9', 'abort'), 0), [], 'not asked at all')
    })
  }

  test('an in-doubt participant asks a restarted coordinator at once about transactions from before the restart', () => {
    const node = participant()
    vote(node, voteRequest())
    handshake(node, hello())
    assert.equal(effects(node.step({ kind: 'tick' }, 0)).length, 1)
  })

  test('an in-doubt participant does not ask for the decision any sooner when the coordinator reconnects without having restarted', () => {
    const node = participant()
    vote(node, voteRequest())
    handshake(node, hello({ log: logPosition(6), supersedes: 'c.1' }))
    assert.deepEqual(node.step({ kind: 'tick' }, decisionRequestTiming.first - 1), [])
  })

  test('an in-doubt participant asks only peers in the same transaction, and waits if there are none', () => {
    const transaction = prepared({ participants: [{ name: 'n1', incarnation: 'n1.1' }] })
    const node = participant([hasPicture, { type: 'prepare', transaction }])
    node.step({ kind: 'tick' }, 0)
    assert.deepEqual(effects(node.step(answered('c', null), 0)), [])
    assert.equal(node.step({ kind: 'tick' }, decisionRequestTiming.first).length, 1)
  })

  test('participant: a decision that arrives while a DecisionRequest is pending settles the transaction', () => {
    const node = participant([hasPicture, prepare])
    node.step({ kind: 'tick' }, 0)
    decide(node, decision('GlobalCommit'))
    assert.deepEqual(node.step(answered('c', 'abort'), 0), [])
    assert.equal(node.state.pictures.size, 0)
  })

  /** So many likes in doubt, each of its own picture. */
  function inDoubt(count: number): Participant {
    const records = Array.from({ length: count }, (_, index): ParticipantRecord[] => {
      const filename = `${index}.png`
      const rest = { transactionId: `T${index}`, origin: origin(index + 1), filename }
      const transaction = prepared({ operation: { kind: 'like' }, ...rest })
      return [
        { type: 'upload', filename, picture: picture() },
        { type: 'prepare', transaction },
      ]
    })
    return participant(records.flat())
  }

  test('participant: a DecisionRequest held back by the in-flight limit is sent once another in-doubt transaction is aborted', () => {
    const node = inDoubt(65)
    assert.equal(node.step({ kind: 'tick' }, 0).length, 64)
    const message = decision('GlobalAbort', { transactionId: 'T0', filename: '0.png' })
    decide(node, message)
    const next = node.step({ kind: 'tick' }, 1)
    assert.deepEqual(
      next.map((output) => output.kind === 'ask' && output.decisionRequest.transactionId),
      ['T64'],
    )
  })

  test('a participant restarted with ten thousand in-doubt transactions settles all, with bounded requests in flight', () => {
    const node = inDoubt(10_000)
    let open = effects(node.step({ kind: 'tick' }, 0))
    let most = 0
    let total = 0
    while (open.length > 0) {
      most = Math.max(most, open.length)
      const [first, ...rest] = open
      assert.ok(first?.kind === 'ask')
      total += 1
      const { transactionId } = first.decisionRequest
      const input = {
        kind: 'answered',
        transactionId,
        from: 'c',
        answer: 'abort',
        by: null,
      } as const
      open = [...rest, ...effects(node.step(input, 0)).filter(({ kind }) => kind === 'ask')]
    }
    assert.deepEqual([total, most, node.state.prepared.size], [10_000, 64, 0])
  })
})

describe('a participant’s answers to an in-doubt peer', () => {
  const answer = (given: DecisionAnswer, position = 1): ParticipantOutput => ({
    kind: 'answer',
    callId: 3,
    answer: given,
    by: logPosition(position),
  })

  test('a participant answers a peer "in doubt" if it is prepared, and "commit" if it has committed', () => {
    assert.deepEqual(ask(participant([hasPicture, prepare]), decisionRequest()), [
      answer('inDoubt'),
    ])
    const committed = participant([hasPicture, prepare, commit])
    assert.deepEqual(ask(committed, decisionRequest()), [answer('commit', 5)])
  })

  test('a participant answers a peer "abort" if it voted no or was told to abort', () => {
    const refusing = participant([])
    vote(refusing, voteRequest())
    assert.deepEqual(ask(refusing, decisionRequest()), [answer('abort')])
    const told = participant()
    vote(told, voteRequest())
    decide(told, decision('GlobalAbort'))
    assert.deepEqual(ask(told, decisionRequest()), [answer('abort')])
  })

  test('a participant answers a peer "abort" if it never voted, and refuses a late VoteRequest, even after a restart', () => {
    const node = participant()
    assert.deepEqual(ask(node, decisionRequest()), [
      { kind: 'unstage', transactionId: 'T1' },
      answer('abort'),
    ])
    for (const [late, reason] of [
      [node, 'TRANSACTION_ABORTED'],
      [restarted(), 'NODE_RESTARTED'],
    ] as const) {
      assert.deepEqual(vote(late, voteRequest()), [
        { kind: 'vote', callId: 1, vote: { granted: false, reason } },
      ])
    }
  })

  test('a restarted participant with no record of a transaction tells a peer "unknown", not "abort", since its disk may have lost a yes vote', () => {
    // 1. n1 votes yes. 2. Its disk is replaced by a copy of the day before, or by a new one. 3. The
    // coordinator is down, and n2, in doubt, asks n1.
    assert.deepEqual(ask(restarted(), decisionRequest()), [answer('unknown')])
    assert.deepEqual(ask(participant(), decisionRequest({ to: '' })), [answer('unknown')])
    assert.deepEqual(ask(participant(), decisionRequest({ origin: null })), [answer('unknown')])
  })

  test('a participant answers a peer "unknown", never "abort", for a finished and forgotten commit', () => {
    const node = participant()
    vote(node, voteRequest())
    decide(node, decision('GlobalCommit'))
    node.state.committed.clear()
    assert.deepEqual(ask(node, decisionRequest()), [answer('unknown', 5)])
  })
})

describe('cooperative termination: every combination of two peers', () => {
  /** What the peer has received before it is asked; null: it cannot be asked. */
  const states = {
    prepared: (peer: Participant) =>
      vote(peer, voteRequest({ to: peer.state.lineage.incarnation })),
    committed: (peer: Participant) => {
      vote(peer, voteRequest({ to: peer.state.lineage.incarnation }))
      decide(peer, decision('GlobalCommit'))
    },
    aborted: (peer: Participant) => {
      vote(peer, voteRequest({ to: peer.state.lineage.incarnation }))
      decide(peer, decision('GlobalAbort'))
    },
    'voted no': (peer: Participant) => {
      const request = { operation: { kind: 'delete' }, filename: 'none.png' } as const
      vote(peer, voteRequest({ ...request, to: peer.state.lineage.incarnation }))
    },
    'never voted': () => undefined,
    unreachable: null,
  } as const
  type State = keyof typeof states
  const aborts: readonly State[] = ['aborted', 'voted no', 'never voted']

  function start(name: State, id: string): Participant | null {
    const hear = states[name]
    if (hear === null) return null
    const peer = participant([hasPicture], { id })
    hear(peer)
    return peer
  }

  for (const first of Object.keys(states) as State[]) {
    for (const other of Object.keys(states) as State[]) {
      const both = [first, other]
      const commits = both.includes('committed')
      if (commits && both.some((state) => aborts.includes(state))) continue // impossible
      const expected = commits ? 'commit' : both.some((s) => aborts.includes(s)) ? 'abort' : null
      test(`outcome of cooperative termination with peers in the states "${first}" and "${other}": ${expected ?? 'stays in doubt'}`, () => {
        const node = participant([hasPicture, prepare])
        node.step({ kind: 'tick' }, 0)
        node.step(answered('c', null), 0)
        for (const [id, state] of [
          ['n2', first],
          ['n3', other],
        ] as const) {
          const peer = start(state, id)
          const output = peer === null ? null : ask(peer, decisionRequest({ to: `${id}.1` })).at(-1)
          const heard = output?.kind === 'answer' ? output.answer : null
          node.step(answered(id, heard), 0)
        }
        assert.equal(node.state.prepared.has('T1'), expected === null)
        assert.equal(node.state.locks.has('a.png'), expected === null)
        assert.equal(node.state.committed.has('T1'), expected === 'commit')
        const next = node.step({ kind: 'tick' }, decisionRequestTiming.first)
        assert.deepEqual(next, expected === null ? asks('c') : [])
      })
    }
  }
})
