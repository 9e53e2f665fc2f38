import assert from 'node:assert/strict'
import { randomBytes } from 'node:crypto'
import { open, readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { Readable } from 'node:stream'
import { buffer } from 'node:stream/consumers'
import { test } from 'node:test'
import { gzipSync } from 'node:zlib'
import { type Headers, pack } from 'tar-stream'
import { temporaryFolder } from '../../test/support/leftovers.ts'
import { KINDS, type Kind, openBackup, unpackedBackup } from './backup-file.ts'
import { writeBackup } from './backup-writer.ts'

async function tarOf(header: Headers & { readonly pax?: object }): Promise<Buffer> {
  const tar = pack()
  tar.entry(header, randomBytes(300_000))
  tar.finalize()
  return buffer(tar)
}

const plain = {
  // A picture may have the name of a part.
  pictures: await tarOf({ name: 'pictures.tar.gz', pax: { comment: '{}' } }),
  music: Buffer.concat([Buffer.from([0, 0, 0, 2, 0x10, 7]), randomBytes(200_000)]),
}
const path = join(temporaryFolder('backup-file-'), 'both')
const written = await open(path, 'w')
await writeBackup(
  written,
  KINDS.map((kind) => ({ kind, bytes: Readable.from(chunks(gzipSync(plain[kind]))) })),
)
await written.close()
const both = await readFile(path)

function* chunks(bytes: Buffer) {
  for (let at = 0; at < bytes.length; at += 700) yield bytes.subarray(at, at + 700)
}
const read = async (file: Buffer, kind: Kind) =>
  buffer(await unpackedBackup(Readable.from(chunks(file)), kind))

test('a picture or music backup can be read from its own file or from a combined backup of both, gzipped or not', async () => {
  for (const kind of ['pictures', 'music'] as const) {
    const packed = gzipSync(plain[kind])
    for (const file of [plain[kind], packed, gzipSync(packed), both, gzipSync(both)]) {
      assert.ok(plain[kind].equals(await read(file, kind)))
    }
  }
})

test('a backup file is readable even if it begins with the banner lines that "npm run" prints to standard output', async () => {
  const banner = (words: string) => `\n> votelab@1.0.0 backup\n> node cli/program.mjs ${words}\n\n`
  const long = banner(`backup - --data /${'föl der/'.repeat(200)}`)
  for (const before of [banner('backup -'), long, long + long, long.replaceAll('\n', '\r\n')]) {
    for (const kind of KINDS) {
      for (const file of [plain[kind], gzipSync(plain[kind]), both]) {
        assert.ok(plain[kind].equals(await read(Buffer.concat([Buffer.from(before), file]), kind)))
      }
    }
    await assert.rejects(read(Buffer.from(before), 'music'), /is empty/)
  }
})

test('a backup file is recognized as the picture store’s or the music queue’s even if it holds no pictures or songs', async () => {
  const kindsOf = async (bytes: number) =>
    (await openBackup(Readable.from([Buffer.alloc(bytes)]))).kinds
  assert.deepEqual(await kindsOf(1024), ['pictures'])
  assert.deepEqual(await kindsOf(4), ['music'])
})

test('reading a picture backup as a music backup, or the reverse, or a file that is no backup, fails with an error that says so', async () => {
  await assert.rejects(read(gzipSync(plain.pictures), 'music'), /of the pictures, not of the music/)
  await assert.rejects(read(plain.music, 'pictures'), /of the music, not of the pictures/)
  await assert.rejects(read(Buffer.alloc(0), 'music'), /is empty/)
  for (const file of [Buffer.from('{"error":"x"}'), gzipSync('a'), await tarOf({ name: 'a' })]) {
    await assert.rejects(read(file, 'pictures'), /is no backup/)
  }
})

test('a truncated backup is never accepted as complete', async () => {
  const betweenParts = 512 + Math.ceil(gzipSync(plain.pictures).length / 512) * 512
  for (const length of [600, 100_000, betweenParts, betweenParts + 512, both.length - 5000]) {
    for (const kind of ['pictures', 'music'] as const) {
      await assert.rejects(read(both.subarray(0, length), kind), /damaged or cut off/)
    }
  }
  await assert.rejects(read(gzipSync(plain.music).subarray(0, -3), 'music'), /damaged or cut off/)
})
