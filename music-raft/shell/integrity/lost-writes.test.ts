import assert from 'node:assert/strict'
import { test } from 'node:test'
import { setImmediate as nextTurn } from 'node:timers/promises'
import { CorruptLog } from '../../../common/disk/storage-errors.ts'
import { RaftLog } from '../../raft/log.ts'
import type { AppendEntries, Entry, Message } from '../../raft/messages.ts'
import { emptyDisk, type Identity } from '../storage/identity.ts'
import { add } from '../test/list-machine.ts'
import { LogDigests } from './log-digests.ts'
import { LostWriteDetector } from './lost-writes.ts'

function entry(index: number, term: number, text = ''): Entry {
  return add(index, term, text)
}

function logOf(texts: string): RaftLog {
  const entries = [...texts].map((text, at) => entry(at + 1, at < 3 ? 1 : 2, text))
  return new RaftLog({ term: 0, index: 0 }, entries)
}

/** The leader of `term` sends the entries with these terms, after the one at `prevLogIndex`. */
function append(term: number, prevLogIndex: number, prevLogTerm: number, ...terms: number[]) {
  const entries = terms.map((each, offset) => entry(prevLogIndex + 1 + offset, each))
  const rest = {
    from: 2,
    to: 1,
    sequence: 1,
    leaderCommit: 0,
    recoveryNonce: 0,
    recoveryBarrier: 0,
  }
  const type = 'AppendEntries'
  return { type, term, prevLogIndex, prevLogTerm, entries, ...rest } satisfies AppendEntries
}

/** A node that has seen entry 5 of term 2 committed. Its state includes the entries up to `index`. */
function restarted(index = 0, term = 4, leaderId: number | null = null) {
  const errors: unknown[] = []
  const fatals: unknown[] = []
  const member = { identity: { ...emptyDisk(1), committed: { term: 2, index: 5 } } as Identity }
  const detector = new LostWriteDetector({
    member: {
      id: 1,
      log: logOf('abcde'),
      raft: { commitIndex: index },
      loop: { lastApplied: index },
      leadership: { term, leaderId },
      membership: { isMember: (id) => id <= 3 },
    },
    identity: {
      get current() {
        return member.identity
      },
      update(fields) {
        member.identity = { ...member.identity, ...fields }
      },
      track: () => undefined,
      save: async () => undefined,
    },
    log: { error: (text: unknown) => void errors.push(text) },
    clock: { now: () => 0 },
    fatal: (error) => void fatals.push(error),
  })
  detector.started()
  return { detector, member, errors, fatals }
}

/** As a leader with this log sends it. */
function from(texts: string, message: Message): Message {
  return new LogDigests(logOf(texts)).stamped(message)
}

function readIndex(term: number, index: number, sequence = 1): Message {
  return {
    type: 'ReadIndexResponse',
    from: 2,
    to: 1,
    term,
    sequence,
    success: true,
    readIndex: index,
  }
}

test('a node reports data loss, once, if a later leader’s log conflicts with an entry that the node knows was committed', () => {
  for (const message of [append(5, 4, 2, 5), append(5, 5, 5), append(5, 3, 3), append(5, 6, 1)]) {
    const { detector, member, errors } = restarted()
    detector.applied(entry(1, 1))
    assert(detector.admits(message) && detector.admits(message))
    assert.deepEqual(member.identity.lostWrite, { term: 2, index: 5 })
    assert.equal(errors.length, 1)
  }
})

test('a malformed or non-member AppendEntries that contradicts a node’s committed entries raises no false data-loss alarm', () => {
  const { detector, errors } = restarted(5)
  assert(detector.admits({ ...append(5, 5, 5), from: 9 }))
  assert(detector.admits(append(2 ** 53, 5, 5)))
  assert.deepEqual(errors, [])
})

test('a follower raises no data-loss alarm over normal log conflicts: overwritten uncommitted entries, or a stale leader’s entries', () => {
  const { detector, member, errors } = restarted()
  for (const message of [append(5, 5, 2, 5), append(5, 3, 1, 2, 2, 5), append(3, 4, 2, 3)]) {
    assert(detector.admits(message))
  }
  assert.deepEqual([member.identity.lostWrite, errors], [undefined, []])
})

test('a node stops if it has applied an entry that the cluster has since lost', async () => {
  const { detector, fatals } = restarted(5)
  assert.equal(detector.admits(append(5, 4, 2, 5)), false)
  await nextTurn()
  assert(fatals[0] instanceof CorruptLog)
})

test('if the cluster lost and overwrote a committed entry, a node that never applied the lost entry applies the new one and keeps running', () => {
  const { detector, member, fatals } = restarted(4)
  assert(detector.admits(append(5, 4, 2, 5)))
  detector.applied(entry(5, 5))
  assert(detector.admits(append(5, 5, 5)))
  assert.deepEqual([member.identity.forked, fatals], [undefined, []])
})

test('a node stops permanently if the leader’s log has a different entry with the same term and index as one of its own', async () => {
  for (const message of [append(2, 5, 2), append(5, 5, 2), readIndex(2, 5)]) {
    assert(restarted(0, 2).detector.admits(from('abcde', message)))
    const { detector, member, errors, fatals } = restarted(0, 2)
    assert.equal(detector.admits(from('abcXe', message)), false)
    assert.equal(detector.admits(from('abcde', message)), false, 'nothing more reaches its core')
    await nextTurn()
    const { forked, lostWrite } = member.identity
    assert.deepEqual([forked, lostWrite, errors.length], [true, { term: 2, index: 5 }, 1])
    assert(fatals[0] instanceof CorruptLog)
  }
})

test('a follower concludes from a log hash mismatch that committed entries were lost only if the other hash is the current leader’s', () => {
  const message = from('abcXe', append(2, 5, 2))
  assert(restarted(5, 3).detector.admits(message), 'a leader of an earlier term')
  assert(restarted(5, 2, 3).detector.admits(message), 'a second leader of this term')
  assert(restarted(5, 2).detector.admits({ ...message, from: 9 }))
  assert(!restarted(5, 2, 2).detector.admits(message))
})

test('a follower detects that committed entries were lost if the leader’s read index is below what the follower had applied before asking', () => {
  const { detector, member } = restarted(5, 2)
  const ask = (sequence: number) =>
    detector.outgoing({ type: 'ReadIndex', from: 1, to: 2, term: 2, sequence })
  ask(1)
  detector.applied(entry(6, 2))
  assert(detector.admits(readIndex(2, 5, 1)))
  ask(2)
  assert(detector.admits(readIndex(2, 5, 1)))
  assert(!detector.admits(readIndex(2, 5, 2)))
  assert.equal(member.identity.forked, true)
})

test('a late reply to a retried ReadIndex request is not taken as a sign of lost commits, although the follower has since applied more', () => {
  const { detector } = restarted(5, 2)
  const ask = (sequence: number) =>
    detector.outgoing({ type: 'ReadIndex', from: 1, to: 2, term: 2, sequence })
  ask(2)
  ask(1)
  detector.applied(entry(6, 2))
  ask(2)
  assert(detector.admits(readIndex(2, 5, 2)))
})
