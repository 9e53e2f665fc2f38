import { CodedError } from './errors.ts'

/** How often the oldest waiter may be overtaken. Each waiter becomes the oldest in its turn, so none starves. */
export const MAX_OVERTAKES = 16
/** A holder is stalled after this many checks. They are counted, so that a pause of this process is not held against it. */
const STALL_CHECKS = 8

export interface AdmissionLimits {
  /** The total weight of all permits. A request that is heavier is admitted when it is alone. */
  readonly capacity: number
  /** The same for one connection. Its requests then wait only for each other. */
  readonly connectionCapacity?: number
  readonly maxWaiting?: number
  readonly maxWaitMs?: number
  readonly stall?: StallLimits
}

/** A holder that moves less than `minBytes` within `ms` is evicted, if a waiter needs its permit. */
export interface StallLimits {
  readonly minBytes: number
  readonly ms: number
  /** For progress that shows in bursts: bytes beyond `minBytes` earn time at the same rate, up to this much. */
  readonly maxCreditMs?: number
}

export interface AdmissionRequest {
  /** By default 1. */
  readonly weight?: number
  /** Anything that identifies the connection. */
  readonly connection?: unknown
  /** Without it, the holder is never evicted. */
  readonly transfer?: Transfer
}

export interface Transfer {
  /** How many bytes the client has sent or read. null: the transfer waits for this server now, and not for the client. */
  progress(): number | null
  /** Must end the transfer. Its permit has gone to another one. */
  evict(): void
}

/** A position in the queue, and then a permit. */
export interface Ticket {
  /** Rejects with CodedError OVERLOADED, or with CALLER_GONE if the ticket is released while it waits. */
  readonly admitted: Promise<void>
  readonly state: 'waiting' | 'holding' | 'released'
  /** Gives up the position or the permit. `hasStalled`: the client did not use its permit. Further calls do nothing. */
  release(hasStalled?: boolean): void
}

interface Entry extends Ticket {
  state: Ticket['state']
  readonly weight: number
  readonly connection: unknown
  readonly transfer: Transfer | undefined
  resolve(): void
  reject(error: CodedError): void
  timeout: NodeJS.Timeout | undefined
  overtaken: number
  /** The progress when it was last sufficient, and the checks since then. Below zero, the holder has credit. */
  bytes: number
  slowChecks: number
}

/**
 * A weighted semaphore for transfers that hold memory. Waiters are admitted first in, first out, as soon as a permit is free.
 *
 * A stalled client cannot be recognized before it holds a permit, and behind a thousand of them a new client would wait for
 * minutes. So after a holder has stalled, the next few permits go to the newest waiters (adaptive LIFO). A light request may
 * also pass a heavy one that does not fit yet. MAX_OVERTAKES bounds both.
 */
export class AdmissionQueue {
  readonly #limits: AdmissionLimits
  /** The oldest first. */
  readonly #waiting: Entry[] = []
  readonly #evictable: Entry[] = []
  readonly #heldBy = new Map<unknown, number>()
  #held = 0
  /** This many further permits go to the newest waiter. */
  #lifoPermits = 0
  #checking: NodeJS.Timeout | undefined

  constructor(limits: AdmissionLimits) {
    this.#limits = limits
  }

  /** The total weight of the permits that are held. */
  get held(): number {
    return this.#held
  }

