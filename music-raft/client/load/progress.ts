import type { Terminal } from '../terminal.ts'

/** How far a load is. */
export interface Progress {
  readonly rows: number
  readonly refused: number
  /** Bytes of the file that were read. */
  readonly bytes: number
}

const WIDTH = 30

/**
 * One line with a bar, the part of the file that is done, the number of rows, and the rows per second.
 * @param total bytes of the file. 0: not known, so there is no bar.
 */
function progressLine(
  { rows, refused, bytes }: Progress,
  total: number,
  perSecond: number,
): string {
  const share = total === 0 ? 0 : Math.min(1, bytes / total)
  const full = Math.round(share * WIDTH)
  const bar = `[${'#'.repeat(full)}${'-'.repeat(WIDTH - full)}]`
  const percent = String(Math.floor(share * 100)).padStart(3)
  const done = `${rows} rows · ${Math.round(perSecond)}/s`
  const refusals = refused === 0 ? '' : ` · ${refused} refused`
  return (total === 0 ? '' : `${bar} ${percent} % · `) + done + refusals
}

/** On a terminal, redraws one line a few times a second. Elsewhere, prints a line now and then. */
export class ProgressBar {
  readonly #terminal: Terminal
  readonly #total: number
  readonly #began = performance.now()
  readonly #interval: number
  #next = 0

  /** @param total bytes of the file; 0: not known. */
  constructor(terminal: Terminal, total: number) {
    this.#terminal = terminal
    this.#total = total
    this.#interval = terminal.errIsTerminal ? 100 : 5000
    this.#next = this.#began + this.#interval
  }

  show(progress: Progress): void {
    const now = performance.now()
    if (now < this.#next) return
    this.#next = now + this.#interval
    this.#draw(progress, this.#terminal.errIsTerminal ? '' : '\n')
  }

  /** Prints above the bar. */
  say(text: string): void {
    this.#terminal.err(`${this.#clear()}${text}\n`)
    if (this.#terminal.errIsTerminal) this.#next = 0
  }

  end(progress: Progress): void {
    this.#draw(progress, '\n')
  }

  #draw(progress: Progress, end: string): void {
    const seconds = (performance.now() - this.#began) / 1000
    const pace = progress.rows / Math.max(seconds, 0.001)
    this.#terminal.err(`${this.#clear()}${progressLine(progress, this.#total, pace)}${end}`)
  }

  #clear(): string {
    return this.#terminal.errIsTerminal ? '\r\u001b[2K' : ''
  }
}
