import { pipeline, Readable } from 'node:stream'
import { createGunzip } from 'node:zlib'
import { extract } from 'tar-stream'
import { errnoOf } from '../disk/storage-errors.ts'
import { messageOf } from '../errors.ts'
import { Refusal } from './maintenance.ts'

/**
 * The files of backups. That of the pictures is a tar file, and that of the music a snapshot of the queue; both are
 * gzipped. A backup of both is a plain tar file of these two, so `tar xf` gives the files that `GET /backup` sends.
 */

export const KINDS = ['pictures', 'music'] as const
export type Kind = (typeof KINDS)[number]

export const FILE_NAMES: Readonly<Record<Kind, string>> = {
  pictures: 'pictures.tar.gz',
  music: 'music.gz',
}

type Bytes = AsyncIterable<Buffer>

export interface BackupPart {
  readonly kind: Kind
  /** Unpacked. It must be read to its end before the next part, or not at all. */
  readonly content: Readable
}

export interface Backup {
  readonly kinds: readonly Kind[]
  /** Rejects if the file ends before all of its parts. */
  readonly parts: AsyncIterable<BackupPart> | readonly BackupPart[]
}

export const TAR_BLOCK_BYTES = 512
/** The first part of a snapshot holds a hash and a counter. */
const MAX_SNAPSHOT_HEADER_BYTES = 16
/** An empty line, lines that begin with "> ", and an empty line. A script that calls another one has two of them. */
const NPM_BANNER = /^(\r?\n(> [^\n]*\n)+\r?\n)+/
const MAX_BANNER_BYTES = 8192

/** Recognizes a backup of any release by its first bytes, gzipped or not. Rejects with `Refusal` if it is none. */
export async function openBackup(file: Bytes): Promise<Backup> {
  const { head, bytes } = await unpacked(file)
  if (head.length === 0) throw new Refusal('The file is empty, so it is no backup.')
  if (isTar(head) && head.toString('latin1').startsWith(`${FILE_NAMES.pictures}\0`)) {
    return { kinds: KINDS, parts: partsOf(bytes) }
  }
  const kind = kindOf(head)
  if (kind === null) throw new Refusal('The file is no backup of the pictures or of the music.')
  return { kinds: [kind], parts: [{ kind, content: streamOf(bytes) }] }
}

/** The unpacked backup of one half, from a file of that half or of both. Rejects with `Refusal` if the file lacks it. */
export async function unpackedBackup(file: Bytes, kind: Kind): Promise<Readable> {
  const { kinds, parts } = await openBackup(file)
  if (!kinds.includes(kind)) throw wrongHalf(kinds, kind)
  return streamOf(
    (async function* () {
      for await (const part of parts) if (part.kind === kind) yield* part.content
    })(),
  )
}

export function wrongHalf(found: readonly Kind[], wanted: Kind): Refusal {
  return new Refusal(
    `The file is a backup of the ${found.join(' and the ')}, not of the ${wanted}.`,
  )
}

function kindOf(head: Buffer): Kind | null {
  // Every picture has an extended header (type x) with its likes. A tar file without pictures is two empty blocks.
  const isEmptyTar = head.length === 2 * TAR_BLOCK_BYTES && head.every((byte) => byte === 0)
  if (isEmptyTar || (isTar(head) && head.toString('latin1', 156, 157) === 'x')) return 'pictures'
  if (head.length < 4) return null
  const length = head.readUInt32BE(0)
  if (length === 0) return head.length === 4 ? 'music' : null
  const isHashOrCounter = head[4] === 0x0d || head[4] === 0x10
  return length <= MAX_SNAPSHOT_HEADER_BYTES && isHashOrCounter ? 'music' : null
}

function isTar(head: Buffer): boolean {
  return head.toString('latin1', 257, 262) === 'ustar'
}

async function* partsOf(bytes: Bytes): AsyncGenerator<BackupPart> {
  const tar = extract()
  pipeline(streamOf(bytes), tar, () => undefined) // the entries have the same error
  const missing = [...KINDS]
  for await (const entry of explained(tar)) {
    const kind = missing.shift()
    if (kind === undefined || entry.header.name !== FILE_NAMES[kind]) {
      throw damaged('it holds a file that belongs to no backup')
    }
    const chunks = explained<Buffer>(entry)
    // A reader that stops early must not destroy the entry, because that would destroy the whole tar stream.
    const shared = { [Symbol.asyncIterator]: () => ({ next: () => chunks.next() }) }
    yield {
      kind,
      content: streamOf(
        (async function* () {
          yield* (await unpacked(shared)).bytes
        })(),
      ),
    }
    while (!(await chunks.next()).done);
  }
  if (missing.length > 0) throw damaged(`it ends before the ${missing[0]}`)
}

/** `npm run backup -- - > FILE` puts the lines of npm before the backup. No backup begins with a line break. */
async function withoutBanner(file: Bytes): Promise<Bytes> {
  const first = await peek(file, 1)
  if (!/[\r\n]/.test(first.head.toString('latin1'))) return first.bytes
  const { head, bytes } = await peek(first.bytes, MAX_BANNER_BYTES)
  let toSkip = NPM_BANNER.exec(head.toString('latin1'))?.[0].length ?? 0
  return (async function* () {
    for await (const chunk of bytes) {
      yield chunk.subarray(toSkip)
      toSkip = 0 // the first chunk holds all of the head
    }
  })()
}

/** Removes gzip, if it is there, and a banner before each layer. A pipe and a download may each have added one. */
async function unpacked(file: Bytes): Promise<{ readonly head: Buffer; readonly bytes: Bytes }> {
  let found = await peek(await withoutBanner(file))
  for (let layer = 0; layer < 3 && found.head[0] === 0x1f && found.head[1] === 0x8b; layer++) {
    const gunzip = pipeline(streamOf(found.bytes), createGunzip(), () => undefined)
    found = await peek(await withoutBanner(explained<Buffer>(gunzip)))
  }
  return found
}

/** The first bytes, and all bytes from the beginning. */
async function peek(
  source: Bytes,
  length = 2 * TAR_BLOCK_BYTES,
): Promise<{ readonly head: Buffer; readonly bytes: Bytes }> {
  const iterator = source[Symbol.asyncIterator]()
  let read: Buffer = Buffer.alloc(0)
  while (read.length < length) {
    const next = await iterator.next()
    if (next.done) break
    read = Buffer.concat([read, next.value])
  }
  async function* bytes() {
    yield read
    yield* { [Symbol.asyncIterator]: () => iterator }
  }
  return { head: read.subarray(0, length), bytes: bytes() }
}

/** Turns what zlib and tar say about a bad file into a sentence. Errors of the system stay as they are. */
async function* explained<T>(source: AsyncIterable<T>): AsyncGenerator<T> {
  try {
    yield* source
  } catch (error) {
    const isOfFormat =
      errnoOf(error).startsWith('Z_') ||
      /tar header|end of data|was destroyed/i.test(messageOf(error))
    throw isOfFormat && !(error instanceof Refusal) ? damaged(messageOf(error)) : error
  }
}

function damaged(reason: string): Error {
  return new Refusal(`The backup is damaged or cut off (${reason}).`)
}

function streamOf(bytes: Bytes): Readable {
  return Readable.from(bytes, { objectMode: false })
}
