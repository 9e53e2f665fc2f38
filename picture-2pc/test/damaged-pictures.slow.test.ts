import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import { open, readdir, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { test } from 'node:test'
import { eventually } from '../../test/support/child.ts'
import { PictureCluster } from './cluster.ts'
import { RawHttp } from './raw-http.ts'

/** It does not get smaller in a backup, so a backup of several takes as long as its reader does. */
const LARGE = randomBytes(3_000_000)

/** Inverts one byte of LARGE, the only picture that a participant holds. */
async function damage(cluster: PictureCluster, name: string, at: number): Promise<void> {
  const folder = join(cluster.folder, name, 'pictures')
  const [blob = ''] = await readdir(folder)
  const file = await open(join(folder, blob), 'r+')
  await file.write(Buffer.of(LARGE.readUInt8(at) ^ 0xff), 0, 1, at)
  await file.close()
}

/** The files in a backup, with their bytes. */
function unpacked(backup: Buffer, name: string): Buffer {
  return execFileSync('tar', ['-xzOf', '-', name], { input: backup, maxBuffer: 1e9 })
}

async function backupOf(cluster: PictureCluster, query = ''): Promise<Buffer> {
  const response = await fetch(`${cluster.url}/backup${query}`)
  assert.equal(response.status, 200)
  return Buffer.from(await response.arrayBuffer())
}

test('a picture that is corrupt on one participant can still be downloaded and backed up, and the corruption is logged', async () => {
  await using cluster = await PictureCluster.start()
  await cluster.upload('large.png', LARGE)
  await damage(cluster, 'grpc-node1', 2_000_000)
  const download = await fetch(`${cluster.url}/download/large.png`)
  assert.ok(Buffer.from(await download.arrayBuffer()).equals(LARGE))
  assert.equal(download.headers.get('x-picture-node'), 'grpc-node2')
  assert.ok(unpacked(await backupOf(cluster), 'large.png').equals(LARGE))
  await cluster.participant('grpc-node1').line(/DATA_LOSS: .*\(large\.png\)/)

  for (const name of ['grpc-node2', 'grpc-node3']) await damage(cluster, name, 5)
  const { status, body } = await cluster.get('/download/large.png')
  assert.equal(status, 500)
  assert.match(String(body['error']), /damaged.*large\.png on grpc-node3/)
  await assert.rejects(backupOf(cluster))
  await cluster.coordinator.line(/GET \/backup broke off: .*large\.png/)
  assert.ok(cluster.all.every(({ running }) => running))
})

test('a backup is not blocked by earlier abandoned backup requests, and completes even if a participant is killed midway', async () => {
  await using cluster = await PictureCluster.start()
  const names = Array.from({ length: 12 }, (_, at) => `${at}.png`)
  for (const name of names) await cluster.upload(name, LARGE)
  const client = await RawHttp.open(cluster.url)
  // The requests that wait behind the first one must not keep the places for backups.
  client.write('GET /backup HTTP/1.1\r\nhost: localhost\r\n\r\n'.repeat(10))
  await new Promise((resolve) => client.socket.once('data', resolve))
  client.close()

  const response = await fetch(`${cluster.url}/backup`)
  const parts: Uint8Array[] = []
  for await (const part of response.body ?? []) {
    if (parts.length === 0) await cluster.participant('grpc-node1').end('SIGKILL')
    parts.push(part)
  }
  const backup = Buffer.concat(parts)
  for (const name of names) assert.ok(unpacked(backup, name).equals(LARGE), name)
  assert.ok(cluster.coordinator.running)
})

test('a backup is refused as possibly incomplete if the only reachable participant once lost its disk, unless that one is asked for by name', async () => {
  await using cluster = await PictureCluster.start()
  await cluster.upload('old.png', 'bytes')
  const replaced = cluster.participant('grpc-node3')
  await replaced.end('SIGKILL')
  await rm(join(cluster.folder, 'grpc-node3'), { recursive: true })
  replaced.start()
  // The coordinator may still send the first upload to the run that was killed. Then it aborts.
  await eventually('all store a picture', async (see) => {
    return see(await cluster.upload('new.png', 'bytes')).status === 200
  })
  await cluster.participant('grpc-node1').end('SIGKILL')
  assert.equal(unpacked(await backupOf(cluster), 'old.png').toString(), 'bytes')
  await cluster.participant('grpc-node2').end('SIGKILL')
  await eventually(
    'a backup is refused',
    async (see) => see(await cluster.get('/backup')).status === 503,
  )
  assert.match(
    String((await cluster.get('/backup')).body['error']),
    /grpc-node1 and grpc-node2 may have more pictures/,
  )
  assert.equal(unpacked(await backupOf(cluster, '?node=grpc-node3'), 'new.png').toString(), 'bytes')

  await rm(join(cluster.folder, 'grpc-node2'), { recursive: true })
  cluster.participant('grpc-node2').start()
  await eventually('two that have lost their disks are not believed either', async (see) => {
    const { body } = see(await cluster.get('/backup'))
    return String(body['error']).includes('grpc-node1 may have more pictures')
  })
})
