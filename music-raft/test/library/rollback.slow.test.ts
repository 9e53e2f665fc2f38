import assert from 'node:assert/strict'
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { crc32c } from '@node-rs/crc32'
import { restoreBackup } from '../../library/index.ts'
import { Cluster } from './cluster.ts'
import { bankOf } from './operator/bank.ts'

test('a downgraded node logs an error if a newer command changed its state; if it cannot read its snapshot or passes over rows, it fails to start and alters no file', async (context) => {
  const first = await Cluster.start(context, bankOf(3), 1)
  await first.node(1).write('fee', 7 as never)
  const file = join(first.folder, 'backup')
  await first.node(1).backup(file)
  const cluster = await Cluster.plan(context, bankOf(3), 1)
  await restoreBackup(file, cluster.options(1))
  await cluster.openAll(() => ({ machine: bankOf(2) }))
  assert.equal(cluster.linesWith(/^1 error The command "fee" has changed the state/).length, 1)
  await cluster.close()

  const { dataDir } = cluster.options(1)
  const folder = join(dataDir, readFileSync(join(dataDir, 'current'), 'utf8').trim())
  const hashOf = (name: string): number => crc32c(readFileSync(join(folder, name)))
  // Every start deletes the spare segment, which holds no data.
  const content = (): string[] =>
    readdirSync(folder)
      .filter((name) => name !== 'spare.tmp')
      .map((name) => `${name} ${hashOf(name)}`)
  const before = content()
  await assert.rejects(cluster.open(1, { machine: bankOf(1) }), /unknown row: fees/)
  const older = bankOf(1)
  const machine = { ...older, load: () => older.load([]) }
  await assert.rejects(cluster.open(1, { machine }), /"fee".* would keep only 0 of the 1 rows/)
  assert.deepEqual(content(), before)
  await cluster.openAll()
  assert.deepEqual(await cluster.node(1).read((bank) => bank), { transfers: [], fees: [7] })
})

test('a downgraded node that passes over rows stops at the snapshot of the leader, and loses none', async (context) => {
  const cluster = await Cluster.start(context, bankOf(3), 3)
  await cluster.node(3).close()
  await cluster.node(1).write('fee', 7 as never)
  for (const id of [1, 2]) await cluster.node(id).close({ snapshot: true })
  for (const id of [1, 2]) await cluster.open(id)
  const older = bankOf(1)
  const node = await cluster.open(3, { machine: { ...older, load: () => older.load([]) } })
  await assert.rejects(node.stopped, /"fee".* would keep only 0 of the 1 rows/)
  const newer = await cluster.open(3)
  await newer.ready()
  assert.deepEqual(await newer.read((bank) => bank), { transfers: [], fees: [7] })
})
