import { strict as assert } from 'node:assert'
import { describe, test } from 'node:test'
import type { DecisionMessage, Refusal, Space, VoteRequest } from './messages.ts'
import type { Participant } from './participant.ts'
import type { ParticipantRecord } from './participant-records.ts'
import type { Staged } from './resource.ts'
import {
  abort,
  ask,
  commit,
  decide,
  decision,
  decisionRequest,
  effects,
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
  staged,
  upload,
  vote,
  voteRequest,
} from './test/build.ts'

/** `position`: the log position with it. */
const granted = (likes: number, position = 4) => ({
  kind: 'vote',
  callId: 1,
  vote: { granted: true, likes, position },
})
const acked = (position: number) => ({ kind: 'ack', callId: 2, position })
const refused = (reason: Refusal) => ({
  kind: 'vote',
  callId: 1,
  vote: { granted: false, reason },
})
const second = { transactionId: 'T2', origin: origin(2) }

describe('participant: VoteRequest', () => {
  test('participant: the prepare record is forced before the yes vote is sent', () => {
    const transactionId = 'T1'
    assert.deepEqual(vote(participant(), voteRequest()), [
      { kind: 'force', record: prepare },
      { kind: 'event', event: { kind: 'prepared', transactionId, filename: 'a.png' } },
      granted(4),
    ])
  })

  test('participant: voting yes on an upload forces a prepare record, and keeps the file that was received for it', () => {
    const transaction = prepared({ operation: upload, blob: 'new' })
    assert.deepEqual(effects(vote(participant([]), voteRequest({ operation: upload }), staged)), [
      { kind: 'force', record: { type: 'prepare', transaction } },
      granted(0, 3),
    ])
  })

  test('participant: a yes vote on a like carries the resulting like count', () => {
    const message = voteRequest({ operation: { kind: 'like' } })
    assert.deepEqual(effects(vote(participant(), message)).at(-1), granted(5))
  })

  const locked = { type: 'prepare', transaction: prepared(second) } as const
  const uploadNew = { ...upload, onlyNew: true } as const
  const refusals: readonly (readonly [
    Refusal,
    readonly ParticipantRecord[],
    Partial<VoteRequest>,
    Staged | null,
    Space,
  ])[] = [
    ['PICTURE_NOT_FOUND', [], {}, null, 'plenty'],
    ['PICTURE_NOT_FOUND', [], { operation: { kind: 'like' } }, null, 'plenty'],
    ['PICTURE_LOCKED', [hasPicture, locked], {}, null, 'plenty'],
    ['NOT_STAGED', [], { operation: upload }, null, 'plenty'],
    ['NOT_STAGED', [], { operation: upload }, { ...staged, size: 2 }, 'plenty'],
    ['NOT_STAGED', [], { operation: upload }, { ...staged, sha256: 'ff' }, 'plenty'],
    ['PICTURE_EXISTS', [hasPicture], { operation: uploadNew }, staged, 'plenty'],
    ['PRECONDITION_FAILED', [], { operation: { ...upload, ifMatch: '*' } }, staged, 'plenty'],
    [
      'PRECONDITION_FAILED',
      [hasPicture],
      { operation: { kind: 'delete', ifMatch: ['ab'] } },
      null,
      'plenty',
    ],
    ['DISK_FULL', [], { operation: upload }, staged, 'deletesOnly'],
    ['DISK_FULL', [hasPicture], { operation: { kind: 'like' } }, null, 'deletesOnly'],
    ['DISK_FULL', [hasPicture], {}, null, 'none'],
  ]
  for (const [reason, records, change, bytes, space] of refusals) {
    const operation = change.operation?.kind ?? 'delete'
    test(`participant: a no vote on a ${operation} (${reason}, disk ${space}) logs nothing, and a repeated VoteRequest gets the same no`, () => {
      const node = participant(records)
      node.step({ kind: 'space', space }, 0)
      const message = voteRequest(change)
      assert.deepEqual(vote(node, message, bytes), [
        { kind: 'unstage', transactionId: 'T1' },
        refused(reason),
      ])
      node.step({ kind: 'space', space: 'plenty' }, 0)
      assert.deepEqual(vote(node, message, staged), [refused(reason)])
    })
  }

  test('participant: a satisfied If-Match condition is not written to the prepare record', () => {
    const message = voteRequest({ operation: { kind: 'delete', ifMatch: ['ab', 'cd'] } })
    assert.deepEqual(vote(participant(), message), vote(participant(), voteRequest()))
  })

  test('a participant whose disk is too full for other changes still votes yes on deleting a picture', () => {
    const node = participant()
    node.step({ kind: 'space', space: 'deletesOnly' }, 0)
    assert.deepEqual(effects(vote(node, voteRequest())).at(-1), granted(4))
  })

  test('participant: a VoteRequest is refused if too many transactions are prepared', () => {
    const node = participant([hasPicture], { maxPrepared: 0 })
    assert.deepEqual(vote(node, voteRequest()).at(-1), refused('OVERLOADED'))
  })

  test('participant: a duplicate VoteRequest before the decision gets the same yes, without another write', () => {
    const node = participant()
    vote(node, voteRequest())
    assert.deepEqual(vote(node, voteRequest()), [granted(4)])
    assert.deepEqual([...node.state.locks], [['a.png', 'T1']])
  })

  test('participant: a duplicate VoteRequest after the decision gets the same vote', () => {
    const committed = participant([hasPicture, prepare, commit])
    assert.deepEqual(vote(committed, voteRequest()), [granted(0, 5)])
    const refusing = participant([])
    vote(refusing, voteRequest())
    decide(refusing, decision('GlobalAbort'))
    assert.deepEqual(vote(refusing, voteRequest()), [refused('PICTURE_NOT_FOUND')])
  })

  test('participant: a VoteRequest that arrives after its abort gets a no', () => {
    const node = participant()
    assert.deepEqual(decide(node, decision('GlobalAbort')), [
      { kind: 'unstage', transactionId: 'T1' },
      acked(3),
    ])
    assert.deepEqual(vote(node, voteRequest()), [refused('TRANSACTION_ABORTED')])
    assert.equal(node.state.locks.size, 0)
  })

  test('a participant votes no on a late duplicate VoteRequest for a transaction that it has committed and since forgotten', () => {
    const node = participant()
    vote(node, voteRequest())
    decide(node, decision('GlobalCommit'))
    handshake(node, hello())
    assert.equal(node.state.committed.size, 0)
    assert.deepEqual(vote(node, voteRequest()), [refused('TRANSACTION_FINISHED')])
  })

  test('participant: a VoteRequest that reuses a transaction id with different content is an error, and changes nothing', () => {
    const node = participant([hasPicture, prepare])
    for (const change of [
      { filename: 'b.png' },
      { operation: { kind: 'like' } },
      { origin: { ...origin(1), log: 'other' } },
    ] as const) {
      assert.deepEqual(vote(node, voteRequest(change)), [refused('INVALID_ARGUMENT')])
    }
  })

  test('participant: only configured coordinators may request a vote', () => {
    const node = participant()
    const refuse = (callId: number) => [{ kind: 'refuse', callId, reason: 'UNKNOWN_COORDINATOR' }]
    assert.deepEqual(vote(node, voteRequest({ coordinatorId: 'x' })), refuse(1))
    assert.deepEqual(decide(node, decision('GlobalAbort', { coordinatorId: 'x' })), refuse(2))
    const answer = { kind: 'answer', callId: 3, answer: 'unknown', by: null }
    assert.deepEqual(ask(node, decisionRequest({ coordinatorId: 'x' })), [answer])
  })

  test('participant: a VoteRequest from an unrecognized coordinator process is refused, but a valid one for that transaction can still get a yes', () => {
    const node = participant()
    const copy = voteRequest({ origin: origin(1, 'copy') })
    assert.deepEqual(vote(node, copy), [refused('COORDINATOR_FENCED')])
    assert.deepEqual(ask(node, decisionRequest({ origin: origin(1, 'copy'), to: '' })), [
      { kind: 'answer', callId: 3, answer: 'unknown', by: logPosition(1) },
    ])
    assert.deepEqual(vote(node, voteRequest({ origin: null, to: '' })).at(-1), granted(4))
  })

  test('a participant refuses a VoteRequest addressed to its previous incarnation', () => {
    const node = restarted()
    assert.deepEqual(vote(node, voteRequest()), [refused('NODE_RESTARTED')])
    assert.deepEqual(vote(node, voteRequest({ to: 'n1.2' })).at(-1), granted(4, 5))
  })
})

