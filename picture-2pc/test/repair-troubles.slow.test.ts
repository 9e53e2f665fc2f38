import assert from 'node:assert/strict'
import { randomBytes } from 'node:crypto'
import { cp, mkdir, readFile, rm, symlink, writeFile } from 'node:fs/promises'
import { get, type IncomingMessage } from 'node:http'
import { join } from 'node:path'
import { describe, test } from 'node:test'
import { Refusal } from '../../common/operator/maintenance.ts'
import { concurrency } from '../../test/runner/budget.ts'
import { eventually } from '../../test/support/child.ts'
import { mountDisk, whyNoDisks } from '../../test/support/disk-mount.ts'
import { maintenance } from '../operator/maintenance.ts'
import { survey } from '../operator/survey.ts'
import { assertSurveyMatches } from '../operator/test/expected.ts'
import { NODES, OperatedCluster } from './operated-cluster.ts'

const [COORDINATOR, ONE, TWO, THREE] = NODES
const MIB = 1024 * 1024
const ONCE = { method: 'POST', headers: { 'idempotency-key': 'once' } }
const noDisks = (await whyNoDisks()) ?? false

async function damageLog(cluster: OperatedCluster, name: string): Promise<void> {
  const path = join(cluster.diskOf(name), '00000000000000000001.log')
  const bytes = await readFile(path)
  bytes.writeUInt8(bytes.readUInt8(100) ^ 1, 100)
  await writeFile(path, bytes.subarray(0, 101), { flag: 'r+' })
}

async function faults(cluster: OperatedCluster, verify: boolean, only?: string) {
  const findings = await maintenance.diagnose(cluster.inventory(only), { verify })
  return findings
    .filter(({ severity }) => severity === 'fault')
    .map(({ code, nodes }) => `${code} ${nodes}`)
}

