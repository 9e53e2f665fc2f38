import assert from 'node:assert/strict'
import { test } from 'node:test'
import { PictureCluster } from './cluster.ts'

test('the first upload after a participant’s restart commits, without waiting for the coordinator’s reconnect backoff', async () => {
  await using cluster = await PictureCluster.start()
  const [, second] = cluster.participants
  assert.ok(second !== undefined)
  await second.end()
  // Each takes the vote timeout, so that the pauses between attempts to connect grow.
  for (const name of ['one.png', 'two.png']) {
    const { body } = await cluster.deleteEverywhere(name)
    assert.equal(body['status'], 'ABORTED')
  }
  const from = second.lines.length
  second.start()
  await second.line(/serves on port/, { from })
  const { body } = await cluster.upload('three.png', 'bytes')
  assert.deepEqual([body['status'], body['details']], ['COMMITTED', ['ACK', 'ACK', 'ACK']])
})