describe('participant: GlobalCommit and GlobalAbort', () => {
  const refuse = (reason: Refusal) => [{ kind: 'refuse', callId: 2, reason }]

  test('participant: committing a delete forces the commit record first, then removes the picture’s file and sends the Ack', () => {
    const node = participant([hasPicture, prepare])
    const rest = { transactionId: 'T1', filename: 'a.png', by: 'c', asked: false } as const
    const event = { kind: 'decided', decision: 'commit', ...rest } as const
    assert.deepEqual(decide(node, decision('GlobalCommit')), [
      { kind: 'force', record: commit },
      { kind: 'discard', blob: 'old' },
      { kind: 'event', event },
      acked(5),
    ])
    assert.deepEqual(decide(node, decision('GlobalCommit')), [acked(5)])
  })

  test('participant: aborting a prepared upload logs an abort record and deletes the uploaded file', () => {
    const transaction = prepared({ operation: upload, blob: 'new' })
    const node = participant([{ type: 'prepare', transaction }])
    assert.deepEqual(effects(decide(node, decision('GlobalAbort'))), [
      { kind: 'write', record: abort },
      { kind: 'discard', blob: 'new' },
      acked(3),
    ])
    assert.deepEqual(decide(node, decision('GlobalAbort')), [acked(3)])
  })

  test('participant: GlobalCommit of what was never prepared is an error, not an Ack', () => {
    const node = participant()
    assert.deepEqual(decide(node, decision('GlobalCommit')), refuse('UNKNOWN_TRANSACTION'))
    assert.deepEqual([...node.state.pictures], [['a.png', picture()]])
  })

  test('participant: a decision that contradicts the earlier one is rejected, and changes nothing', () => {
    const committed = participant([hasPicture, prepare, commit])
    assert.deepEqual(decide(committed, decision('GlobalAbort')), refuse('DECISION_CONFLICT'))
    const aborted = participant()
    decide(aborted, decision('GlobalAbort'))
    assert.deepEqual(decide(aborted, decision('GlobalCommit')), refuse('DECISION_CONFLICT'))
    assert.deepEqual([...aborted.state.pictures], [['a.png', picture()]])
  })

  test('participant: aborting one transaction does not release a lock held by another', () => {
    const node = participant()
    vote(node, voteRequest())
    assert.deepEqual(vote(node, voteRequest(second)).at(-1), refused('PICTURE_LOCKED'))
    assert.deepEqual(decide(node, decision('GlobalAbort', second)), [acked(4)])
    assert.deepEqual([...node.state.locks], [['a.png', 'T1']])
    assert.equal(effects(decide(node, decision('GlobalCommit'))).at(-1)?.kind, 'ack')
    assert.equal(node.state.pictures.size, 0)
  })

  test('participant: a decision is accepted only if its coordinator and picture match the VoteRequest', () => {
    const changes: readonly (readonly [Partial<DecisionMessage>, Refusal])[] = [
      [{ coordinatorId: 'd', by: null }, 'UNKNOWN_COORDINATOR'],
      [{ origin: { ...origin(1), log: 'other' } }, 'COORDINATOR_FENCED'],
      [{ by: logPosition(9, 'copy') }, 'COORDINATOR_FENCED'],
      [{ filename: 'b.png' }, 'INVALID_ARGUMENT'],
    ]
    for (const [change, reason] of changes) {
      const node = participant([hasPicture, prepare], { coordinators: ['c', 'd'] })
      for (const kind of ['GlobalCommit', 'GlobalAbort'] as const) {
        assert.deepEqual(decide(node, decision(kind, change)), refuse(reason))
      }
      assert.equal(node.state.locks.size, 1)
    }
  })
})

