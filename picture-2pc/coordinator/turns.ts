import type { Clock } from '../../common/clock.ts'
import { CodedError } from '../../common/errors.ts'
import type { Outcome } from '../protocol/coordinator-io.ts'

/** Of all pictures together. */
export const MAX_WAITING = 2048
export const MAX_WAIT_MS = 30_000

interface Line {
  running: number
  /** Each function begins one transaction. The oldest comes first. */
  readonly waiting: (() => void)[]
}

/**
 * A participant votes no if the picture is locked, so of many concurrent transactions on one picture most would abort.
 * Here they take turns. Safety does not depend on that. So whenever waiting could take long, all begin at once: when a
 * turn has missed a vote or an acknowledgement, and when one has waited for `MAX_WAIT_MS`.
 */
export class Turns {
  readonly #clock: Pick<Clock, 'after'>
  readonly #lines = new Map<string, Line>()
  #waiting = 0

  constructor(clock: Pick<Clock, 'after'>) {
    this.#clock = clock
  }

  /** Calls `transact` when it is its turn, which lasts until that settles. Rejects with OVERLOADED if too many wait. */
  async take(filename: string, transact: () => Promise<Outcome>): Promise<Outcome> {
    const line = this.#lines.get(filename) ?? { running: 0, waiting: [] }
    this.#lines.set(filename, line)
    if (line.running === 0) line.running = 1
    else if (this.#waiting >= MAX_WAITING) throw new CodedError('OVERLOADED')
    else await this.#wait(line)
    let outcome: Outcome | null = null
    try {
      outcome = await transact()
      return outcome
    } finally {
      line.running -= 1
      if (outcome === null || !haveAllAnswered(outcome)) beginAll(line)
      else if (line.running === 0) line.waiting.shift()?.()
      if (line.running === 0) this.#lines.delete(filename)
    }
  }

  #wait(line: Line): Promise<void> {
    return new Promise((resolve) => {
      const cancel = this.#clock.after(MAX_WAIT_MS, () => beginAll(line))
      this.#waiting += 1
      line.waiting.push(() => {
        cancel()
        this.#waiting -= 1
        line.running += 1
        resolve()
      })
    })
  }
}

function beginAll({ waiting }: Line): void {
  for (const begin of waiting.splice(0)) begin()
}

function haveAllAnswered({ votes, details }: Outcome): boolean {
  return !details.includes('FAILED') && votes.every(([, { vote }]) => vote !== 'none')
}
