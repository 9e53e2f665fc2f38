import { createHash } from 'node:crypto'
import { readdirSync, readFileSync, statSync } from 'node:fs'
import { join } from 'node:path'

/** The name of all that is below a folder, with the checksum of each file. */
export function filesBelow(folder: string): Record<string, string> {
  const checksumOf = (path: string): string =>
    statSync(path).isFile()
      ? createHash('sha256').update(readFileSync(path)).digest('hex')
      : 'folder'
  const names = readdirSync(folder, { recursive: true }).map(String)
  return Object.fromEntries(names.map((name) => [name, checksumOf(join(folder, name))]))
}
