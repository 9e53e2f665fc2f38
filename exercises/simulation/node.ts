import type { Handlers } from '../solution/solution.ts'
import { Random } from './random.ts'

/** Sums and differences of multiples of this are exact, so no timer seems to fire a rounding error too early. */
const RESOLUTION_MS = 1 / 1024
/** The limit of setTimeout. It keeps the clock exact for a node that doubles its timeout for ever. */
const MAX_DELAY_MS = 2 ** 31

/** One simulated machine. Its clock and its disk survive a crash. */
export class Node {
  readonly id: string
  /** When each timer is due, by this node's clock. */
  readonly timers = new Map<string, number>()
  random: Pick<Random, 'next'>
  clock = 0
  /** As JSON. */
  disk = 'null'
  /** Whether a message has ever arrived, also before a crash. */
  hasReceived = false
  /** Null while the file is run from the top. */
  handlers: Handlers | null = null
  /** `paused`: its clock stands still. `deaf`: it can only send. Only a node that is `up` receives messages. */
  condition: 'up' | 'paused' | 'deaf' | 'cut off' = 'up'

  constructor(id: string, seed: number) {
    this.id = id
    this.random = new Random(seed)
  }

  setTimer(name: string, ms: number): void {
    const delay = Math.min(Math.max(1, ms), MAX_DELAY_MS)
    const due = this.clock + Math.ceil(delay / RESOLUTION_MS) * RESOLUTION_MS
    if (ms < Number.POSITIVE_INFINITY) this.timers.set(name, due)
    else this.timers.delete(name)
  }

  /** Infinite if no timer is set. */
  nextDue(): number {
    let first = Number.POSITIVE_INFINITY
    for (const due of this.timers.values()) if (due < first) first = due
    return first
  }

  /** Advances the clock to the next timer, removes that timer and returns its name. */
  takeTimer(): string | null {
    const due = this.nextDue()
    for (const name of this.timers.keys()) {
      if (this.timers.get(name) !== due) continue
      this.clock = Math.max(this.clock, due)
      this.timers.delete(name)
      return name
    }
    return null
  }
}
