import type { ChildProcess } from 'node:child_process'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { basename, join } from 'node:path'
import { logProcess } from './evidence.ts'

const processes = new Set<ChildProcess>()
const folders = new Set<string>()
let watched = false

/**
 * The process is killed when this one ends, however that happens: by itself, by an error, by Ctrl-C. If the test fails, its
 * output is kept under this name, with these settings.
 */
export function watchProcess<T extends ChildProcess>(
  child: T,
  name = basename(child.spawnfile),
  settings: object = {},
): T {
  watch()
  logProcess(child, name, settings)
  processes.add(child)
  child.once('exit', () => processes.delete(child))
  return child
}

/** A new folder below the system's temporary one. It is removed when this process ends, at the latest. */
export function temporaryFolder(prefix: string): string {
  watch()
  const folder = mkdtempSync(join(tmpdir(), prefix))
  folders.add(folder)
  return folder
}

/** Removes such a folder earlier. */
export function removeFolder(folder: string): void {
  rmSync(folder, { recursive: true, force: true, maxRetries: 10, retryDelay: 100 })
  folders.delete(folder)
}

function watch(): void {
  if (watched) return
  watched = true
  process.once('exit', clear)
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) {
    // A process that a signal ends emits no `exit` event. One with its own signal handler exits by itself.
    if (process.listenerCount(signal) === 0) process.on(signal, () => process.exit(130))
  }
}

function clear(): void {
  for (const child of processes) child.kill('SIGKILL')
  for (const folder of folders) {
    try {
      removeFolder(folder)
    } catch (error) {
      console.error(`${folder} is left behind: ${error}`)
    }
  }
}
