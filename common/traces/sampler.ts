import { RateLimiter } from '../rate-limiter.ts'

/** Up to this pace everything is kept, and so is a burst of this size. */
export const KEPT_PER_SECOND = 15
export const KEPT_AT_ONCE = 40
/** Beyond that, one in so many is kept. */
const ONE_IN = 1024
/** If the same bytes come again and again, they may all be chosen. */
const MAX_CHOSEN_PER_SECOND = 50
/** So many bytes at each end go into the hash. */
const HASHED = 24

/**
 * Chooses the writes or transactions whose events a node keeps. Under load it chooses by a hash of what every node sees
 * of them, so that all nodes keep the same ones without telling each other.
 */
export class Sampler {
  readonly #chosen = new RateLimiter(MAX_CHOSEN_PER_SECOND, 1000)
  /** A token bucket. One that is not kept empties it too, so it stays empty as long as the load lasts. */
  #tokens = KEPT_AT_ONCE
  #at = 0

  /** `identity`: the data of a write, or the id of a transaction. `now`: in milliseconds. */
  keeps(identity: Uint8Array | string, now: number): boolean {
    const tokens = this.#tokensAt(now)
    this.#tokens = Math.max(0, tokens - 1)
    this.#at = now
    return tokens >= 1 || (hashOf(identity) % ONE_IN === 0 && this.#chosen.allows(now))
  }

  /** Whether everything has been kept for a while. */
  isCalm(now: number): boolean {
    return this.#tokensAt(now) >= KEPT_PER_SECOND
  }

  #tokensAt(now: number): number {
    const gained = (Math.max(0, now - this.#at) * KEPT_PER_SECOND) / 1000
    return Math.min(KEPT_AT_ONCE, this.#tokens + gained)
  }
}

/** FNV-1a, of which the upper bits are the better ones. */
function hashOf(identity: Uint8Array | string): number {
  const { length } = identity
  let hash = 0x811c9dc5
  for (let at = 0; at < length; at += 1) {
    if (at === HASHED) at = Math.max(at, length - HASHED)
    const code = typeof identity === 'string' ? identity.charCodeAt(at) : (identity[at] ?? 0)
    hash = Math.imul(hash ^ code, 0x01000193)
  }
  return hash >>> 16
}
