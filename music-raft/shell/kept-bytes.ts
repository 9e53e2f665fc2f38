const BLOCK_BYTES = 16 * 1024
/** Node.js allocates larger buffers one by one. */
const MAX_COPIED_BYTES = 4096

let block = Buffer.alloc(0)
let used = 0

/**
 * The same bytes, for an entry that stays in the log until the next snapshot. A small Buffer is a view of a pool slab or
 * of a chunk from a socket, and keeps all of that alive: 8 KiB or more for each write of a quiet cluster. So it is copied
 * into a block that holds only entries.
 */
export function keptBytes(bytes: Uint8Array): Uint8Array {
  if (bytes.length === 0 || bytes.length > MAX_COPIED_BYTES) return bytes
  if (used + bytes.length > block.length) {
    block = Buffer.allocUnsafeSlow(BLOCK_BYTES)
    used = 0
  }
  block.set(bytes, used)
  used += bytes.length
  return block.subarray(used - bytes.length, used)
}
