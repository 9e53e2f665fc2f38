import { randomBytes } from 'node:crypto'
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { crc32c } from '@node-rs/crc32'
import * as z from 'zod'
import { readIfExists, replaceFile } from './durable-file.ts'
import type { FileSystem } from './file-system.ts'
import { CorruptLog, newerBuildError } from './storage-errors.ts'

/**
 * The file `identity.json` says whose data a directory holds. A node writes it before all other files, and reads it
 * before all others. It is replaced atomically, by a rename. So a node knows its disk before it relies on it:
 *
 * | the file | the disk |
 * |---|---|
 * | is missing | is new |
 * | has `hasBegun: false` | is not bootstrapped: its first start did not finish. No peer knows it, so nothing else there counts |
 * | has a higher `format` | was written by a newer build |
 * | names another node or cluster | is not the right one |
 * | has another `disk` than the one that its peers saw last | was replaced meanwhile |
 *
 * A stale copy (a rolled-back disk) has the same `disk`. The peers detect it, because they remember its last log
 * position.
 */
export const IDENTITY_FILE = 'identity.json'

/** The format of everything in a data directory. 1 is that of commit 520a455, 2 that of d9225b2. */
export const FORMAT_VERSION = 2

/**
 * What both halves write there. Each adds its own fields, with the name of the node. The defaults are for files of
 * commit d9225b2, which has none of these fields and ignores them.
 */
const common = {
  format: z.int().positive().default(FORMAT_VERSION),
  /** The cluster id; '' while the node does not know it. */
  cluster: z.string().default(''),
  /** The random disk id. A copy has the same. An empty disk gets a new one. */
  disk: z.string().default(''),
  /** Bootstrapped: whether other nodes may rely on the state of this one. */
  hasBegun: z.boolean().default(true),
  /** The checksum of all other fields. Files of commit d9225b2 have none. */
  checksum: z.number().optional(),
}

export type Identity<Own extends z.ZodRawShape = Record<never, never>> = Omit<
  z.output<z.ZodObject<typeof common & Own>>,
  'checksum'
>

/** The identity of a new disk. Its id is short, because many records and messages hold it. */
export function newIdentity(): Identity {
  const disk = randomBytes(9).toString('base64url')
  return { format: FORMAT_VERSION, cluster: '', disk, hasBegun: false }
}

/**
 * Null: the disk is new. `own` describes the fields of one half. Rejects with ConfigError if a newer build wrote the
 * file, or with CorruptLog or StorageFailure.
 */
export async function readIdentity<Own extends z.ZodRawShape>(
  directory: string,
  own: Own,
  fileSystem?: FileSystem,
): Promise<Identity<Own> | null> {
  const path = join(directory, IDENTITY_FILE)
  const bytes = await readIfExists(path, fileSystem)
  if (bytes === null) return null
  const value = parsed(path, bytes)
  // First the format, because a newer build may have changed all the rest.
  const { format = FORMAT_VERSION } = value
  if (typeof format === 'number' && format > FORMAT_VERSION) {
    throw newerBuildError(`${path} (format ${format}, and this build knows ${FORMAT_VERSION})`)
  }
  const { checksum, ...fields } = value
  if (checksum !== undefined && checksum !== checksumOf(fields)) {
    throw new CorruptLog(path, null, 'its checksum does not match')
  }
  const result = z.object({ ...common, ...own }).safeParse(fields)
  if (!result.success) throw new CorruptLog(path, null, 'it does not say whose data this is')
  return result.data as Identity<Own>
}

/** The disk id alone, without the fsync and the retries of `readIdentity`. Null: the file is missing, unreadable or damaged. */
export async function readDiskId(directory: string): Promise<string | null> {
  const path = join(directory, IDENTITY_FILE)
  try {
    const { checksum, ...fields } = parsed(path, await readFile(path))
    const isSound = checksum === undefined ? !('disk' in fields) : checksum === checksumOf(fields)
    return isSound ? common.disk.parse(fields['disk']) : null
  } catch {
    return null
  }
}

/** Rejects with DiskFull (nothing changed) or StorageFailure. */
export async function writeIdentity<I extends Identity>(
  directory: string,
  identity: I,
  fileSystem?: FileSystem,
): Promise<void> {
  const checksum = checksumOf(identity)
  const text = JSON.stringify({ ...identity, checksum }, null, 2)
  await replaceFile(join(directory, IDENTITY_FILE), Buffer.from(text), fileSystem)
}

function parsed(path: string, bytes: Uint8Array): Record<string, unknown> {
  try {
    return z.record(z.string(), z.unknown()).parse(JSON.parse(Buffer.from(bytes).toString()))
  } catch {
    throw new CorruptLog(path, null, 'it does not say whose data this is')
  }
}

function checksumOf(fields: object): number {
  return crc32c(JSON.stringify(fields))
}
