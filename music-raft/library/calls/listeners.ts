import type { Clock } from '../../../common/clock.ts'
import { finalError } from '../error.ts'
import { textOf } from '../machine/command.ts'

/** The user's listeners. Notifications are coalesced into one call in the next turn of the event loop. */
export class Listeners {
  readonly #name: string
  readonly #clock: Clock
  readonly #onError: (message: string) => void
  readonly #listeners = new Set<{ readonly call: () => unknown }>()
  #isScheduled = false

  constructor(name: string, clock: Clock, onError: (message: string) => void) {
    this.#name = name
    this.#clock = clock
    this.#onError = onError
  }

  /** `call` stands for `listener`. Returns a function that ends the calls. Throws RaftError. */
  add(listener: unknown, call: () => unknown): () => void {
    if (typeof listener !== 'function') throw finalError(`${this.#name} takes a function.`)
    const entry = { call }
    this.#listeners.add(entry)
    return () => void this.#listeners.delete(entry)
  }

  readonly notify = (): void => {
    if (this.#isScheduled || this.#listeners.size === 0) return
    this.#isScheduled = true
    this.#clock.soon(() => {
      this.#isScheduled = false
      // A listener may add and remove others.
      for (const entry of [...this.#listeners])
        if (this.#listeners.has(entry)) void this.#call(entry.call)
    })
  }

  async #call(call: () => unknown): Promise<void> {
    try {
      await call()
    } catch (error) {
      this.#onError(`A listener of ${this.#name} threw: ${textOf(error)}`)
    }
  }
}
