import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { Input } from '../../raft/ready.ts'
import { FailureDetector } from './failure-detector.ts'

/** A follower of node 1, with ticks of 50 ms. The test answers its probes. */
function follower() {
  const inputs: Input[] = []
  const probes: ((isAlive: boolean) => void)[] = []
  const streams = new Set<number>()
  const probe = () => new Promise<boolean>((resolve) => probes.push(resolve))
  const detector = new FailureDetector(
    {
      leadership: { leaderId: 1 },
      peers: { find: () => ({ probe }), replies: { hasAppendStream: (id) => streams.has(id) } },
      submit: (input) => inputs.push(input),
    },
    50,
  )
  return { detector, inputs, probes, streams }
}

test('when the leader’s gRPC stream ends, a follower reports the leader as down only if a liveness probe fails too', async () => {
  const { detector, inputs, probes } = follower()
  for (const isAlive of [true, false]) {
    assert.deepEqual(inputs, [])
    const ended = detector.streamEnded(1)
    probes.pop()?.(isAlive)
    await ended
  }
  assert.deepEqual(inputs, [{ kind: 'peerDown', peer: 1, staggerTicks: 3 }])
})

test('a follower does not declare the leader dead after a failed liveness check if the leader has reconnected in the meantime', async () => {
  const { detector, inputs, probes, streams } = follower()
  const ended = detector.streamEnded(1)
  streams.add(1)
  probes.pop()?.(false)
  await ended
  assert.deepEqual(inputs, [])
})

test('a follower sends liveness probes only to the leader, and never two at once', () => {
  const { detector, probes } = follower()
  for (const peer of [2, 1, 1, 3]) void detector.streamEnded(peer)
  assert.equal(probes.length, 1)
})
