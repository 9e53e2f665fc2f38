import { createHash } from 'node:crypto'
import type { Headers } from 'tar-stream'
import * as z from 'zod'
import type { CoordinatorRecord } from '../protocol/coordinator-io.ts'
import type { Picture } from '../protocol/pictures.ts'
import { stringifyStored } from './stored-names.ts'

/**
 * A file in a backup. A backup is a compressed tar file with a file for each picture. The likes and the other facts about a
 * picture are in the comment of its entry, which other programs ignore.
 */
export interface BackupEntry extends Headers {
  readonly pax: Readonly<Record<string, string>>
}

/** A field that a picture gains must be optional here, because older backups lack it. */
const about = z.object({
  likes: z.int().min(0),
  uploadTime: z.int().min(0),
  sha256: z.string().regex(/^[0-9a-f]{64}$/),
} satisfies Record<Exclude<keyof Picture, 'size' | 'blob'>, z.ZodType>)

export type AboutPicture = z.infer<typeof about>

export function backupEntry(name: string, size: number, picture: AboutPicture): BackupEntry {
  const mtime = new Date(picture.uploadTime)
  return { name, size, mtime, pax: { comment: JSON.stringify(picture) } }
}

/** Throws if the entry is no picture of a backup. */
export function aboutPicture({ name, ...entry }: Headers): AboutPicture {
  try {
    return about.parse(JSON.parse((entry as BackupEntry).pax['comment'] ?? ''))
  } catch {
    throw new Error(`This is no backup of pictures: the likes and hash of ${name} are missing.`)
  }
}

/** The folder with the commit records of remembered requests. No picture has a slash in its name. */
export const REQUESTS = 'remembered-requests/'
const REQUESTS_PER_ENTRY = 500
/** More than that many of the longest records take. */
export const MAX_REQUESTS_BYTES = 8 * 1024 * 1024

/** The files with these records. Each is named after its SHA-256. */
export function* requestEntries(
  records: readonly CoordinatorRecord[],
): Generator<{ readonly entry: BackupEntry; readonly bytes: Buffer }> {
  for (let at = 0; at < records.length; at += REQUESTS_PER_ENTRY) {
    const bytes = Buffer.from(stringifyStored(records.slice(at, at + REQUESTS_PER_ENTRY)))
    // A backup is recognized by the extended header of its first file, which may be this one.
    yield { entry: { name: requestsName(bytes), pax: { comment: '{}' } }, bytes }
  }
}

export function requestsName(bytes: Uint8Array): string {
  return `${REQUESTS}${createHash('sha256').update(bytes).digest('hex')}.json`
}
