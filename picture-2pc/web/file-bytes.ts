// A chosen file is read only when its turn comes. By then it may have been moved, changed or deleted.
import { sha256 } from '@noble/hashes/sha2.js'
import { bytesToHex } from '@noble/hashes/utils.js'

/** The page gets time to draw between two pieces. */
const PIECE_BYTES = 1024 * 1024

export async function canBeRead(file: Blob): Promise<boolean> {
  // A browser may give 0 as the size of a file that is gone, and a slice of that is read without an error.
  const beginning = file.size === 0 ? file : file.slice(0, 1)
  return beginning.arrayBuffer().then(
    () => true,
    () => false,
  )
}

/**
 * The ETag that a picture with these bytes has, and their hash in hexadecimal. Null if the file cannot be read.
 * A page over plain HTTP, as in a room, has no `crypto.subtle`.
 */
export async function tagsOf(file: Blob): Promise<{ etag: string; hex: string } | null> {
  if (!(await canBeRead(file))) return null
  const hash = sha256.create()
  try {
    for (let at = 0; at < file.size; at += PIECE_BYTES) {
      hash.update(new Uint8Array(await file.slice(at, at + PIECE_BYTES).arrayBuffer()))
    }
    const digest = hash.digest()
    const base64 = btoa(String.fromCharCode(...digest))
    const base64url = base64.replaceAll('+', '-').replaceAll('/', '_').replaceAll('=', '')
    return { etag: `"${base64url}"`, hex: bytesToHex(digest) }
  } catch {
    return null
  }
}
