import assert from 'node:assert/strict'
import { createHash } from 'node:crypto'
import { mkdir, readdir, rename } from 'node:fs/promises'
import { join } from 'node:path'
import { Readable } from 'node:stream'
import { buffer } from 'node:stream/consumers'
import { test } from 'node:test'
import { pack } from 'tar-stream'
import { removeFolder, temporaryFolder } from '../../test/support/leftovers.ts'
import { freePorts } from '../../test/support/ports.ts'
import { readParticipantConfig } from '../participant/config.ts'
import { backupEntry } from '../shell/backup-entry.ts'
import { maintenance } from './maintenance.ts'
import { restoreBackup } from './restore-backup.ts'

/** An unpacked backup. Its pictures end with zeros, as a tar file does. */
function backupOf(...names: readonly string[]): Promise<Buffer> {
  const tar = pack()
  for (const name of names) {
    const bytes = Buffer.alloc(2048)
    bytes.write(`bytes of ${name}`)
    const sha256 = createHash('sha256').update(bytes).digest('hex')
    tar.entry(backupEntry(name, bytes.length, { likes: 1, uploadTime: 1, sha256 }), bytes)
  }
  tar.finalize()
  return buffer(tar)
}

const verify = (file: Buffer) =>
  maintenance.verify(Readable.from([file])).then(({ contents }) => contents)

test('verifying an uncompressed backup fails if it is truncated anywhere or a byte of a picture has changed', async () => {
  const whole = await backupOf('a', 'b')
  assert.equal(await verify(whole), '2 pictures')
  assert.equal(await verify(await backupOf()), '0 pictures')
  for (let length = 256; length < whole.length; length += 256) {
    await assert.rejects(verify(whole.subarray(0, length)), /damaged or cut off/, `${length} bytes`)
  }
  await assert.rejects(verify(Buffer.alloc(whole.length)), /damaged/)
  whole.write('B', whole.indexOf('bytes of b'))
  await assert.rejects(verify(whole), /The backup is damaged at b\./)
})

test('an uncompressed backup is not restored into a non-empty data directory, unless the files there are left from an interrupted restore', async (t) => {
  const folder = temporaryFolder('restore-')
  t.after(() => removeFolder(folder))
  const [own, coordinator] = await freePorts(2)
  const config = readParticipantConfig({
    NODE_NAME: 'n1',
    PEERS: `n1=127.0.0.1:${own}`,
    COORDINATORS: `c=127.0.0.1:${coordinator}`,
    DATA_DIR: folder,
  })
  const backup = await backupOf('a', 'b')
  const restore = () => restoreBackup(config, Readable.from([backup]), () => undefined)
  await restore()
  await assert.rejects(restore(), /is not empty/)
  await mkdir(join(folder, 'unfinished'))
  await rename(join(folder, 'identity.json'), join(folder, 'unfinished/identity.json'))
  await restore()
  assert.equal((await readdir(join(folder, 'pictures'))).length, 2)
  assert((await readdir(folder)).includes('identity.json'))
})