describe('participant: the handshake', () => {
  const log = { log: 'n1.1', incarnation: 'n1.1', position: 3 }
  const helloReply = (accepted: unknown, position: number, committed: unknown = null) => ({
    kind: 'helloReply',
    callId: 4,
    helloReply: { accepted, committed, log: { ...log, position } },
  })

  test('after a restarted coordinator’s handshake, a participant logs the new incarnation and refuses messages from the old one', () => {
    const node = participant()
    const second = logPosition(6, 'c.2')
    assert.deepEqual(handshake(node, hello()), [
      { kind: 'force', record: { type: 'accept', coordinatorId: 'c', logPosition: second } },
      helloReply(second, 4),
    ])
    assert.deepEqual(handshake(node, hello()), [helloReply(second, 4)], 'again: nothing is written')
    assert.deepEqual(vote(node, voteRequest()), [refused('COORDINATOR_FENCED')])
    const late = decide(node, decision('GlobalCommit'))
    assert.deepEqual(late, [{ kind: 'refuse', callId: 2, reason: 'COORDINATOR_FENCED' }])
  })

  test('a participant accepts a new coordinator process only if its handshake correctly names the process that it replaces', () => {
    const node = participant([hasPicture, prepare, commit])
    for (const supersedes of [null, '', 'copy']) {
      assert.deepEqual(handshake(node, hello({ supersedes })), [
        helloReply(logPosition(5), 5, logPosition(5)),
      ])
    }
    assert.equal(vote(node, voteRequest({ ...second, filename: 'b.png' })).length, 2)
  })

  test('a participant records a commit under the coordinator that began the transaction, even if a replacement coordinator announced it', () => {
    const by = { log: 'empty', incarnation: 'empty', position: 1 }
    const told = { type: 'commit', transactionId: 'T1', position: 0, by } as const
    const { state } = participant([hasPicture, prepare, told])
    assert.equal(state.coordinators.get('c')?.committed?.log, logPosition(1).log)
  })

  test('a participant stops if the coordinator’s handshake shows that the participant’s disk was rolled back or superseded by another', () => {
    const reach = (
      known: Partial<typeof log>,
      records = [hasPicture],
      supersedes: string | null = 'c.1',
    ) =>
      handshake(participant(records), hello({ known: { ...log, ...known }, supersedes })).map(
        ({ kind }) => kind,
      )
    assert.deepEqual(reach({}), ['force', 'helloReply'])
    assert.deepEqual(reach({ position: 4 }), ['refuse', 'outdated'])
    assert.deepEqual(reach({ incarnation: 'n1.2', position: 1 }), ['refuse', 'outdated'])
    const other = { log: 'another disk', position: 9 }
    assert.deepEqual(reach(other), ['refuse', 'outdated'], 'another one came after this one')
    const used = [hasPicture, prepare, commit]
    assert.deepEqual(reach(other, used), ['refuse', 'outdated'], 'this one was replaced')
    assert.deepEqual(
      reach(other, used, null),
      ['helloReply'],
      'perhaps the coordinator is the old one',
    )
  })

  test('a participant forgets a committed transaction only once its coordinator no longer lists it as awaiting acknowledgements', () => {
    const commits = [1, 2, 3].flatMap((number): ParticipantRecord[] => {
      const rest = { transactionId: `T${number}`, origin: origin(number) }
      const transaction = prepared({ ...rest, operation: { kind: 'like' } })
      return [
        { type: 'prepare', transaction },
        { type: 'commit', transactionId: `T${number}`, position: 5 },
      ]
    })
    const left = (change: Parameters<typeof hello>[0]) => {
      const node = participant([hasPicture, ...commits])
      handshake(node, hello(change))
      return [...node.state.committed.keys()]
    }
    assert.deepEqual(left({ unfinished: ['T2'] }), ['T2'])
    assert.deepEqual(left({ supersedes: null }), ['T1', 'T2', 'T3'], 'not by one that it ignores')
    assert.deepEqual(left({ log: { ...logPosition(9), log: 'other' } }), ['T1', 'T2', 'T3'])
    const same = { log: logPosition(9), supersedes: 'c.1' }
    assert.deepEqual(left({ ...same, next: 3 }), ['T3'], 'not what began since')
  })

  test('an in-doubt participant asks for the decision as soon as the coordinator is back', () => {
    const node = participant()
    vote(node, voteRequest())
    assert.deepEqual(node.step({ kind: 'tick' }, 50), [])
    handshake(node, hello())
    assert.equal(node.step({ kind: 'tick' }, 50).length, 1)
  })
})

