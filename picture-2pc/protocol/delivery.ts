import type { NodeName } from './messages.ts'

/** Milliseconds. */
export interface DeliveryTiming {
  /** How long an acknowledgement may take before the decision is resent. */
  readonly ackTimeout: number
  /**
   * How long a working participant may take for a round trip with a forced write: the vote timeout. An Ack takes the
   * same work as a vote. With less time, a participant could vote for every commit and acknowledge none.
   * A recording may lack it.
   */
  readonly maxRoundTrip?: number
  /** The initial backoff; it doubles up to `most`, the maximum. */
  readonly first: number
  readonly most: number
}

/** The deadline of one call that sends a decision. Until then its Ack counts, also if the decision was resent. */
export function attemptTimeout({ ackTimeout, maxRoundTrip = 0 }: DeliveryTiming): number {
  return Math.max(ackTimeout, maxRoundTrip)
}

/** How long a client waits for the first acknowledgement of a commit. That includes the write of the commit record. */
export function firstAckTimeout({ ackTimeout, maxRoundTrip = 0 }: DeliveryTiming): number {
  return Math.max(10 * ackTimeout, 2 * maxRoundTrip)
}

interface Attempt {
  failures: number
  /** When to send the decision, if the participant has not acknowledged it before. */
  nextAt: number
}

/** Which participants have not acknowledged a decision yet, and when to send it to each of them again. */
export class Delivery {
  readonly #timing: DeliveryTiming
  readonly #open = new Map<NodeName, Attempt>()

  constructor(participants: readonly NodeName[], now: number, timing: DeliveryTiming) {
    this.#timing = timing
    for (const node of participants) this.#open.set(node, { failures: 0, nextAt: now })
  }

  get complete(): boolean {
    return this.#open.size === 0
  }

  /** Whether this participant has acknowledged. */
  has(node: NodeName): boolean {
    return !this.#open.has(node)
  }

  /** Returns false if it had acknowledged before. */
  acknowledge(node: NodeName): boolean {
    return this.#open.delete(node)
  }

  /** The call failed: it is retried with exponential backoff. */
  fail(node: NodeName, now: number): boolean {
    const attempt = this.#open.get(node)
    if (attempt === undefined) return false
    attempt.nextAt = now + Math.min(this.#timing.first * 2 ** attempt.failures, this.#timing.most)
    attempt.failures += 1
    return true
  }

  /** The highest number of failed attempts with one participant. */
  get failures(): number {
    return Math.max(0, ...[...this.#open.values()].map(({ failures }) => failures))
  }

  /** The participant can be reached again, so the decision is sent to it at once. */
  retryNow(node: NodeName, now: number): void {
    const attempt = this.#open.get(node)
    if (attempt !== undefined) attempt.nextAt = now
  }

  /** The participants to send the decision to now. The caller must send it to all of them. */
  due(now: number): readonly NodeName[] {
    const nodes: NodeName[] = []
    for (const [node, attempt] of this.#open) {
      if (attempt.nextAt > now) continue
      // Normally `acknowledge` or `fail` is called before this time.
      attempt.nextAt = now + this.#timing.ackTimeout * 1.5
      nodes.push(node)
    }
    return nodes
  }
}