describe('edge cases of the repair command', { concurrency }, () => {
  test('rebuilding a participant from its peers drops its unreplicated pictures, with a notice in the repair plan but no data-loss warning', async () => {
    await using cluster = await OperatedCluster.start()
    await cluster.upload('a')
    await cluster.upload('alone', `?node=${ONE}`)
    await cluster.stop(ONE)
    await damageLog(cluster, ONE)
    assert.match(
      (await cluster.plan(ONE)).actions.join(),
      /put on grpc-node1 alone are not in the copy/,
    )
    assert.deepEqual(await cluster.heal(), [`disk-damaged ${ONE}`])
    assert.deepEqual([cluster.losses, await cluster.holders()], [[], { a: 3 }])
  })

  test('if two of three participants have another cluster’s disks, repair rebuilds them from the third, not the reverse', async () => {
    await using earlier = await OperatedCluster.start()
    for (const name of ['x', 'y']) await earlier.upload(name)
    await earlier.stop(...NODES)
    await using cluster = await OperatedCluster.start()
    await cluster.upload('a')
    await cluster.lose(ONE, TWO)
    for (const name of [ONE, TWO])
      await cp(earlier.diskOf(name), cluster.diskOf(name), { recursive: true })
    const foreign = { disk: 'foreign', process: 'stopped' } as const
    assertSurveyMatches(
      { [ONE]: foreign, [TWO]: foreign },
      await survey(cluster.inventory(), { verify: true }),
    )
    assert.deepEqual((await cluster.plan(THREE)).actions, [])
    assert.match((await cluster.plan(THREE, ONE)).losses.join(), /grpc-node1 is of another cluster/)
    assert.deepEqual(await cluster.heal(), [`disk-stale ${ONE}`, `disk-stale ${TWO}`])
    assert.deepEqual(cluster.losses, [])
    assert.deepEqual(await cluster.holders(), { a: 3 })
  })

  test('repair refuses to copy a participant’s pictures from itself, and warns of data loss if told to copy them from an empty peer', async () => {
    await using cluster = await OperatedCluster.start()
    await cluster.upload('a')
    await cluster.stop(ONE)
    await damageLog(cluster, ONE)
    await assert.rejects(cluster.plan(ONE, ONE), {
      name: 'Refusal',
      next: [{ do: 'repair', node: ONE }],
    })
    await cluster.lose(TWO)
    await cluster.start(TWO)
    const plan = await cluster.plan(ONE, TWO)
    assert.match(plan.losses.join(), /grpc-node2 has less than grpc-node3/)
    await plan.execute()
    await cluster.start(ONE)
    assert.deepEqual((await cluster.heal()).toSorted(), [
      `node-incomplete ${ONE}`,
      `node-incomplete ${TWO}`,
    ])
    assert.equal((await cluster.request('/like/a', { method: 'POST' })).status, 200)
  })

  test('doctor --verify finds corrupt logs on running nodes, and repair rebuilds them from those nodes’ memory without loss', async () => {
    await using cluster = await OperatedCluster.start()
    await cluster.upload('a')
    await cluster.upload('alone', `?node=${ONE}`)
    assert.equal((await cluster.request('/like/a', ONCE)).status, 200)
    for (const name of [COORDINATOR, ONE]) await damageLog(cluster, name)
    const expected = [`disk-damaged ${COORDINATOR}`, `disk-damaged ${ONE}`]
    assert.deepEqual(await faults(cluster, true, THREE), expected)
    assert.deepEqual(await cluster.heal(), expected)
    assert.deepEqual(cluster.losses, [])
    assert.deepEqual(await cluster.holders(), { a: 3, alone: 1 })
    assert.equal((await cluster.request('/like/a', ONCE)).status, 200)
    assert.match((await cluster.request('/search/a')).text, /"likes":1,/)
  })

  for (const [lost, likeStatus] of [
    ['', 503],
    ['identity.json', 200],
  ] as const)
    test(`repairing a running coordinator whose ${lost || 'disk'} was deleted loses no transaction, whether or not one commits during the repair`, async () => {
      await using cluster = await OperatedCluster.start()
      await cluster.upload('a')
      await rm(join(cluster.diskOf(COORDINATOR), lost), { recursive: true })
      const [finding] = await maintenance.diagnose(cluster.inventory(), { verify: false })
      assert.deepEqual(finding?.next, [{ do: 'repair', node: COORDINATOR, keepRunning: true }])
      await (await cluster.plan(COORDINATOR)).saveState?.()
      await eventually(
        'it has looked',
        async (see) => see(await cluster.request('/readyz')).status === likeStatus,
      )
      assert.equal((await cluster.request('/like/a', ONCE)).status, likeStatus)
      await cluster.stop(COORDINATOR)
      assert.deepEqual(await cluster.heal(), [`repair-unfinished ${COORDINATOR}`])
      assert.deepEqual(cluster.losses, [])
      assert.equal((await cluster.request('/like/a', ONCE)).status, 200)
      assert.match((await cluster.request('/search/a')).text, /"likes":1,/)
    })

  test('with no participant’s disk intact, repair recovers the pictures from a running node’s memory and the files left on a damaged disk', async () => {
    await using cluster = await OperatedCluster.start()
    await cluster.upload('a')
    await cluster.request('/like/a', { method: 'POST' })
    await cluster.lose(THREE)
    await cluster.stop(TWO)
    await damageLog(cluster, TWO)
    await rm(cluster.diskOf(ONE), { recursive: true })
    assert.equal((await cluster.heal())[0], `disk-deleted ${ONE}`)
    assert.deepEqual(cluster.losses, [])
    assert.deepEqual(await cluster.holders(), { a: 3 })
    assert.match((await cluster.request('/search/a')).text, /"likes":1,/)
    assert.equal((await cluster.request('/download/a')).text, 'bytes of a')
  })

  test('rebuilding a participant with a corrupt log needs no room for a second copy of all pictures; if space is short, it says how much to free', {
    skip: noDisks,
  }, async () => {
    await using disk = await mountDisk(20)
    await using cluster = await OperatedCluster.start()
    await cluster.lose(ONE)
    await mkdir(join(disk.path, ONE))
    await symlink(join(disk.path, ONE), cluster.diskOf(ONE))
    await cluster.start(ONE)
    for (const name of ['a', 'b', 'c']) await cluster.upload(name, '', randomBytes(3 * MIB))
    await cluster.stop(ONE)
    await damageLog(cluster, ONE)
    assert.match(
      (await cluster.plan(ONE)).actions.join(),
      /needs up to 4 MB on the disk of grpc-node1/,
    )
    assert.deepEqual(await faults(cluster, false), [`disk-damaged ${ONE}`])

    disk.fill(2)
    const refusal = await cluster.plan(ONE).catch((error: unknown) => error)
    assert(refusal instanceof Refusal)
    assert.deepEqual(refusal.next, [{ do: 'manual', text: 'Free 2 MB on the disk of grpc-node1.' }])
    assert.deepEqual(await faults(cluster, false), [`no-room-for-repair ${ONE}`])
    disk.fill(4)
    await cluster.repair(ONE)
    await cluster.ready()
    disk.free()
    await rm(join(disk.path, ONE, 'before-refill-1'), { recursive: true })
    assert.deepEqual(await cluster.heal(), [])
    assert.deepEqual(await cluster.holders(), { a: 3, b: 3, c: 3 })
  })

  test('the coordinator answers the repair tool’s status query even while stalled downloads occupy all its download slots', async () => {
    await using cluster = await OperatedCluster.start()
    await cluster.upload('large', '', randomBytes(8 * MIB))
    // More than the coordinator sends at a time. Nobody reads them, and those that wait keep the queue full.
    const started: IncomingMessage[] = []
    const downloads = Array.from({ length: 200 }, () =>
      get(`${cluster.url}/download/large`, { agent: false }, (response) =>
        started.push(response),
      ).on('error', () => undefined),
    )
    try {
      await eventually('the downloads take all places', (see) => see(started).length >= 128)
      const { coordinator } = await survey(cluster.inventory())
      assert.equal(coordinator.process, 'answers')
      assert(started.length < downloads.length, 'the survey has waited for all downloads')
    } finally {
      for (const each of downloads) each.destroy()
    }
  })
})