describe('participant: an operator’s status queries and heuristic decisions', () => {
  const state = (node: Participant) => {
    const input = { kind: 'settle', callId: 5, transactionId: 'T1', decision: null } as const
    const [output] = node.step(input, 0)
    return output?.kind === 'knows' ? output.knowledge.state : null
  }

  test('a participant reports a transaction as aborted after a no vote or a GlobalAbort', () => {
    const refusing = participant([])
    assert.equal(state(refusing), 'unknown')
    vote(refusing, voteRequest())
    assert.equal(state(refusing), 'aborted')
    const told = participant()
    vote(told, voteRequest())
    assert.equal(state(told), 'prepared')
    decide(told, decision('GlobalAbort'))
    assert.equal(state(told), 'aborted')
  })

  test('a participant reports a committed transaction as "committed", and as "unknown" once it has forgotten it', () => {
    const node = participant()
    vote(node, voteRequest())
    decide(node, decision('GlobalCommit'))
    assert.equal(state(node), 'committed')
    node.state.committed.clear()
    assert.equal(state(node), 'unknown')
  })

  /** Its coordinator has a new disk. */
  const orphaned = (node: Participant) => {
    handshake(node, hello({ log: { log: 'new', incarnation: 'new', position: 1 } }))
    return node
  }

  test('a participant lets an operator abort an in-doubt transaction by hand only if the coordinator has lost its log', () => {
    const node = participant([hasPicture, prepare])
    const order = { kind: 'settle', callId: 5, transactionId: 'T1', decision: 'abort' } as const
    const [refused, ...more] = node.step(order, 0)
    assert.ok(refused?.kind === 'knows' && refused.knowledge.state === 'prepared')
    assert.deepEqual([refused.knowledge.isAwaited, more], [true, []])
    assert.equal(orphaned(node).step(order, 0).at(-1)?.kind, 'knows')
    assert.equal(state(node), 'aborted')
  })

  test('a participant never votes yes on a transaction that it has aborted heuristically', () => {
    const node = participant()
    node.step({ kind: 'settle', callId: 5, transactionId: 'T1', decision: 'abort' }, 0)
    assert.deepEqual(vote(node, voteRequest()), [refused('TRANSACTION_ABORTED')])
  })

  test('participant: a decision that contradicts a heuristic one is reported, and acknowledged to stop redelivery', () => {
    const settle = { kind: 'settle', callId: 5, transactionId: 'T1', decision: 'abort' } as const
    const heard = participant([hasPicture, prepare, abort]) // from another participant
    for (const node of [participant([hasPicture, prepare]), heard, participant()]) {
      orphaned(node).step(settle, 0)
      handshake(node, hello({ supersedes: 'new' })) // the old disk is found
      const outputs = decide(node, decision('GlobalCommit', { by: logPosition(6, 'c.2') }))
      assert.deepEqual(
        outputs.map((output) => (output.kind === 'event' ? output.event.kind : output.kind)),
        ['contradicted', 'ack'],
      )
      assert.equal(node.state.pictures.size, 1)
    }
  })

  test('a participant reports a conflict if it aborted heuristically and a coordinator later turns out to have committed', () => {
    const node = orphaned(participant([hasPicture, prepare]))
    node.step({ kind: 'settle', callId: 5, transactionId: 'T1', decision: 'abort' }, 0)
    const log = { log: 'old', incarnation: 'old', position: 9 }
    const [output] = handshake(node, hello({ log, supersedes: null, unfinished: ['T0', 'T1'] }))
    const contradicted = { transactionId: 'T1', filename: '', decision: 'commit' }
    assert.deepEqual(output, { kind: 'event', event: { kind: 'contradicted', ...contradicted } })
  })
})

