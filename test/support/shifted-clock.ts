import { readFileSync } from 'node:fs'

// `--import` loads this into a process before its own code. It moves the clock that the process sees, without changing
// the clock of the machine. Only Date shows that clock: timers and performance.now() use the monotonic clock.

const RealDate = Date
let offsetMs = Number(process.env['CLOCK_OFFSET_MS'] ?? 0)

class ShiftedDate extends RealDate {
  constructor(...given: readonly unknown[]) {
    if (given.length === 0) super(ShiftedDate.now())
    else super(...(given as [number]))
  }

  static override now(): number {
    return RealDate.now() + offsetMs
  }
}

globalThis.Date = ShiftedDate as DateConstructor

/** Reads from the file how many milliseconds to add, and prints it. */
process.on('SIGUSR2', () => {
  offsetMs = Number(readFileSync(process.env['CLOCK_OFFSET_FILE'] ?? '', 'utf8'))
  console.log(`clock shifted by ${offsetMs} ms`)
})
