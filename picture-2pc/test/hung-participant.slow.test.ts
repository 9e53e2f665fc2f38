import assert from 'node:assert/strict'
import { test } from 'node:test'
import { eventually } from '../../test/support/child.ts'
import { PictureCluster } from './cluster.ts'

test('reads skip a participant that is known to hang, and use it again once it responds', async () => {
  await using cluster = await PictureCluster.start({ env: { LOG_LEVEL: 'warn' } })
  assert.equal((await cluster.upload('a.gif', 'GIF89a, and more bytes')).status, 200)
  const servedBy = async () => (await cluster.get('/download/a.gif')).headers.get('x-picture-node')
  const firstIs = (state: string) => async () => {
    const { body } = await cluster.get('/readyz')
    return (body['participants'] as Record<string, string>)['grpc-node1'] === state
  }
  assert.equal(await servedBy(), 'grpc-node1')
  const first = cluster.participant('grpc-node1')
  first.signal('SIGSTOP')
  await eventually('it is not connected', firstIs('not connected'), 60_000)

  const other = { 'if-none-match': '"other"' }
  const reads = [
    ['/download/a.gif', 200],
    ['/picture/a.gif', 200],
    ['/picture/a.gif', 200, other],
    ['/download/a.gif?node=grpc-node1', 503],
    ['/download/missing.gif', 503, other],
    ['/thumbnail/missing.gif', 503],
    ['/list', 200],
    ['/search/a.gif', 200],
    ['/participants', 200],
    ['/drain', 409],
    ['/backup', 200],
  ] as const
  for (const [path, status, headers = {}] of reads) {
    // A call that waits for a connection takes up to 5 s, so four of them would take at least 15 s.
    const signal = AbortSignal.timeout(10_000)
    for (let round = 0; round < 4; round += 1) {
      assert.equal((await cluster.request('GET', path, { headers, signal })).status, status, path)
    }
  }
  assert.equal(await servedBy(), 'grpc-node2')
  assert.equal((await cluster.get('/list')).headers.get('x-unreachable-nodes'), 'grpc-node1')

  first.signal('SIGCONT')
  await eventually('it is connected', firstIs('connected'), 60_000)
  assert.equal(await servedBy(), 'grpc-node1')
  assert.equal((await cluster.holders('a.gif')).length, 3)
})
