import assert from 'node:assert/strict'
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { rm } from 'node:fs/promises'
import { join } from 'node:path'
import { Readable } from 'node:stream'
import { test } from 'node:test'
import type { Child } from '../../test/support/child.ts'
import { restoreBackup } from '../operator/restore-backup.ts'
import { readParticipantConfig } from '../participant/config.ts'
import { PictureCluster } from './cluster.ts'

test('a backup taken under load can be restored as a new cluster', async () => {
  await using cluster = await PictureCluster.start()
  await cluster.upload('liked.bin', 'bytes')
  for (let likes = 0; likes < 2; likes += 1) await cluster.like('liked.bin')
  let working = true
  const work = (async () => {
    for (let count = 0; working; count += 1) {
      await cluster.upload(`new-${count}.png`, 'bytes')
      await cluster.deleteEverywhere(`new-${count - 1}.png`)
    }
  })()
  const response = await fetch(`${cluster.url}/backup`)
  const backup = Buffer.from(await response.arrayBuffer())
  working = false
  await work
  assert.equal(response.status, 200)

  const restore = ({ environment }: Child, file: Buffer, DATA_DIR = environment['DATA_DIR']) => {
    const config = readParticipantConfig({ ...environment, DATA_DIR })
    return restoreBackup(config, Readable.from([file]), () => undefined)
  }
  const [first, ...others] = cluster.participants
  assert(first !== undefined)
  const apart = join(cluster.folder, 'apart')
  await assert.rejects(restore(first, backup, apart), /is running: a backup can only be restored/)
  for (const child of cluster.all) {
    await child.end('SIGKILL')
    await rm(child.environment['DATA_DIR'] ?? '', { recursive: true })
  }
  await assert.rejects(restore(first, backup.subarray(0, -20)), /unexpected end of file/)
  const command = join(import.meta.dirname, '../participant/refill.js')
  const filling = spawn(process.execPath, [command, '--from-backup'], { env: first.environment })
  filling.stdin.end(backup)
  assert.deepEqual(await once(filling, 'exit'), [0, null])
  await assert.rejects(restore(first, backup), /is not empty/)
  for (const other of others) await restore(other, backup)

  for (const child of cluster.all) child.start()
  await cluster.ready()
  const { body } = await cluster.get('/list')
  const { likes, nodes } = body['liked.bin'] as { likes: number; nodes: string[] }
  assert.deepEqual([likes, nodes.length], [2, 3])
  assert.equal((await fetch(`${cluster.url}/download/liked.bin`)).status, 200)
  assert.equal((await cluster.deleteEverywhere('liked.bin')).status, 200)
})