  /** The ticket holds a permit at once if one is free. The caller must release it. */
  enter({ weight = 1, connection, transfer }: AdmissionRequest = {}): Ticket {
    let resolve: Entry['resolve'] = ignore
    let reject: Entry['reject'] = ignore
    const admitted = new Promise<void>((...settle) => {
      ;[resolve, reject] = settle
    })
    admitted.catch(ignore) // it may reject when nothing waits for it any more
    const entry: Entry = {
      admitted,
      state: 'waiting',
      release: (hasStalled = false) => this.#release(entry, hasStalled),
      weight,
      connection,
      transfer,
      resolve,
      reject,
      timeout: undefined,
      overtaken: 0,
      bytes: 0,
      slowChecks: 0,
    }
    this.#waiting.push(entry)
    this.#dispatch()
    if (entry.state !== 'waiting') return entry
    const { maxWaiting = Infinity, maxWaitMs } = this.#limits
    if (this.#waiting.length > maxWaiting) this.#refuse(entry)
    else if (maxWaitMs !== undefined) {
      entry.timeout = setTimeout(() => this.#refuse(entry), maxWaitMs)
    }
    return entry
  }

  #refuse(entry: Entry): void {
    entry.reject(new CodedError('OVERLOADED'))
    this.#release(entry, false)
  }

  #release(entry: Entry, hasStalled: boolean): void {
    const { state } = entry
    if (state === 'released') return
    entry.state = 'released'
    if (state === 'waiting') {
      this.#dequeue(entry)
      entry.reject(new CodedError('CALLER_GONE'))
    } else {
      remove(this.#evictable, entry)
      this.#count(entry.connection, -entry.weight)
      if (hasStalled) this.#lifoPermits = MAX_OVERTAKES
    }
    this.#dispatch()
  }

  #dispatch(): void {
    for (let next = this.#next(); next !== undefined; next = this.#next()) this.#admit(next)
    if (this.#waiting.length === 0) this.#lifoPermits = 0
  }

  /** The waiter that gets a permit now, if there is one. */
  #next(): Entry | undefined {
    if (!fits(this.#held, 1, this.#limits.capacity)) return undefined
    let next: Entry | undefined
    /** Connections whose next permit is reserved for a waiter that does not fit yet. */
    const reserved = new Set<unknown>()
    for (const waiter of this.#waiting) {
      if (reserved.has(waiter.connection)) continue
      const isDue = waiter.overtaken >= MAX_OVERTAKES
      if (!this.#fitsConnection(waiter)) {
        if (isDue) reserved.add(waiter.connection)
        continue
      }
      if (fits(this.#held, waiter.weight, this.#limits.capacity)) next = waiter
      if (isDue || (next !== undefined && this.#lifoPermits === 0)) break
    }
    return next
  }

  #fitsConnection({ connection, weight }: Entry): boolean {
    const { connectionCapacity = Infinity } = this.#limits
    return fits(this.#heldBy.get(connection) ?? 0, weight, connectionCapacity)
  }

  #admit(entry: Entry): void {
    const oldest = this.#waiting.find((waiter) => this.#fitsConnection(waiter))
    const oldestOfConnection = this.#waiting.find(
      ({ connection }) => connection === entry.connection,
    )
    if (oldest !== undefined) oldest.overtaken += 1
    if (oldestOfConnection !== undefined && oldestOfConnection !== oldest) {
      oldestOfConnection.overtaken += 1
    }
    if (this.#lifoPermits > 0) this.#lifoPermits -= 1
    this.#dequeue(entry)
    entry.state = 'holding'
    this.#count(entry.connection, entry.weight)
    entry.resolve()
    const { stall } = this.#limits
    if (stall === undefined || entry.transfer === undefined) return
    entry.bytes = entry.transfer.progress() ?? 0
    this.#evictable.push(entry)
    this.#checking ??= setInterval(() => this.#evictStalled(stall), stall.ms / STALL_CHECKS).unref()
  }

  #dequeue(entry: Entry): void {
    clearTimeout(entry.timeout)
    remove(this.#waiting, entry)
  }

  #count(connection: unknown, weight: number): void {
    this.#held += weight
    const held = (this.#heldBy.get(connection) ?? 0) + weight
    if (held === 0) this.#heldBy.delete(connection)
    else this.#heldBy.set(connection, held)
  }

  /** Evicts as many stalled holders as the waiters need, beginning with the one that has been stalled longest. */
  #evictStalled({ minBytes, ms, maxCreditMs = 0 }: StallLimits): void {
    const maxCredit = (maxCreditMs / ms) * STALL_CHECKS
    for (const holder of this.#evictable) {
      const bytes = holder.transfer?.progress() ?? null
      const moved = bytes === null ? 0 : bytes - holder.bytes
      if (bytes !== null) holder.slowChecks += 1
      if (bytes !== null && moved < minBytes) continue
      const earned = (moved / minBytes) * STALL_CHECKS
      holder.bytes += moved
      holder.slowChecks = Math.max(-maxCredit, Math.min(0, holder.slowChecks - earned))
    }
    const stalled = this.#evictable.filter(({ slowChecks }) => slowChecks >= STALL_CHECKS)
    for (const holder of stalled.sort((a, b) => b.slowChecks - a.slowChecks)) {
      const isNeeded = this.#waiting.some(
        (waiter) => waiter.connection === holder.connection || this.#fitsConnection(waiter),
      )
      if (!isNeeded || holder.state !== 'holding') continue
      this.#release(holder, true)
      holder.transfer?.evict()
    }
    if (this.#evictable.length > 0) return
    clearInterval(this.#checking)
    this.#checking = undefined
  }
}

function fits(held: number, weight: number, capacity: number): boolean {
  return capacity > 0 && (held === 0 || held + weight <= capacity)
}

function remove(entries: Entry[], entry: Entry): void {
  const index = entries.indexOf(entry)
  if (index >= 0) entries.splice(index, 1)
}

function ignore(): void {}
