import { once } from 'node:events'
import type { FileHandle } from 'node:fs/promises'
import { pack } from 'tar-stream'
import { FILE_NAMES, type Kind, TAR_BLOCK_BYTES } from './backup-file.ts'

export interface GzippedPart {
  readonly kind: Kind
  readonly bytes: AsyncIterable<Buffer>
}

/**
 * Writes the backup of one half, or of both in the order of `KINDS`, into an empty file, and resolves with its size. A
 * tar header holds the size of its part, so it is written after the part, into a gap. That needs no second copy.
 */
export async function writeBackup(
  file: FileHandle,
  parts: readonly GzippedPart[],
): Promise<number> {
  const [only] = parts
  if (only !== undefined && parts.length === 1) return writeAt(file, 0, only.bytes)
  let position = 0
  for (const { kind, bytes } of parts) {
    const begin = position + TAR_BLOCK_BYTES
    const size = (await writeAt(file, begin, bytes)) - begin
    await writeAt(file, position, [await tarHeader(FILE_NAMES[kind], size)])
    position = begin + Math.ceil(size / TAR_BLOCK_BYTES) * TAR_BLOCK_BYTES
  }
  return writeAt(file, position, [Buffer.alloc(2 * TAR_BLOCK_BYTES)])
}

/** Resolves with the position after the bytes. */
async function writeAt(
  file: FileHandle,
  begin: number,
  chunks: AsyncIterable<Buffer> | readonly Buffer[],
): Promise<number> {
  let position = begin
  for await (const chunk of chunks) {
    for (let done = 0; done < chunk.length; ) {
      done += (await file.write(chunk, done, chunk.length - done, position + done)).bytesWritten
    }
    position += chunk.length
  }
  return position
}

async function tarHeader(name: string, size: number): Promise<Buffer> {
  const tar = pack()
  tar.entry({ name, size, mode: 0o600 }).on('error', () => undefined) // its content never comes
  const [header] = (await once(tar, 'data')) as [Buffer]
  tar.on('error', () => undefined).destroy()
  return header
}