describe('participant: non-transactional operations', () => {
  const plain = { callId: 9, filename: 'a.png' }
  const next = picture({ blob: 'next', likes: 0 })
  const other = picture({ blob: 'other', likes: 0 })

  test('participant: a like, upload or delete that bypasses 2PC is forced to the log before it is acknowledged', () => {
    const node = participant()
    assert.deepEqual(node.step({ kind: 'like', ...plain }, 0), [
      { kind: 'force', record: { type: 'like', filename: 'a.png' } },
      { kind: 'done', callId: 9, success: true, likes: 5 },
    ])
    assert.deepEqual(node.step({ kind: 'upload', ...plain, picture: next }, 0), [
      {
        kind: 'force',
        record: { type: 'upload', filename: 'a.png', picture: { ...next, likes: 5 } },
      },
      { kind: 'discard', blob: 'old' },
      { kind: 'done', callId: 9, success: true, likes: 5, replaced: true },
    ])
    assert.deepEqual(node.step({ kind: 'upload', ...plain, picture: other, onlyNew: true }, 0), [
      { kind: 'discard', blob: 'other' },
      { kind: 'refuse', callId: 9, reason: 'PICTURE_EXISTS' },
    ])
    assert.deepEqual(node.step({ kind: 'delete', ...plain }, 0), [
      { kind: 'force', record: { type: 'delete', filename: 'a.png' } },
      { kind: 'discard', blob: 'next' },
      { kind: 'done', callId: 9, success: true, likes: 0 },
    ])
    for (const kind of ['delete', 'like'] as const) {
      const nothing = { kind: 'done', callId: 9, success: false, likes: 0 }
      assert.deepEqual(node.step({ kind, ...plain }, 0), [nothing])
    }
  })

  test('participant: a like, upload or delete that bypasses 2PC is rejected while a prepared transaction locks the picture', () => {
    const node = participant([hasPicture, prepare])
    const refuse = { kind: 'refuse', callId: 9, reason: 'PICTURE_LOCKED' }
    assert.deepEqual(node.step({ kind: 'delete', ...plain }, 0), [refuse])
    assert.deepEqual(node.step({ kind: 'like', ...plain }, 0), [refuse])
    const discard = { kind: 'discard', blob: 'next' }
    assert.deepEqual(node.step({ kind: 'upload', ...plain, picture: next }, 0), [discard, refuse])
  })

  test('participant: a nearly full disk rejects uploads and likes but allows deletes; a completely full one rejects deletes too', () => {
    const node = participant()
    const refuse = { kind: 'refuse', callId: 9, reason: 'DISK_FULL' }
    node.step({ kind: 'space', space: 'deletesOnly' }, 0)
    assert.deepEqual(node.step({ kind: 'like', ...plain }, 0), [refuse])
    const discard = { kind: 'discard', blob: 'next' }
    assert.deepEqual(node.step({ kind: 'upload', ...plain, picture: next }, 0), [discard, refuse])
    node.step({ kind: 'space', space: 'none' }, 0)
    assert.deepEqual(node.step({ kind: 'delete', ...plain }, 0), [refuse])
    node.step({ kind: 'space', space: 'deletesOnly' }, 0)
    assert.equal(node.step({ kind: 'delete', ...plain }, 0).at(-1)?.kind, 'done')
  })
})
