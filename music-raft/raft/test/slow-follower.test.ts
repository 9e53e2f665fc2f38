import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { SingleNode } from './build.ts'

describe('flow control towards a slow follower', () => {
  const KIB = 1024
  const toTwo = (server: SingleNode) => server.sent('AppendEntries').filter(({ to }) => to === 2)
  const kibOf = (appends: ReturnType<typeof toTwo>) =>
    appends.reduce((sum, { entries }) => sum + entries.length, 0)

  test('the limit on unacknowledged bytes sent to a follower doubles with each round trip, and resets after an idle period', () => {
    const server = new SingleNode().lead().acknowledge(2, 3)
    const load = () => {
      for (let i = 0; i < 2000; i += 1) server.propose('ADD', 'x'.repeat(KIB))
    }
    load()
    const rounds = Array.from({ length: 5 }, () => {
      const appends = toTwo(server)
      for (const append of appends) server.accept(append)
      return kibOf(appends)
    })
    for (const [round, kib] of rounds.entries()) {
      assert(kib >= 32 * 2 ** round && kib < 48 * 2 ** round, `${rounds}`)
    }
    for (let i = 0; i < 21; i += 1) server.acknowledge(2).tick()
    load()
    assert(kibOf(toTwo(server)) < 48)
  })

  test('while confirming 1,000 reads, the leader sends an unresponsive follower only four heartbeats, not one per read', () => {
    const server = new SingleNode().lead().acknowledge(2, 3)
    const sent = Array.from({ length: 1000 }, (_, requestId) => {
      const appends = server.step({ kind: 'read', requestId }).sent('AppendEntries')
      for (const append of appends) if (append.to === 3) server.accept(append)
      return appends.filter(({ to }) => to === 2)
    }).flat()
    assert.equal(sent.length, 4)
    // If the other one fails now, a read needs no more than this follower's next answer.
    server.step({ kind: 'read', requestId: 1000 }).drainReady()
    server.accept(sent[0] ?? assert.fail()).acknowledge(2)
    assert.equal(server.status.pendingReads, 0)
  })
})
