import type { Scheduler } from '../../../lab/world/scheduler.ts'
import type { NodeId } from '../../raft/messages.ts'
import type { ConnectionKind } from '../../shell/peers/peer.ts'

/** A connection carries the requests of the node that has opened it, and the responses to them. */
export interface Connection {
  readonly opener: NodeId
  readonly other: NodeId
  /** HTTP/2 lets other messages pass a snapshot, so it counts as a connection of its own. */
  readonly kind: ConnectionKind | 'snapshot'
}

/** `new`: connections that are open go on. */
export type Firewall = 'new' | 'all'

export interface Speed {
  readonly bytesPerSecond: number
  /** What every message takes besides. */
  readonly delayMs: number
}

/** The lasting faults of the connections between nodes. Without one, it passes everything on at once. */
export class Links {
  readonly #scheduler: Pick<Scheduler, 'now' | 'after'>
  readonly #open = new Set<string>()
  readonly #firewalls = new Map<string, Firewall>()
  readonly #speeds = new Map<string, Speed>()
  readonly #busyUntil = new Map<string, number>()

  constructor(scheduler: Pick<Scheduler, 'now' | 'after'>) {
    this.#scheduler = scheduler
  }

  /** Drops the packets of the connections that `opener` opens to `other`. */
  block(opener: NodeId, other: NodeId, firewall: Firewall): void {
    if (this.#firewalls.get(`${opener}>${other}`) === 'all') return
    this.#firewalls.set(`${opener}>${other}`, firewall)
  }

  /** Each connection between the two gets this speed, in each direction. */
  slow(one: NodeId, other: NodeId, speed: Speed): void {
    for (const way of [`${one}>${other}`, `${other}>${one}`]) this.#speeds.set(way, speed)
  }

  heal(): void {
    this.#firewalls.clear()
    this.#speeds.clear()
    this.#busyUntil.clear()
  }

  /** Whether both can open connections to each other, and those are fast. */
  isSound(one: NodeId, other: NodeId): boolean {
    return !this.isBlocked(one, other) && !this.#speeds.has(`${one}>${other}`)
  }

  isBlocked(one: NodeId, other: NodeId): boolean {
    return this.#firewalls.has(`${one}>${other}`) || this.#firewalls.has(`${other}>${one}`)
  }

  /** Opens the connection, unless a firewall is in its way. */
  connect({ opener, other, kind }: Connection): boolean {
    const key = `${opener}>${other} ${kind === 'snapshot' ? 'entries' : kind}`
    const firewall = this.#firewalls.get(`${opener}>${other}`)
    if (firewall === undefined) this.#open.add(key)
    return firewall !== 'all' && this.#open.has(key)
  }

  /** Whether something that `from` has sent on this connection is still waiting for the link. */
  isBusy(connection: Connection, from: NodeId): boolean {
    return (this.#busyUntil.get(queueOf(connection, from)) ?? 0) > this.#scheduler.now
  }

  /** Calls `send` when the bytes of `from`, and all before them, have passed the link. False: they never will. */
  pass(connection: Connection, from: NodeId, bytes: number, send: () => void): boolean {
    if (!this.connect(connection)) return false
    const speed = this.#speeds.get(`${connection.opener}>${connection.other}`)
    if (speed === undefined) {
      send()
      return true
    }
    const { now } = this.#scheduler
    const queue = queueOf(connection, from)
    const until =
      Math.max(now, this.#busyUntil.get(queue) ?? 0) + (1000 * bytes) / speed.bytesPerSecond
    this.#busyUntil.set(queue, until)
    this.#scheduler.after(until - now + speed.delayMs, send)
    return true
  }
}

function queueOf({ opener, other, kind }: Connection, from: NodeId): string {
  return `${opener}>${other} ${kind} ${from}`
}
