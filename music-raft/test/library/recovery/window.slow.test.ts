// How far back the log of a node reaches, with the shipped size of its files.
import assert from 'node:assert/strict'
import { readdirSync, statfsSync } from 'node:fs'
import { describe, type TestContext, test } from 'node:test'
import { concurrency } from '../../../../test/runner/budget.ts'
import { eventually } from '../../../../test/support/child.ts'
import { mountDisk, whyNoDisks } from '../../../../test/support/disk-mount.ts'
import { dataFolder } from '../../../shell/storage/data-folder.ts'
import { Cluster } from '../cluster.ts'
import { MEGABYTE, machine } from '../notes.ts'
import { CORRECTED, OLD, Shop, TRAILING_ENTRIES, WRONG } from './shop.ts'

const skip = (await whyNoDisks()) ?? false

/** The worst case: the deploy copy ends where a log file ends. The wrong code then writes. */
async function afterWrongDeploy(context: TestContext, bytes: number) {
  const shop = await Shop.start(context, 1)
  await shop.fill(8)
  await shop.cluster.node(1).write('fill', 'x'.repeat(460_000))
  const { deployed } = await shop.deploy(OLD, WRONG)
  await shop.sell()
  for (let left = bytes; left > 0; left -= 100_000)
    await shop.cluster.node(1).write('fill', 'x'.repeat(100_000))
  return { shop, deployed }
}

async function onSmallDisk(context: TestContext, megabytes: number) {
  const cluster = await Cluster.plan(context, machine, 1)
  const disk = await mountDisk(megabytes)
  context.after(async () => {
    await cluster.close()
    await disk[Symbol.asyncDispose]()
  })
  const open = async () => {
    const node = await cluster.open(1, { dataDir: disk.path })
    await node.ready()
    return node
  }
  const logFiles = async () =>
    readdirSync(await dataFolder(disk.path)).filter((name) => /^\d+\.log$/.test(name))
  const freeBytes = () => {
    const { bavail, bsize } = statfsSync(disk.path)
    return bavail * bsize
  }
  return { open, logFiles, freeBytes }
}

describe('the window of the log', { concurrency }, () => {
  test('library: after 8 MB of writes and a snapshot, the log still reaches the deploy copy', async (context) => {
    // The manual counts 200 bytes for each batch.
    const { shop, deployed } = await afterWrongDeploy(context, 8_000_000 - TRAILING_ENTRIES * 200)
    await shop.fillTrailingEntries()
    await shop.ownSnapshots()
    await shop.stop()
    await shop.recover(CORRECTED, { startFrom: deployed })
    await shop.restore(CORRECTED)
    await shop.check()
  })

  test('library: after 8 MB of writes and a further script, the deploy copy serves with the option', async (context) => {
    const { shop, deployed } = await afterWrongDeploy(context, 8_000_000)
    await shop.cluster.node(1).close({ snapshot: true })
    await shop.refuses(
      CORRECTED,
      { startFrom: deployed },
      deployed,
      /the first time, keep this startFrom/,
    )
    await shop.recover(CORRECTED, { startFrom: deployed, acceptNewResults: true })
    await shop.restore(CORRECTED)
    await shop.check()
  })

  test('library: after 8.5 MB of writes and a snapshot, the log can have a gap', async (context) => {
    const { shop, deployed } = await afterWrongDeploy(context, 8_500_000)
    await shop.cluster.node(1).close({ snapshot: true })
    await shop.refuses(CORRECTED, { startFrom: deployed }, deployed, /a gap/)
  })

  test('library: a node on a disk of 17 MiB takes writes again after each snapshot', {
    skip,
  }, async (context) => {
    const { open, logFiles } = await onSmallDisk(context, 17)
    for (const megabytes of [12, 8, 8]) {
      const node = await open()
      for (let left = megabytes; left > 0; left -= 1) await node.write('fill', MEGABYTE)
      await node.close({ snapshot: true })
      assert.equal((await logFiles()).length, 2)
    }
  })

  test('library: a node with 2 MB of state on a disk of 26 MiB gives up the kept file for the second attempt of a snapshot', {
    skip,
  }, async (context) => {
    const { open, logFiles, freeBytes } = await onSmallDisk(context, 26)
    let node = await open()
    for (const _ of [1, 2]) await node.write('keep', MEGABYTE)
    for (let left = 7; left > 0; left -= 1) await node.write('fill', MEGABYTE)
    await eventually('there are two log files', async () => (await logFiles()).length === 2)
    await node.close({ snapshot: true })
    assert.equal((await logFiles()).length, 2)

    node = await open()
    await node.write('fill', '')
    await eventually('the next log file has taken the room', (see) => see(freeBytes()) < 1_000_000)
    await assert.rejects(node.close({ snapshot: true }), /took no snapshot.*ENOSPC/)
    assert.equal((await logFiles()).length, 1)
    await (await open()).close({ snapshot: true })
    assert.equal(await (await open()).read((notes) => notes.length), 2)
  })
})
