// Some disks hold the songs, and the other nodes have begun a cluster of which it is not known yet that it is empty.
import assert from 'node:assert/strict'
import { join } from 'node:path'
import { test } from 'node:test'
import { setTimeout as sleep } from 'node:timers/promises'
import { eventually } from '../support/child.ts'
import { MUSIC_NODES } from '../support/situations.ts'
import { emptyDisk } from './disks.ts'
import { Installation } from './installation.ts'
import { Operator } from './operator.ts'
import { missing, write } from './users.ts'

const SONGS = ['one', 'two', 'three']

/** These nodes lose their disks, and begin an empty cluster while the others are stopped. */
async function beginEmptyCluster(at: Installation, nodes: readonly string[]): Promise<void> {
  await at.start('raft')
  for (const song of SONGS) await write(at, 'raft', song)
  await eventually('all have the songs', async (see) => {
    return see(await at.doctor('--cluster', 'raft')).healthy
  })
  await at.succeed('nodes', 'stop', ...MUSIC_NODES)
  for (const node of nodes) await emptyDisk(join(at.data, node))
  await at.succeed('nodes', 'start', ...nodes)
  for (const node of nodes) {
    await eventually(`${node} is ready`, async (see) => see(await at.fetch(node, '/readyz')).ok)
  }
}

async function assertSongsSurvive(at: Installation): Promise<void> {
  const { code, text } = await at.run(['repair', 'raft-node1', '--i-understand'])
  assert.equal(code, 1, text)
  assert.match(text, /may be empty: no node of it shows a write yet/)
  assert.match(JSON.stringify(await at.doctor()), /content not known yet/)
  await new Operator(at, '', { obey: () => sleep(1000, true) }).heal()
  assert.deepEqual(await missing(at, 'raft', SONGS), [])
}

test('if an empty cluster has lost its leader, repair keeps the songs, and doctor’s advice brings them back', async () => {
  await using at = await Installation.create()
  const empty = MUSIC_NODES.slice(2)
  await beginEmptyCluster(at, empty)
  await at.succeed('nodes', 'stop', ...empty)
  await at.succeed('nodes', 'start', 'raft-node3')
  await assertSongsSurvive(at)
})

test('if a removed node of an empty cluster was restarted, repair keeps the songs, and doctor’s advice brings them back', async () => {
  await using at = await Installation.create()
  await beginEmptyCluster(at, MUSIC_NODES.slice(1))
  await at.succeed('client', 'member', 'remove', '5')
  await at.succeed('nodes', 'stop', 'raft-node5')
  await at.succeed('nodes', 'start', 'raft-node5')
  await assertSongsSurvive(at)
})
