import assert from 'node:assert/strict'
import { test } from 'node:test'
import { Peers } from './peers.ts'

test('asking a peer for its position: a failed call counts as a dead peer, and a TypeError does not', async () => {
  const positionIf = (error: Error) => {
    const peers = { find: () => ({ position: () => Promise.reject(error) }) }
    return Peers.prototype.position.call(peers as never, 2, 1000)
  }
  assert.equal(await positionIf(new Error('14 UNAVAILABLE')), null)
  await assert.rejects(positionIf(new TypeError('x is not a function')), TypeError)
})
