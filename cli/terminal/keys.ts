import { spawnSync } from 'node:child_process'

const CTRL_C = '\x03'
/** Input without such a pause belongs together: it is pasted, or the escape sequence of a key such as Page Up. */
const PAUSE_MS = 25

/**
 * Calls `press` for every character that is typed alone, and `interrupt` for Ctrl-C, which sends no signal while
 * keys are read one by one. Returns a function that ends this. Returns null without a terminal, and also in the
 * background, where the system would suspend a process that reads from the terminal.
 */
export function readKeys(
  { stdin, pid }: NodeJS.Process,
  press: (key: string) => void,
  interrupt: () => void,
): (() => void) | null {
  if (!stdin.isTTY || !isForeground(pid)) return null
  stdin.setRawMode(true)
  stdin.setEncoding('utf8')
  stdin.on('data', keyListener(press, interrupt))
  stdin.on('error', interrupt) // the terminal is gone
  return () => {
    stdin.setRawMode(false)
    stdin.pause()
  }
}

/** Takes the input of a terminal, however it is split into chunks. */
export function keyListener(
  press: (key: string) => void,
  interrupt: () => void,
): (chunk: string) => void {
  let pause: NodeJS.Timeout | undefined
  return (chunk) => {
    const isAlone = pause === undefined && chunk.length === 1
    clearTimeout(pause)
    pause = setTimeout(() => {
      pause = undefined
      if (isAlone && chunk !== CTRL_C) press(chunk)
    }, PAUSE_MS)
    if (chunk.includes(CTRL_C)) interrupt()
  }
}

/**
 * `ps` marks processes in the foreground of the terminal with a plus. On Windows every process is in the foreground.
 */
function isForeground(pid: number): boolean {
  if (process.platform === 'win32') return true
  return String(spawnSync('ps', ['-o', 'stat=', '-p', String(pid)]).stdout).includes('+')
}
