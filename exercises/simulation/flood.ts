import type { Rule } from './judge.ts'

export const FLOOD: Rule = {
  name: 'Flood',
  kind: 'progress',
  explanation:
    'Messages must neither multiply nor keep growing, as they do if each reply causes new requests, or repeats all that came before.',
}

interface Limit {
  readonly perSecond: number
  /** So much may exceed that rate, as when a follower catches up. */
  readonly burst: number
  readonly text: string
}

export const MESSAGE_LIMIT: Limit = {
  perSecond: 10_000,
  burst: 50_000,
  text: 'The nodes keep sending more than 10000 messages a second.',
}

/** A character of JSON counts as a byte. */
export const BYTE_LIMIT: Limit = {
  perSecond: 2_000_000,
  burst: 50_000_000,
  text: 'The nodes keep sending more than 2 MB a second.',
}

/** Holds what was sent beyond the allowed rate. */
export class LeakyBucket {
  readonly #limit: Limit
  #level = 0

  constructor(limit: Limit) {
    this.#limit = limit
  }

  /** False: it overflows. */
  add(amount: number): boolean {
    this.#level += amount
    return this.#level <= this.#limit.burst
  }

  leak(ms: number): void {
    this.#level = Math.max(0, this.#level - (ms / 1000) * this.#limit.perSecond)
  }
}
