import { lstat, readdir } from 'node:fs/promises'
import { join } from 'node:path'

export function megabytes(bytes: number): string {
  return bytes < 1e6 ? `${Math.ceil(bytes / 1e3)} kB` : `${(bytes / 1e6).toFixed(1)} MB`
}

/** The bytes that the deletion of this file or folder would free. A file with a second name frees none. */
export async function bytesBelow(path: string): Promise<number> {
  const found = await lstat(path).catch(() => null)
  if (found === null) return 0
  if (!found.isDirectory()) return found.nlink === 1 ? found.size : 0
  let bytes = 0
  for (const name of await readdir(path).catch(() => [])) {
    bytes += await bytesBelow(join(path, name))
  }
  return bytes
}
