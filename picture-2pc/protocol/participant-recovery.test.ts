import { strict as assert } from 'node:assert'
import { describe, test } from 'node:test'
import type { ParticipantRecord } from './participant-records.ts'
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

const acked = (position: number) => ({ kind: 'ack', callId: 2, position })

describe('participant: recovery from its log', () => {
  test('a participant that recovers an empty log holds no lock and sends no DecisionRequest', () => {
    const node = restarted()
    assert.deepEqual(node.step({ kind: 'tick' }, 10_000), [])
    assert.equal(node.state.locks.size, 0)
    assert.deepEqual(decide(node, decision('GlobalCommit')), [
      { kind: 'refuse', callId: 2, reason: 'UNKNOWN_TRANSACTION' },
    ])
  })

  test('a participant that recovers only a prepare record is in doubt, keeps the lock, and asks for the decision at once', () => {
    const node = restarted([hasPicture, prepare])
    assert.deepEqual([...node.state.locks], [['a.png', 'T1']])
    const from = { name: 'n1', incarnation: 'n1.2' }
    assert.deepEqual(node.step({ kind: 'tick' }, 0), [
      { kind: 'ask', to: 'c', decisionRequest: decisionRequest({ from, to: '' }) },
    ])
    const second = voteRequest({ transactionId: 'T2', origin: origin(2), to: 'n1.2' })
    assert.deepEqual(vote(node, second).at(-1), {
      kind: 'vote',
      callId: 1,
      vote: { granted: false, reason: 'PICTURE_LOCKED' },
    })
  })

  test('a participant that recovers a prepared upload keeps its staged bytes, and stores them on GlobalCommit', () => {
    const transaction = prepared({ operation: upload, blob: staged.blob })
    const node = participant([hasPicture, { type: 'prepare', transaction }])
    assert.deepEqual(effects(decide(node, decision('GlobalCommit'))), [
      { kind: 'force', record: commit },
      { kind: 'discard', blob: 'old' },
      acked(5),
    ])
    const stored = { size: 3, sha256: 'ab', blob: 'new', likes: 0, uploadTime: 77 }
    assert.deepEqual([...node.state.pictures], [['a.png', stored]])
  })

  test('a participant that recovers a prepare record commits on GlobalCommit, and unlocks on GlobalAbort', () => {
    assert.deepEqual(
      effects(decide(participant([hasPicture, prepare]), decision('GlobalCommit'))),
      [{ kind: 'force', record: commit }, { kind: 'discard', blob: 'old' }, acked(5)],
    )
    assert.deepEqual(effects(decide(participant([hasPicture, prepare]), decision('GlobalAbort'))), [
      { kind: 'write', record: abort },
      acked(4),
    ])
  })

  test('a participant that recovers a commit record redoes the change, and acknowledges GlobalCommit', () => {
    const node = restarted([hasPicture, prepare, commit])
    assert.equal(node.state.pictures.has('a.png'), false)
    assert.equal(node.state.locks.size, 0)
    assert.deepEqual(node.step({ kind: 'tick' }, 10_000), [])
    assert.deepEqual(decide(node, decision('GlobalCommit')), [acked(6)])
    assert.deepEqual(ask(node, decisionRequest()), [
      { kind: 'answer', callId: 3, answer: 'commit', by: logPosition(5) },
    ])
  })

  test('a participant that recovers an abort record holds no lock, acknowledges GlobalAbort and refuses a late VoteRequest', () => {
    const node = restarted([hasPicture, prepare, abort])
    assert.deepEqual([...node.state.pictures], [['a.png', picture()]])
    assert.equal(node.state.locks.size, 0)
    assert.deepEqual(decide(node, decision('GlobalAbort')).at(-1), acked(6))
    assert.deepEqual(vote(node, voteRequest()), [
      { kind: 'vote', callId: 1, vote: { granted: false, reason: 'TRANSACTION_ABORTED' } },
    ])
  })

  test('participant: the log can still be replayed after a duplicate VoteRequest for a committed and forgotten transaction', () => {
    const node = participant([hasPicture])
    const log: ParticipantRecord[] = [hasPicture]
    const keep = (owed: ReturnType<typeof vote>) => {
      for (const output of owed) {
        if (output.kind === 'force' || output.kind === 'write') log.push(output.record)
      }
    }
    keep(vote(node, voteRequest()))
    keep(decide(node, decision('GlobalCommit')))
    keep(handshake(node, hello()))
    keep(vote(node, voteRequest()))
    assert.doesNotThrow(() => participant(log))
  })

  test('a restarted participant remembers the commits in its log until the coordinator’s handshake says that they may be forgotten', () => {
    const node = restarted([hasPicture, prepare, commit])
    assert.deepEqual([...node.state.committed.keys()], ['T1'])
    handshake(node, hello())
    assert.equal(node.state.committed.size, 0)
  })
})
