import { spawn } from 'node:child_process'
import { join } from 'node:path'
import type { Writable } from 'node:stream'

const MAIN = join(import.meta.dirname, 'printer-main.js')
/** At the end, the terminal has this long to take the last lines. */
const FLUSH_TIMEOUT_MS = 2000

/** Standard output, as a stream whose writes never block. */
export interface Printer {
  readonly stream: Writable
  close(): Promise<void>
}

/**
 * Node.js writes synchronously to a terminal, and on Windows also to a pipe. A terminal that holds its output, as during
 * a selection on Windows, would freeze the gateway. So another process writes there: Windows has no non-blocking write
 * to a console, and a blocked thread would keep this process from exiting. `gone`: the output has failed.
 */
export function openPrinter(stdout: NodeJS.WriteStream, gone: (error: unknown) => void): Printer {
  stdout.on('error', gone)
  if (!stdout.isTTY && process.platform !== 'win32')
    return { stream: stdout, close: async () => undefined }
  const child = spawn(process.execPath, [MAIN], { stdio: ['pipe', 'inherit', 'ignore'] })
  const ended = new Promise((resolve) => child.on('exit', resolve).on('error', resolve)).then(gone)
  return {
    stream: child.stdin.on('error', gone),
    close: async () => {
      child.stdin.end()
      const late = setTimeout(() => child.kill('SIGKILL'), FLUSH_TIMEOUT_MS)
      await ended
      clearTimeout(late)
    },
  }
}
