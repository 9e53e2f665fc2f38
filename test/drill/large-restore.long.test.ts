import assert from 'node:assert/strict'
import { createHash, randomBytes } from 'node:crypto'
import { createReadStream, createWriteStream, readFileSync } from 'node:fs'
import { open } from 'node:fs/promises'
import { join } from 'node:path'
import { Readable } from 'node:stream'
import { pipeline } from 'node:stream/promises'
import { test } from 'node:test'
import { pack } from 'tar-stream'
import { KINDS } from '../../common/operator/backup-file.ts'
import { writeBackup } from '../../common/operator/backup-writer.ts'
import { listedTrack } from '../../music-raft/queue/test/tracks.ts'
import { encodeSnapshot } from '../../music-raft/server/wire/queue-snapshot.ts'
import { backupEntry } from '../../picture-2pc/shell/backup-entry.ts'
import { needsLinux } from '../support/needs.ts'
import { needsThorough } from '../support/thorough.ts'
import { Installation } from './installation.ts'

const PICTURES = 10_000
const PICTURE_BYTES = 32_000
const SONGS = 100_000

async function writePictures(path: string): Promise<void> {
  const tar = pack()
  const written = pipeline(tar, createWriteStream(path))
  const bytes = randomBytes(PICTURE_BYTES)
  const about = {
    likes: 0,
    uploadTime: 1,
    sha256: createHash('sha256').update(bytes).digest('hex'),
  }
  for (let each = 0; each < PICTURES; each++) {
    const header = backupEntry(`${each}.png`, bytes.length, about)
    await new Promise((resolve) => tar.entry(header, bytes, resolve))
  }
  tar.finalize()
  await written
}

async function writeMusic(path: string): Promise<void> {
  const queue = Array.from({ length: SONGS }, (_, index) => {
    return {
      ...listedTrack({
        id: `${index}`,
        title: 'T'.repeat(200),
        artist: 'A',
        duration: 9,
        votes: 0,
      }),
      order: index + 1,
    }
  })
  const snapshot = { hash: 1, lastOrder: SONGS, queue, history: [], sessions: [] }
  await pipeline(Readable.from(encodeSnapshot(snapshot)), createWriteStream(path))
}

test('a restore of 10,000 pictures and 100,000 songs uses less memory than the size of the backup', {
  skip: needsLinux || needsThorough,
}, async (context) => {
  await using at = await Installation.create()
  await writePictures(join(at.folder, 'pictures'))
  await writeMusic(join(at.folder, 'music'))
  const both = await open(join(at.folder, 'both'), 'w')
  await writeBackup(
    both,
    KINDS.map((kind) => ({ kind, bytes: createReadStream(join(at.folder, kind)) })),
  )
  await both.close()
  // Dead buffers stay until the young generation is full, and Node 24 lets that grow to several times the size of Node 20's.
  // So its size is fixed here. Otherwise the peak says when V8 collected, and not what the restore holds.
  const env = { NODE_OPTIONS: '--max-semi-space-size=8' }
  const { child, done } = at.spawn(['restore', 'both'], env)
  let peak = 0
  const watch = setInterval(() => {
    const status = readFileSync(`/proc/${child.pid}/status`, 'latin1')
    peak = Math.max(peak, Number(/^VmHWM:\s+(\d+)/m.exec(status)?.[1] ?? 0) * 1024)
  }, 50)
  child.once('exit', () => clearInterval(watch))
  const { code, text } = await done
  assert.equal(code, 0, text)
  assert.match(text, /restored 10,?000 pictures.*restored 100,?000 /s)
  context.diagnostic(`peak memory: ${Math.round(peak / 1e6)} MB`)
  assert.ok(peak > 0 && peak < 0.75 * PICTURES * PICTURE_BYTES, `${peak} bytes`)
})
