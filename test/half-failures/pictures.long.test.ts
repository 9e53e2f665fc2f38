import assert from 'node:assert/strict'
import { randomBytes } from 'node:crypto'
import { describe, test } from 'node:test'
import { assertUntouched } from '../../picture-2pc/test/traces.ts'
import { concurrency } from '../runner/budget.ts'
import { needsThorough, sampleOf } from '../support/thorough.ts'
import { checkCell, FAULTS, ROLES, startWith } from './pictures.ts'
import { needsSlowDisk } from './slow-disk.ts'

describe('the 2PC cluster under a lasting fault', { skip: needsSlowDisk, concurrency }, () => {
  const faults = Object.keys(FAULTS) as (keyof typeof FAULTS)[]
  const cells = faults.flatMap((fault) => ROLES.map((node) => [fault, node] as const))
  for (const [fault, node] of sampleOf(cells, 4))
    test(`the 2PC cluster reports readiness correctly under a lasting fault of ${node}: ${fault}`, () =>
      checkCell(fault, node))

  // They fill the kernel's buffers, a chunk takes over a minute, and the clients hear nothing for over two minutes.
  test('24 uploads at once all commit over a link of 600 kbit/s', {
    skip: needsThorough,
  }, async () => {
    const { cluster: started, parts } = await startWith('grpc-node2')
    await using cluster = started
    await cluster.ready()
    for (const relay of parts.inward) relay.throttle(600_000)
    const uploads = Array.from({ length: 24 }, (_, at) =>
      cluster.upload(`${at}.gif`, randomBytes(500_000)),
    )
    for (const { status, body } of await Promise.all(uploads))
      assert.equal(status, 200, JSON.stringify(body))
    cluster.mesh?.assertTookEffect()
  })

  test('an upload that times out on a participant’s slow disk names that participant and the timeout setting, and leaves no data behind', async () => {
    const {
      cluster: started,
      parts,
      heal,
    } = await startWith('grpc-node2', { UPLOAD_TIMEOUT_MS: '5000' })
    await using cluster = started
    await cluster.ready()
    parts.disk.crawl({ bytesPerSecond: 125_000 })
    const why = /grpc-node2 did not store the bytes within 5000 ms.*raise UPLOAD_TIMEOUT_MS/
    // The small one has arrived at the coordinator by then, and the large one has not.
    const small = await cluster.upload('a.gif', randomBytes(1_000_000))
    assert.deepEqual([small.status, small.body['status']], [409, 'ABORTED'])
    assert.match(String(small.body['message']), why)
    const large = await cluster.upload('a.gif', randomBytes(20_000_000))
    assert.deepEqual([large.status, large.body['code']], [503, 'NODE_TOO_SLOW'])
    assert.match(String(large.body['error']), why)
    heal()
    await assertUntouched(cluster, [])
    parts.disk.crawl({ latencyMs: 3000 })
    const { body } = await cluster.upload('a.gif', 'few bytes', 'grpc-node2')
    assert.match(String(body['error']), why)
  })

  test('an abort caused by a vote timeout names the late participant and the timeout setting', async () => {
    const { cluster: started, parts } = await startWith('grpc-node2')
    await using cluster = started
    await cluster.ready()
    assert.equal((await cluster.upload('a.gif', 'bytes')).status, 200)
    parts.disk.crawl({ latencyMs: 3000 })
    const { body } = await cluster.like('a.gif')
    assert.match(
      String(body['message']),
      /^grpc-node2 did not vote within 2000 ms.*VOTE_TIMEOUT_MS/,
    )
  })
})
