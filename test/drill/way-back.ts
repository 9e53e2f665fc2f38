import { spawnSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'

const page = readFileSync(join(import.meta.dirname, '../../../docs/DISKS.md'), 'utf8')
const [, LINES = ''] = /### The way back[^#]*?```\r?\n(.*?)```/s.exec(page) ?? []

/** Pastes "The way back" of the manual, for this folder, into a shell that goes on after a failure. Returns its exit code. */
export function pasteWayBack(cwd: string, folder: string): number | null {
  return spawnSync('sh', ['-c', LINES.replaceAll('before-repair-1', folder)], { cwd }).status
}
