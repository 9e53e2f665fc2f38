import { randomUUID } from 'node:crypto'
import { createReadStream } from 'node:fs'
import { rm } from 'node:fs/promises'
import { resolve } from 'node:path'
import { pipeline, Readable } from 'node:stream'
import { createGunzip, createGzip } from 'node:zlib'
import { renameDurably, writeNewFile } from '../../../common/disk/durable-file.ts'

// A backup is a snapshot, packed with gzip, whose checksum finds a file that is damaged or cut off.

export type WriteBackup = typeof writeBackup

/** The file is replaced only when the new one is complete and on disk. */
export async function writeBackup(
  file: string,
  snapshot: AsyncIterable<Uint8Array>,
): Promise<void> {
  const path = resolve(file)
  const temporary = `${path}.${randomUUID()}.tmp`
  const chunks = pipeline(Readable.from(snapshot), createGzip(), ignore)
  try {
    await writeNewFile(temporary, { chunks, headerBytes: 0, header: () => Buffer.of() })
    await renameDurably(temporary, path)
  } finally {
    await rm(temporary, { force: true })
  }
}

export function readBackup(file: string): AsyncIterable<Uint8Array> {
  return pipeline(createReadStream(file), createGunzip(), ignore)
}

/** The reader of the last stream gets the error. */
function ignore(): void {}
