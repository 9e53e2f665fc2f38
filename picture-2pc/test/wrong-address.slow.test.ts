import assert from 'node:assert/strict'
import { test } from 'node:test'
import { Relay } from '../../test/proof/relay.ts'
import { eventually } from '../../test/support/child.ts'
import { freePorts } from '../../test/support/ports.ts'
import { PictureCluster } from './cluster.ts'

test('a participant running at another participant’s address does not vote in its place', async () => {
  await using cluster = await PictureCluster.start()
  await cluster.upload('two.png', 'bytes')
  const [first, second, third] = cluster.participantPorts
  await cluster.coordinator.end()
  const from = cluster.coordinator.lines.length
  const at = (name: string, port = 0) => `${name}=127.0.0.1:${port}`
  cluster.coordinator.start({
    PARTICIPANTS: [
      at('grpc-node1', first),
      at('grpc-node2', second),
      at('grpc-node3', second),
    ].join(),
  })
  await cluster.coordinator.line(/serves on port/, { from })
  const { body } = await cluster.deleteEverywhere('two.png')
  assert.equal(body['status'], 'ABORTED')
  const [, , misled] = body['votes'] as { vote: string; reason: string }[]
  assert.equal(misled?.vote, 'none')
  assert.match(misled?.reason ?? '', /this is grpc-node2, not grpc-node3/)

  await cluster.coordinator.end()
  cluster.coordinator.start({
    PARTICIPANTS: [
      at('grpc-node1', first),
      at('grpc-node2', second),
      at('grpc-node3', third),
    ].join(),
  })
  await cluster.ready()
  assert.equal((await cluster.deleteEverywhere('two.png')).body['status'], 'COMMITTED')
  assert.deepEqual(await cluster.holders('two.png'), [])
})

test('a node running at another node’s address rejects requests addressed to that node', async () => {
  await using cluster = await PictureCluster.start()
  assert.equal((await cluster.upload('kept.png', 'bytes')).status, 200)
  const [first, second, third] = cluster.participantPorts
  await cluster.coordinator.end()
  const swapped = [second, first, third].map(
    (port, index) => `grpc-node${index + 1}=127.0.0.1:${port}`,
  )
  const from = cluster.coordinator.lines.length
  cluster.coordinator.start({ PARTICIPANTS: swapped.join() })
  await cluster.coordinator.line(/serves on port/, { from })
  for (const request of [
    () => cluster.request('DELETE', '/delete/kept.png?node=grpc-node1'),
    () => cluster.upload('new.png', 'bytes', 'grpc-node1'),
    () => cluster.get('/download/kept.png?node=grpc-node2'),
  ]) {
    // The participant counts as down, so a request fails fast while its connection is not open.
    await eventually('the wrong node rejects the request', async (see) => {
      const { status, body } = see(await request())
      assert.match(`${status} ${body['code']}`, /^503 (WRONG_NODE|UNREACHABLE)$/)
      return body['code'] === 'WRONG_NODE'
    })
  }
  await cluster.coordinator.end()
  const right = [first, second, third].map(
    (port, index) => `grpc-node${index + 1}=127.0.0.1:${port}`,
  )
  cluster.coordinator.start({ PARTICIPANTS: right.join() })
  await cluster.ready()
  assert.deepEqual(await cluster.holders('kept.png'), ['grpc-node1', 'grpc-node2', 'grpc-node3'])
  assert.deepEqual(await cluster.holders('new.png'), [])
})

test('an upload commits after a participant’s address, which first led to the wrong node, is redirected to the right one', async () => {
  await using cluster = await PictureCluster.start()
  const [first = 0, second = 0, third] = cluster.participantPorts
  const [port = 0] = await freePorts(1)
  await using relay = await Relay.start(port, first)
  await cluster.coordinator.end()
  const from = cluster.coordinator.lines.length
  const ports = [first, port, third]
  cluster.coordinator.start({
    PARTICIPANTS: ports.map((at, index) => `grpc-node${index + 1}=127.0.0.1:${at}`).join(),
  })
  await cluster.coordinator.line(/serves on port/, { from })
  // This connects to the wrong node, and sends it nothing.
  const refused = await cluster.request('POST', '/upload?node=grpc-node2')
  assert.equal(refused.body['code'], 'NOT_MULTIPART')

  relay.redirect(second)
  await cluster.ready()
  const { status, body } = await cluster.upload('moved.png', 'bytes')
  assert.equal(status, 200, JSON.stringify(body))
})
