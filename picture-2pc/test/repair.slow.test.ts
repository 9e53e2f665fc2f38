import assert from 'node:assert/strict'
import { mkdir, readdir, readFile, rename, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { Readable } from 'node:stream'
import { buffer } from 'node:stream/consumers'
import { describe, test } from 'node:test'
import { gunzipSync } from 'node:zlib'
import { concurrency } from '../../test/runner/budget.ts'
import { eventually } from '../../test/support/child.ts'
import { maintenance } from '../operator/maintenance.ts'
import { snapshotOf, withParticipants } from '../operator/peers.ts'
import { refill } from '../operator/refill.ts'
import { readParticipantConfig } from '../participant/config.ts'
import { writeNewState } from '../participant/new-state.ts'
import { NODES, OperatedCluster } from './operated-cluster.ts'

const [COORDINATOR, ONE, TWO, THREE] = NODES

async function backupOf(cluster: OperatedCluster): Promise<Buffer> {
  await cluster.ready()
  return gunzipSync(await buffer(await maintenance.backup(cluster.inventory(), () => undefined)))
}

describe('repair of a cluster by following the advice of the doctor command', {
  concurrency,
}, () => {
  test('doctor’s advice repairs the cluster after the coordinator and a participant are lost and both start empty', async () => {
    await using cluster = await OperatedCluster.start()
    await cluster.upload('a')
    await cluster.upload('b')
    assert.deepEqual(await maintenance.diagnose(cluster.inventory(), { verify: true }), [])
    await cluster.lose(COORDINATOR, ONE)
    await cluster.start(COORDINATOR, ONE)
    await cluster.upload('c')
    await cluster.upload('alone', `?node=${ONE}`)
    assert.match((await cluster.request('/participants')).text, /"lacks_pictures":true/)

    await cluster.stop(TWO)
    let shown = ''
    const config = readParticipantConfig(cluster.environmentOf(TWO))
    await refill(config, { from: null, understood: false }, (text) => {
      shown += text
    })
    assert.match(shown, /gets everything that grpc-node3 holds/)
    const { losses } = await cluster.plan(TWO, ONE)
    assert.match(losses.join(), /grpc-node1 has less than grpc-node3/)
    await cluster.stop(THREE)
    assert.equal((await cluster.request('/backup')).status, 503)

    assert.deepEqual(await cluster.heal(), [`node-incomplete ${ONE}`])
    assert.deepEqual(cluster.losses, [])
    assert.deepEqual(await cluster.holders(), { a: 3, alone: 1, b: 3, c: 3 })
  })

  test('doctor’s advice repairs the cluster after a participant starts on a rolled-back disk while the coordinator’s disk is empty', async () => {
    await using cluster = await OperatedCluster.start()
    await cluster.upload('deleted')
    await cluster.upload('kept')
    const putBack = await cluster.copy(ONE)
    await cluster.request('/delete/deleted', { method: 'DELETE' })
    await cluster.lose(COORDINATOR)
    await putBack()
    await cluster.start(COORDINATOR, ONE)
    assert.equal(
      (await maintenance.verify(Readable.from([await backupOf(cluster)]))).contents,
      '1 picture',
    )
    assert.deepEqual(await cluster.heal(), [`node-incomplete ${ONE}`])
    assert.deepEqual(cluster.losses, [])
    assert.deepEqual(await cluster.holders(), { kept: 3 })
  })

  for (const where of ['on one machine', 'in containers']) {
    test(`doctor’s advice repairs the cluster after all disks are replaced by copies taken from running nodes, ${where}`, async () => {
      await using cluster = await OperatedCluster.start()
      const copies: (() => Promise<void>)[] = []
      for (const [index, name] of [ONE, THREE, TWO, COORDINATOR].entries()) {
        await cluster.upload(`${index}`)
        copies.push(await cluster.copy(name))
      }
      await cluster.stop(...NODES)
      for (const putBack of copies) await putBack()
      await cluster.start(...NODES)
      await eventually(
        'all participants are refused',
        async (see) => see(cluster.refused.size) === 3,
      )
      for (const name of where === 'in containers' ? [ONE, TWO, THREE] : []) {
        const [first] = await maintenance.diagnose(cluster.inventory(name), { verify: false })
        const steps = first?.alternatives?.[0]?.steps ?? first?.next
        assert.deepEqual(steps, [{ do: 'repair', node: name }])
        await cluster.repair(name, cluster.inventory(name))
      }
      await cluster.heal()
      assert.match(cluster.losses.join(), /are lost, although they were acknowledged/)
      await cluster.upload('new')
      assert.deepEqual(await cluster.holders(), { 0: 3, 1: 3, 2: 3, new: 3 })
    })
  }

  test('doctor’s advice fixes, in turn, swapped disks, a corrupt picture, an interrupted repair and a rolled-back coordinator disk', async () => {
    await using cluster = await OperatedCluster.start()
    await cluster.upload('a')
    await cluster.stop(ONE, TWO)
    const [one, two, three] = [cluster.diskOf(ONE), cluster.diskOf(TWO), cluster.diskOf(THREE)]
    await rename(one, `${one}.swap`)
    await rename(two, one)
    await rename(`${one}.swap`, two)
    assert.deepEqual(await cluster.heal(), [`disk-foreign ${ONE}`, `disk-foreign ${TWO}`])
    assert.match(await readFile(join(one, 'before-refill-1/identity.json'), 'utf8'), /grpc-node2/)

    const [blob = ''] = await readdir(join(three, 'pictures'))
    await writeFile(join(three, 'pictures', blob), 'other bytes')
    assert.deepEqual(await cluster.heal(), [`bad-checksum ${THREE}`])
    assert.deepEqual((await cluster.plan(THREE)).actions, [])

    // The kill came when the new content was complete. It has no pictures, so a second repair must follow.
    await cluster.lose(ONE)
    await mkdir(join(one, 'unfinished'), { recursive: true })
    const nothing = {
      pictures: [],
      prepared: [],
      committed: [],
      heuristicDecisions: [],
      lacksPictures: true,
    }
    await writeNewState(join(one, 'unfinished'), ONE, nothing)
    await writeFile(join(one, 'unfinished/complete'), '')
    assert.deepEqual(await cluster.heal(), [`repair-unfinished ${ONE}`, `node-incomplete ${ONE}`])
    assert.deepEqual(cluster.losses, [])

    const putBack = await cluster.copy(COORDINATOR)
    await cluster.upload('b')
    await putBack()
    assert.deepEqual(await cluster.heal(), [`disk-stale ${COORDINATOR}`])
    assert.deepEqual(await cluster.holders(), { a: 3, b: 3 })
  })

  test('doctor’s advice repairs damaged disks of the coordinator and a participant while a delete is in doubt', async () => {
    await using cluster = await OperatedCluster.start()
    await cluster.upload('locked')
    await cluster.stop(COORDINATOR)
    await withParticipants(cluster.inventory(), (peers) =>
      peers.askAll(async (client) => {
        const { coordinators, lineage } = await snapshotOf(client)
        const { log = '', incarnation: run = '' } = new Map(coordinators).get(COORDINATOR) ?? {}
        const transaction = { transactionId: 'T', coordinatorId: COORDINATOR, filename: 'locked' }
        const [to = ''] = lineage.incarnations.at(-1) ?? []
        const request = { ...transaction, origin: { log, run, number: 9 }, to }
        return client.unary('VoteRequest', request, { deadlineMs: 30_000 })
      }),
    )
    await cluster.stop(TWO)
    for (const name of [COORDINATOR, TWO]) {
      await writeFile(join(cluster.diskOf(name), '00000000000000000001.log'), 'x'.repeat(999))
    }
    assert.deepEqual(await cluster.heal(), [
      `disk-damaged ${TWO}`,
      `disk-damaged ${COORDINATOR}`,
      `decisions-lost ${COORDINATOR}`,
    ])
    assert.match(cluster.losses.join(), /The change of locked is aborted/)
    assert.equal((await cluster.request('/like/locked', { method: 'POST' })).status, 200)
  })

  test('pictures and idempotency keys survive a restore from backup, whether all nodes are restored together or separately', async () => {
    await using cluster = await OperatedCluster.start()
    const once = { method: 'POST', headers: { 'idempotency-key': 'once' } }
    await cluster.upload('a')
    assert.equal((await cluster.request('/like/a', once)).status, 200)
    const backup = await backupOf(cluster)
    await assert.rejects(maintenance.checkRestore(cluster.inventory()), /must not run/)
    await cluster.stop(...NODES)
    await assert.rejects(
      maintenance.checkRestore(cluster.inventory()),
      /There are data on the disk/,
    )

    const apart = [COORDINATOR, TWO, THREE].map((name) => cluster.inventory(name))
    for (const sites of [[cluster.inventory()], apart]) {
      await cluster.lose(...NODES)
      const [finding] = await maintenance.diagnose(cluster.inventory(), { verify: false })
      assert.deepEqual(finding?.next[0], { do: 'restore' })
      for (const inventory of sites) {
        await maintenance.checkRestore(inventory)
        const held = await maintenance.restore(inventory, Readable.from([backup]))
        assert.equal(held, '1 picture and 1 remembered request')
      }
      await cluster.start(...NODES)
      assert.deepEqual(await cluster.heal(), sites === apart ? [`node-incomplete ${ONE}`] : [])
      assert.deepEqual(await cluster.holders(), { a: 3 })
      assert.equal((await cluster.request('/like/a', once)).status, 200)
      assert.match((await cluster.request('/search/a')).text, /"likes":1,/)
    }
  })
})
