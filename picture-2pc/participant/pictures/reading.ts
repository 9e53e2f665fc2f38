import { createHash } from 'node:crypto'
import type { FileHandle } from 'node:fs/promises'
import { CodedError } from '../../../common/errors.ts'
import type { Picture } from '../../protocol/pictures.ts'
import { LARGE_CHUNK_BYTES } from '../../shell/limits.ts'
import type { BlobStore } from './blob-store.ts'

/** This many bytes are read from the disk at a time. Smaller reads take much more CPU time. */
const READ_BYTES = LARGE_CHUNK_BYTES

/** Some bytes of a picture. */
interface Chunk {
  readonly picture: Picture
  /** Valid only until the next chunk is asked for, because all chunks of a picture share one buffer. */
  readonly data: Buffer
}

/**
 * The bytes of a picture, in chunks; none if there is no such picture. `find` says what is stored under its name now. All
 * bytes are checked before the first chunk is returned, so that the caller can still ask another node for them. Throws
 * CodedError DAMAGED_PICTURE if they are not the ones that were uploaded. The check of a large picture takes long, so it
 * stops with CodedError CALLER_GONE as soon as `isCancelled` says that nobody waits for it.
 */
export async function* readPicture(
  blobs: BlobStore,
  filename: string,
  find: () => Promise<Picture | undefined>,
  isCancelled: () => boolean = () => false,
): AsyncGenerator<Chunk> {
  let picture = await find()
  while (picture !== undefined) {
    const file = await blobs.read(picture.blob)
    if (file !== null) {
      try {
        yield* chunksOf(blobs, file, filename, picture, isCancelled)
        blobs.damaged.delete(picture.blob)
      } catch (error) {
        if (error instanceof CodedError && error.code === 'DAMAGED_PICTURE')
          blobs.damaged.add(picture.blob)
        throw error
      }
      return
    }
    const missing = picture.blob
    picture = await find()
    // If it is still the same, its file is lost. Otherwise the picture was replaced or deleted before the file was open.
    if (picture?.blob === missing) throw new CodedError('DAMAGED_PICTURE', filename)
  }
}

/** The file stays readable if it is removed meanwhile. */
async function* chunksOf(
  { disk }: BlobStore,
  file: FileHandle,
  filename: string,
  picture: Picture,
  isCancelled: () => boolean,
): AsyncGenerator<Chunk> {
  const { size, sha256 } = picture
  try {
    const hash = createHash('sha256')
    const shared = Buffer.allocUnsafe(Math.min(READ_BYTES, size))
    const readAt = (at: number) => disk.watch('read', fill(shared.subarray(0, size - at), file, at))
    for (let at = 0; at < size; at += READ_BYTES) {
      if (isCancelled()) throw new CodedError('CALLER_GONE')
      hash.update(await readAt(at))
    }
    if (hash.digest('hex') !== sha256) throw new Error('these are other bytes')
    for (let at = 0; at < size; at += READ_BYTES) {
      const data = size <= READ_BYTES ? shared : await readAt(at)
      yield { picture, data }
    }
  } catch (error) {
    throw error instanceof CodedError ? error : new CodedError('DAMAGED_PICTURE', filename)
  } finally {
    await file.close()
  }
}

/** Fills the buffer with the bytes at this position. Rejects if the file is too short or cannot be read. */
async function fill(buffer: Buffer, file: FileHandle, position: number): Promise<Buffer> {
  for (let done = 0; done < buffer.byteLength; ) {
    const { bytesRead } = await file.read(buffer, done, buffer.byteLength - done, position + done)
    if (bytesRead === 0) throw new Error('the file is too short')
    done += bytesRead
  }
  return buffer
}
