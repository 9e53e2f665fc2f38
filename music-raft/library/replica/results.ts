import { LOST, type Result, type Witness } from '../machine/command.ts'
import { JsonCheck } from '../machine/json-check.ts'
import type { Warnings } from '../machine/warnings.ts'

// A small write can have a large result. Every node computes it, but only the node of the caller needs it.

/**
 * Every node keeps this much of the results of a session's last batch, for a retry. In UTF-16 code units: even with three
 * bytes for each, the response is far smaller than a message may be.
 */
export const MAX_KEPT_LENGTH = 256 * 1024
/** The node of the callers holds this much of one batch in the heap, and the rest outside of it, up to the second limit. */
const MAX_HEAP_LENGTH = 8 * 1024 * 1024
export const MAX_OWN_LENGTH = 1024 * 1024 * 1024
const MAX_STACK_LENGTH = 8192

/** The results of a batch as a session keeps them. */
export class KeptResults {
  readonly list: Result[] = []
  #length = 0

  add(result: Result): void {
    const fits = this.#length + result.length <= MAX_KEPT_LENGTH
    if (fits) this.#length += result.length
    this.list.push(fits ? result : LOST)
  }
}

/** What is known of the writes of a batch, by their positions. */
export interface Results {
  readonly results: (Result | Buffer)[]
  readonly stacks?: ReadonlyMap<number, string>
}

/** Watches this node apply the batches of its own session, and has the whole results of the one that callers wait for. */
export class OwnResults implements Witness {
  readonly client: string
  readonly #warnings: Warnings
  #awaited = 0
  /** null: the awaited batch has not been applied here. */
  #collected: { results: (Result | Buffer)[]; stacks: Map<number, string> } | null = null
  #isCollecting = false
  #length = 0

  constructor(client: string, warnings: Warnings) {
    this.client = client
    this.#warnings = warnings
  }

  get collected(): Results | null {
    return this.#collected
  }

  /** Discards the results of the previous batch. 0: no batch is awaited. */
  await(request: number): void {
    this.#awaited = request
    this.#collected = null
    this.#length = 0
  }

  /** The writes of this request are applied next. */
  begin(request: number): void {
    this.#isCollecting = request === this.#awaited
    if (this.#isCollecting) this.#collected = { results: [], stacks: new Map() }
  }

  add(result: Result): void {
    if (!this.#isCollecting) return
    const length = this.#length + result.length
    if (length > MAX_OWN_LENGTH) this.#collected?.results.push(LOST)
    else {
      this.#length = length
      this.#collected?.results.push(length > MAX_HEAP_LENGTH ? Buffer.from(result) : result)
    }
  }

  returned(name: string, value: unknown): void {
    if (typeof value === 'string' || typeof value === 'boolean' || Number.isFinite(value)) return
    const subject = `The result of "${name}"`
    try {
      const loss = this.#warnings.has(subject) ? null : new JsonCheck('result').check(value).loss
      if (loss !== null) this.#warnings.once(subject, `loses data: ${loss}.`, 'warn', true)
    } catch {
      // This check runs only on the caller's node, so it must not change the result.
    }
  }

  threw(error: unknown): void {
    if (!this.#isCollecting || this.#collected === null) return
    const { results, stacks } = this.#collected
    try {
      const { stack } = error as Error
      if (typeof stack === 'string') stacks.set(results.length, stack.slice(0, MAX_STACK_LENGTH))
    } catch {
      // Anything can be thrown.
    }
  }
}
