import assert from 'node:assert/strict'
import { createHash } from 'node:crypto'
import { mkdtemp, readdir, readFile, rm, truncate, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, test } from 'node:test'
import { setTimeout as sleep } from 'node:timers/promises'
import type { Picture } from '../../protocol/pictures.ts'
import { BlobStore } from './blob-store.ts'
import { readPicture } from './reading.ts'

let folder: string
let store: BlobStore
beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'blobs-'))
  store = await BlobStore.open(folder)
})
afterEach(() => rm(folder, { recursive: true, force: true }))

async function* chunks(...parts: readonly (string | Uint8Array)[]) {
  for (const part of parts) yield Buffer.from(part)
}

const files = () => readdir(join(folder, 'pictures'))

test('the bytes of a picture are stored in a file with a random name', async () => {
  const staged = await store.receive(chunks('ab', '', 'cd'), 4)
  assert.deepEqual(
    [staged.size, staged.sha256],
    [4, createHash('sha256').update('abcd').digest('hex')],
  )
  assert.match(staged.blob, /^[0-9a-f]{64}$/)
  assert.notEqual(staged.blob, staged.sha256)
  assert.equal(await readFile(join(folder, 'pictures', staged.blob), 'utf8'), 'abcd')
  const again = await store.receive(chunks('abcd'), 4)
  assert.notEqual(again.blob, staged.blob, 'a file is never written twice')
})

test('BlobStore: at most two fsyncs run at a time, and stalled uploads do not block other uploads', async () => {
  const syncs = { now: 0, most: 0 }
  const slow = await BlobStore.open(folder, {
    async watch(kind, work) {
      if (kind !== 'sync') return work
      syncs.most = Math.max(syncs.most, ++syncs.now)
      await Promise.all([work, sleep(20)])
      syncs.now -= 1
      return work
    },
  })
  const pausing = [1, 2, 3].map(() => slow.receive(pausedUntilOthersEnd(), 2 ** 21))
  const others = Promise.all(Array.from({ length: 12 }, () => slow.receive(chunks('a'), 1)))
  async function* pausedUntilOthersEnd() {
    yield* chunks(new Uint8Array(2 ** 20), 'a')
    await others
  }
  await Promise.all(pausing)
  assert.equal(syncs.most, 2)
})

test('BlobStore: an oversized, empty or interrupted upload leaves no file', async () => {
  await assert.rejects(store.receive(chunks('abc', 'de'), 4), { code: 'PICTURE_TOO_LARGE' })
  await assert.rejects(store.receive(chunks(), 4), { code: 'EMPTY_PICTURE' })
  await assert.rejects(store.receive(chunks('', ''), 4), { code: 'EMPTY_PICTURE' })
  const broken = async function* () {
    yield Buffer.from('ab')
    throw new Error('gone')
  }
  await assert.rejects(store.receive(broken(), 4), /gone/)
  assert.deepEqual(await files(), [])
})

test('BlobStore: garbage collection deletes files that no picture refers to, and reports referenced files that are missing', async () => {
  const kept = await store.receive(chunks('kept'), 9)
  await store.receive(chunks('stray'), 9)
  await writeFile(join(folder, 'pictures', 'half'), 'x')
  const swept = await store.sweep([kept.blob, 'lost'])
  assert.deepEqual(swept, { removed: 2, missing: new Set(['lost']) })
  assert.deepEqual(await files(), [kept.blob])
})

test('BlobStore: removing a file is idempotent, and a reader that has it open can still read it', async () => {
  const { blob } = await store.receive(chunks('abcd'), 4)
  const file = await store.read(blob)
  await store.remove(blob)
  await store.remove(blob)
  assert.equal(await file?.readFile('utf8'), 'abcd')
  await file?.close()
  assert.equal(await store.read(blob), null)
})

async function stored(bytes: Buffer): Promise<Picture> {
  return { ...(await store.receive(chunks(bytes), bytes.length)), likes: 0, uploadTime: 0 }
}

async function read(...found: (Picture | undefined)[]): Promise<Buffer> {
  const parts: Buffer[] = []
  const find = async () => (found.length > 1 ? found.shift() : found[0])
  for await (const { data } of readPicture(store, 'a.png', find)) {
    assert.ok(data.length <= 256 * 1024)
    parts.push(Buffer.from(data))
  }
  return Buffer.concat(parts)
}

test('BlobStore: a picture is read back in chunks, whatever its size', async () => {
  for (const size of [1, 256 * 1024, 256 * 1024 + 1, 600_000]) {
    const bytes = Buffer.alloc(size, size % 255)
    assert.ok((await read(await stored(bytes))).equals(bytes), `${size} bytes`)
  }
})

test('BlobStore: a read that races with a replacement or deletion of the picture does not report it as damaged', async () => {
  const [before, after] = [await stored(Buffer.from('before')), await stored(Buffer.from('after'))]
  await store.remove(before.blob)
  assert.equal((await read(before, after)).toString(), 'after')
  assert.equal((await read(before, undefined)).length, 0)
  await assert.rejects(read(before), { code: 'DAMAGED_PICTURE', detail: 'a.png' })
})

test('BlobStore: no bytes are returned of a picture whose file is corrupt, truncated or missing', async () => {
  const bytes = Buffer.alloc(600_000, 1)
  const damages = [
    (path: string) => writeFile(path, Buffer.concat([bytes.subarray(1), Buffer.from([2])])),
    (path: string) => writeFile(path, Buffer.concat([Buffer.from([2]), bytes.subarray(1)])),
    (path: string) => truncate(path, 599_999),
    (path: string) => truncate(path, 0),
    (path: string) => rm(path),
  ]
  for (const damage of damages) {
    const picture = await stored(bytes)
    await damage(join(folder, 'pictures', picture.blob))
    let given = 0
    const reading = async () => {
      const find = async () => picture
      for await (const { data } of readPicture(store, 'a.png', find)) given += data.length
    }
    await assert.rejects(reading(), { code: 'DAMAGED_PICTURE', detail: 'a.png' })
    assert.equal(given, 0)
  }
})

test('BlobStore: removed() waits until all of 1,100 concurrent file removals have finished', async () => {
  const names = Array.from({ length: 1100 }, (_, at) => `file${at}`)
  for (const name of names) await writeFile(join(folder, 'pictures', name), '')
  const removals = names.map((name) => store.remove(name))
  await store.removed()
  assert.deepEqual(await files(), [])
  await Promise.all(removals)
})
