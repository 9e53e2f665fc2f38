import assert from 'node:assert/strict'
import { test } from 'node:test'
import { SingleNode } from '../raft/test/build.ts'
import { Readiness, type ReadinessDependencies } from './readiness.ts'
import { inTicks } from './settings.ts'

test('a follower probes while its forwarded writes are late, so that its leader hears of it', async () => {
  const { status } = new SingleNode().receive('AppendEntries', { from: 2, term: 1 })
  const router = { forwardedTicks: 0, refusedTick: 0 }
  let probes = 0
  const readiness = new Readiness({
    member: {
      loop: { status, savingForMs: 0, tick: 0 },
      leadership: { leaderId: 2, term: 1 },
      membership: { clusterId: () => 'named' },
      read: async () => {
        probes += 1
      },
    },
    check: { divergence: null },
    router,
    settings: { ...inTicks(1000, 1500, 3000), requestTimeoutMs: 5000 },
    log: { warn: () => undefined },
    clock: { now: () => 0 },
  } as unknown as ReadinessDependencies)
  const afterTick = async (forwardedTicks: number) => {
    router.forwardedTicks = forwardedTicks
    readiness.ticked()
    await new Promise(setImmediate)
    return [probes, readiness.reason]
  }

  assert.deepEqual(await afterTick(0), [1, ''])
  assert.deepEqual(await afterTick(79), [1, ''])
  const reason = 'Its leader, Node 2, or the link to it, is too slow for its writes.'
  assert.deepEqual(await afterTick(80), [2, reason])
  assert.deepEqual(await afterTick(81), [3, reason])
})
