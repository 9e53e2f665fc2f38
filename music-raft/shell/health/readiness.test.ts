import assert from 'node:assert/strict'
import { test } from 'node:test'
import { SingleNode } from '../../raft/test/build.ts'
import { inTicks } from '../settings.ts'
import { FactCollector } from './facts.ts'
import { Readiness, type ReadinessDependencies } from './readiness.ts'

test('a follower reports not ready when a write that it forwarded times out, and ready again once its own probe read succeeds', async () => {
  const { status } = new SingleNode().receive('AppendEntries', { from: 2, term: 1 })
  const router = { forwardedTicks: 0 }
  const settings = { ...inTicks(1000, 1500, 3000), requestTimeoutMs: 5000 }
  const collector = new FactCollector(settings)
  let probes = 0
  const readiness = new Readiness({
    member: {
      loop: { status, savingTicks: 0, lastApplied: 0 },
      facts: () => collector.collect(status),
      leadership: { leaderId: 2, term: 1 },
      membership: { clusterId: () => 'named' },
      read: async () => {
        probes += 1
      },
    },
    check: { divergence: null },
    router,
    transport: {},
    settings,
    log: { warn: () => undefined, info: () => undefined },
  } as unknown as ReadinessDependencies)
  const afterTick = async (forwardedTicks: number) => {
    router.forwardedTicks = forwardedTicks
    readiness.ticked()
    await new Promise(setImmediate)
    return [probes, readiness.reason]
  }

  assert.deepEqual(await afterTick(0), [1, ''])
  assert.deepEqual(await afterTick(97), [1, ''])
  const reason = 'Its leader, Node 2, or the link to it, is too slow for its writes.'
  assert.deepEqual(await afterTick(100), [1, reason])
  router.forwardedTicks = 0
  assert.equal(readiness.reason, reason)
  assert.deepEqual(await afterTick(0), [2, ''])
})
