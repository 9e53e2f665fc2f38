import assert from 'node:assert/strict'
import { test } from 'node:test'
import fc from 'fast-check'
import { RaftLog } from '../../raft/log.ts'
import type { AppendEntries, Entry } from '../../raft/messages.ts'
import { add } from '../test/list-machine.ts'
import { LogDigests } from './log-digests.ts'

const EMPTY = { term: 0, index: 0 }

/** Each letter is an entry of term 1. */
function entriesOf(texts: string): Entry[] {
  return [...texts].map((text, at) => add(at + 1, 1, text))
}

function replica(texts: string) {
  const log = new RaftLog(EMPTY, entriesOf(texts))
  return { log, digests: new LogDigests(log) }
}

type Replica = ReturnType<typeof replica>

/** The leader sends its entries after `prevLogIndex`. The follower compares, and goes on from the leader's digest. */
function compare(leader: Replica, follower: Replica, prevLogIndex = leader.log.lastIndex) {
  const message: AppendEntries = {
    ...{ type: 'AppendEntries', from: 1, to: 2, term: 9, sequence: 1, leaderCommit: 0 },
    ...{ recoveryNonce: 0, recoveryBarrier: 0, prevLogIndex },
    prevLogTerm: leader.log.term(prevLogIndex) ?? 0,
    entries: leader.log.slice(prevLogIndex + 1, 100, 10_000),
  }
  const theirs = follower.digests.ofSender(leader.digests.stamped(message))
  if (theirs === null) return null
  const verdict = follower.digests.compare(theirs)
  if (verdict === 'unknown') follower.digests.adopt(theirs)
  return verdict
}

test('log hashes reveal that a follower’s entry differs from the leader’s, wherever in the log the AppendEntries starts', () => {
  for (let prev = 0; prev <= 4; prev += 1) {
    assert.equal(compare(replica('abcd'), replica('abcd'), prev), 'same')
    for (const other of ['Xbcd', 'aXcd', 'abcX', 'bacd']) {
      assert.equal(compare(replica('abcd'), replica(other), prev), 'different')
    }
  }
})

test('comparing log hashes reveals that a follower’s entry differs from the leader’s, even after log compaction and a restart', () => {
  for (const [texts, verdict] of [
    ['abcd', 'same'],
    ['Xbcd', 'different'],
  ] as const) {
    const follower = replica(texts)
    const last = { term: 1, index: 4 }
    const saved = { ...last, ...(follower.digests.at(last) ?? assert.fail()) }
    follower.log.compactTo(4)
    assert.equal(compare(replica('abcd'), follower), verdict)
    const restarted = { log: follower.log, digests: new LogDigests(follower.log, saved) }
    assert.equal(compare(replica('abcd'), restarted, 2), verdict)
    const filled = { log: follower.log, digests: new LogDigests(follower.log) }
    assert.equal(compare(replica(texts), filled), 'unknown')
    assert.equal(compare(replica('abcd'), filled), verdict)
  }
})

test('log hashes of nodes with the same entries never mismatch, despite truncation, compaction, snapshots and restarts', () => {
  const history = Array.from({ length: 30 }, (_, at) => add(at + 1, 2, `${at}`))
  const kinds = ['append', 'stray', 'compact', 'install', 'restart', 'send', 'send'] as const
  const step = fc.tuple(fc.constantFrom(...kinds), fc.nat(2), fc.nat(2), fc.nat(30))
  let same = 0
  fc.assert(
    fc.property(fc.array(step, { minLength: 40, maxLength: 80 }), (steps) => {
      const nodes = [replica(''), replica(''), replica('')]
      for (const [kind, one, other, number] of steps) {
        const node = nodes[one] ?? assert.fail()
        const { log } = node
        const start = log.firstIndex - 1
        // The entries of term 3 are those of a leader that did not last. They come after all of term 2.
        const kept = log.lastOfTerm(2) ?? start
        const within = start + (number % (kept - start + 1))
        if (kind === 'append') {
          if (kept < log.lastIndex) log.truncateFrom(kept + 1)
          log.append(history.slice(kept, kept + (number % 5)))
        }
        if (kind === 'stray' && kept === log.lastIndex)
          log.append([add(kept + 1, 3 + kept, 'stray')])
        if (kind === 'compact') log.compactTo(within)
        if (kind === 'install' && number > kept) log.resetTo({ term: 2, index: number })
        if (kind === 'restart') {
          const at = { term: log.term(within) ?? 0, index: within }
          const digest = number % 2 === 0 ? node.digests.at(at) : null
          node.digests = new LogDigests(log, digest === null ? undefined : { ...at, ...digest })
        }
        if (kind !== 'send') continue
        const verdict = compare(node, nodes[other] ?? assert.fail(), within)
        assert.notEqual(verdict, 'different')
        if (verdict === 'same' && one !== other) same += 1
      }
    }),
    { numRuns: 300 },
  )
  assert(same > 100, `only ${same} comparisons`)
})
