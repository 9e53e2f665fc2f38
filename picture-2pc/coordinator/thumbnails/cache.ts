import type { CodedError } from '../../../common/errors.ts'

/** A thumbnail, or why a picture has none. `original`: it has none, and is shown itself. */
export type Result = Uint8Array | 'original' | CodedError

/** A smaller preview or a still, from a decoder that has ended early. Another attempt may give the real preview. */
export class Fallback extends Uint8Array {}

/** An estimate of what an entry takes besides its thumbnail. */
export const ENTRY_BYTES = 1024

/** Results by the hash of their picture. The least recently used ones are evicted first, and failures and fallbacks expire. */
export class ThumbnailCache {
  /** The least recently used first. */
  readonly #entries = new Map<string, { readonly result: Result; readonly expiresAt: number }>()
  readonly #maxBytes: number
  readonly #failureMs: number
  #bytes = 0

  constructor(maxBytes: number, failureMs: number) {
    this.#maxBytes = maxBytes
    this.#failureMs = failureMs
  }

  get(hash: string, now: number): Result | undefined {
    const entry = this.#entries.get(hash)
    if (entry === undefined || entry.expiresAt <= now) return undefined
    this.#entries.delete(hash)
    this.#entries.set(hash, entry)
    return entry.result
  }

  set(hash: string, result: Result, now: number): void {
    this.#delete(hash)
    const isFinal = result instanceof Uint8Array && !(result instanceof Fallback)
    this.#entries.set(hash, { result, expiresAt: isFinal ? Infinity : now + this.#failureMs })
    this.#bytes += bytesOf(result)
    for (const oldest of this.#entries.keys()) {
      if (this.#bytes <= this.#maxBytes) break
      this.#delete(oldest)
    }
  }

  #delete(hash: string): void {
    const entry = this.#entries.get(hash)
    if (entry !== undefined) this.#bytes -= bytesOf(entry.result)
    this.#entries.delete(hash)
  }
}

function bytesOf(result: Result): number {
  return ENTRY_BYTES + (result instanceof Uint8Array ? result.byteLength : 0)
}
