import { createHash } from 'node:crypto'
import { buffer } from 'node:stream/consumers'
import { pipeline } from 'node:stream/promises'
import { extract, type Headers } from 'tar-stream'
import * as z from 'zod'
import { messageOf } from '../../common/errors.ts'
import { escapeControls } from '../../common/escape-controls.ts'
import { Refusal } from '../../common/operator/maintenance.ts'
import type { CoordinatorRecord } from '../protocol/coordinator-io.ts'
import {
  type AboutPicture,
  aboutPicture,
  MAX_REQUESTS_BYTES,
  REQUESTS,
  requestsName,
} from '../shell/backup-entry.ts'
import { pictureName } from '../shell/picture-name.ts'
import { parseStored } from '../shell/stored-names.ts'
import { count } from './words.ts'

const BLOCK_BYTES = 512
/** A tar file ends with two empty blocks. */
const END_BYTES = 2 * BLOCK_BYTES
/** More than a coordinator remembers. */
const MAX_REQUESTS = 100_000

const records = z.array(
  z.looseObject({
    type: z.literal('commit'),
    transactionId: z.string(),
    filename: z.string(),
    participants: z.array(z.string()),
    likes: z.int(),
    requestKey: z.object({ key: z.string(), fingerprint: z.string() }),
  }),
)

export interface BackupContent {
  /** The same for the same backup, wherever it is read. */
  readonly id: string
  readonly pictures: number
  readonly requests: readonly CoordinatorRecord[]
}

/** Takes a picture, and reads its bytes to the end. They end with an error if their checksum is wrong. */
export type PictureConsumer = (
  name: string,
  about: AboutPicture,
  bytes: AsyncIterable<Buffer>,
) => Promise<void>

/** Reads an unpacked backup, one picture at a time. Rejects with `Refusal` if it is damaged or cut off. */
export async function readBackup(
  backup: AsyncIterable<Buffer>,
  consume: PictureConsumer,
): Promise<BackupContent> {
  const tar = extract()
  const id = createHash('sha256')
  const requests: CoordinatorRecord[] = []
  let pictures = 0
  let total = 0
  let end = 0
  let tail: Buffer = Buffer.alloc(0)
  async function* counted() {
    for await (const chunk of backup) {
      total += chunk.byteLength
      tail = Buffer.concat([tail, chunk.subarray(-END_BYTES)]).subarray(-END_BYTES)
      yield chunk
    }
  }
  pipeline(counted, tar).catch(() => undefined) // the entries have the same error
  for await (const entry of explained(tar)) {
    const { header, offset } = entry as typeof entry & { readonly offset: number }
    const { name, size = 0 } = header
    if (offset > end + extendedBytes(header)) throw joined()
    end = offset + BLOCK_BYTES + Math.ceil(size / BLOCK_BYTES) * BLOCK_BYTES
    if (name.startsWith(REQUESTS)) {
      if (size > MAX_REQUESTS_BYTES || requests.length > MAX_REQUESTS) throw damagedAt(name)
      requests.push(...requestsIn(name, await buffer(explained<Buffer>(entry))))
      continue
    }
    const about = aboutPicture(header)
    await consume(pictureName(name), about, checked(name, about.sha256, explained<Buffer>(entry)))
    id.update(JSON.stringify([name, about]))
    pictures += 1
  }
  // Without gzip around it, nothing else shows that a tar file was cut off between two entries.
  const hasEnd = total >= end + END_BYTES && tail.every((byte) => byte === 0)
  if (!hasEnd) throw new Refusal('The backup is damaged or cut off (its end is missing).')
  if (total > end + END_BYTES) throw joined()
  return { id: id.digest('base64url').slice(0, 12), pictures, requests }
}

/**
 * The room for the extended header of an entry, too much by at most one block. The reader of tar files skips empty
 * blocks, so only a gap before an entry shows that a file had ended there.
 */
function extendedBytes({ pax }: Headers & { readonly pax?: object | null }): number {
  const bytes = Buffer.byteLength(
    Object.entries(pax ?? {})
      .map(([key, value]) => `1000 ${key}=${value}\n`)
      .join(''),
  )
  return BLOCK_BYTES + Math.ceil(bytes / BLOCK_BYTES) * BLOCK_BYTES
}

function joined(): Refusal {
  return new Refusal(
    'The backup is damaged: more follows its end, as when two were joined with ">>".',
  )
}

/** "51 pictures and 3 remembered requests". */
export function describeBackup({ pictures, requests: { length } }: BackupContent): string {
  return (
    count(pictures, 'picture') + (length === 0 ? '' : ` and ${count(length, 'remembered request')}`)
  )
}

function requestsIn(name: string, bytes: Buffer): readonly CoordinatorRecord[] {
  if (requestsName(bytes) !== name) throw damagedAt(name)
  const parsed = records.safeParse(parseStored(bytes.toString('utf8')))
  if (!parsed.success) throw damagedAt(name)
  return parsed.data as unknown as readonly CoordinatorRecord[]
}

async function* checked(
  name: string,
  sha256: string,
  bytes: AsyncIterable<Buffer>,
): AsyncGenerator<Buffer> {
  const hash = createHash('sha256')
  for await (const chunk of bytes) {
    hash.update(chunk)
    yield chunk
  }
  if (hash.digest('hex') !== sha256) throw damagedAt(name)
}

async function* explained<T>(source: AsyncIterable<T>): AsyncGenerator<T> {
  try {
    yield* source
  } catch (error) {
    throw error instanceof Refusal
      ? error
      : new Refusal(`The backup is damaged or cut off (${messageOf(error)}).`)
  }
}

function damagedAt(name: string): Refusal {
  return new Refusal(`The backup is damaged at ${escapeControls(name)}.`)
}
