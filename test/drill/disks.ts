import { cp, readdir, readFile, rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'

export function emptyDisk(disk: string): Promise<void> {
  return rm(disk, { recursive: true, force: true, maxRetries: 3 })
}

export async function replaceDisk(disk: string, by: string): Promise<void> {
  await emptyDisk(disk)
  await copyDisk(by, disk)
}

export function copyDisk(from: string, to: string): Promise<void> {
  // A temporary file may be gone before it is copied.
  const filter = (path: string) => !path.endsWith('.tmp')
  return cp(from, to, { recursive: true, dereference: true, filter })
}

/** Changes a byte near the beginning of every log. A change in the last record could be a torn write. */
export async function damageLogs(disk: string): Promise<void> {
  const names = await readdir(disk, { recursive: true }).catch(() => [])
  for (const name of names) if (name.endsWith('.log')) await changeByte(join(disk, name))
}

export async function changeByte(path: string, position = 100): Promise<void> {
  const bytes = await readFile(path)
  if (bytes.length > position) bytes.writeUInt8((bytes.readUInt8(position) + 1) % 256, position)
  await writeFile(path, bytes, { flag: 'r+' })
}
