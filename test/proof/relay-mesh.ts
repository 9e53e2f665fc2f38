import assert from 'node:assert/strict'
import { freePorts } from '../support/ports.ts'
import { type Direction, Relay } from './relay.ts'

/** A process that others connect to. */
export interface Listener {
  readonly name: string
  readonly port: number
}

interface Way {
  readonly relay: Relay
  readonly direction: Direction
}

/**
 * Has a relay for each direction between two processes. So a test can cut, slow and break every connection, in one direction or in
 * both. `from` must use `address(from, to)` as the address of `to`.
 */
export class RelayMesh implements AsyncDisposable {
  readonly #relays: ReadonlyMap<string, Relay>

  private constructor(relays: ReadonlyMap<string, Relay>) {
    this.#relays = relays
  }

  static async between(names: readonly string[], listeners: readonly Listener[]) {
    const pairs = names.flatMap((from) =>
      listeners.filter(({ name }) => name !== from).map((to) => ({ from, to })),
    )
    const ports = await freePorts(pairs.length)
    const relays = new Map<string, Relay>()
    for (const [index, { from, to }] of pairs.entries()) {
      relays.set(key(from, to.name), await Relay.start(ports[index] ?? 0, to.port))
    }
    return new RelayMesh(relays)
  }

  address(from: string, to: string): string {
    return `127.0.0.1:${this.relay(from, to).port}`
  }

  /** It carries the connections that `from` opens to `to`. */
  relay(from: string, to: string): Relay {
    const relay = this.#relays.get(key(from, to))
    if (relay === undefined) throw new Error(`no relay from ${from} to ${to}`)
    return relay
  }

  /** The number of connections that `from` has opened to `to`. */
  carried(from: string, to: string): number {
    return this.#relays.get(key(from, to))?.carried ?? 0
  }

  /** Nothing that `from` sends reaches `to` any more, on any connection. */
  cut(from: string, to: string): void {
    for (const { relay, direction } of this.#ways(from, to)) relay.cut(direction)
  }

  /** Everything that `from` sends to `to` takes so many milliseconds longer. */
  slow(from: string, to: string, delayMs: number): void {
    for (const { relay, direction } of this.#ways(from, to)) relay.slow(direction, delayMs)
  }

  /** Closes the connections between the two. Both notice it. */
  reset(one: string, other: string): void {
    for (const { relay } of this.#ways(one, other)) relay.reset()
  }

  /** Repairs the connections between the two, or all connections. */
  heal(one?: string, other?: string): void {
    if (one === undefined || other === undefined) {
      for (const relay of this.#relays.values()) relay.heal()
    } else {
      for (const { relay } of this.#ways(one, other)) relay.heal()
    }
  }

  /** Fails if there were faults, and none has held anything up. Some links are idle, so not each of them must. */
  assertTookEffect(): void {
    const effects = [...this.#relays.values()].flatMap((relay) => relay.effects)
    assert(
      effects.length === 0 || effects.includes(true),
      'no traffic has met the fault of a relay',
    )
  }

  async close(): Promise<void> {
    await Promise.all([...this.#relays.values()].map((relay) => relay.close()))
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.close()
  }

  #ways(from: string, to: string): readonly Way[] {
    const there = this.#relays.get(key(from, to))
    const back = this.#relays.get(key(to, from))
    if (there === undefined && back === undefined) throw new Error(`no relay: ${from}, ${to}`)
    return [
      ...(there === undefined ? [] : [{ relay: there, direction: 'there' } as const]),
      ...(back === undefined ? [] : [{ relay: back, direction: 'back' } as const]),
    ]
  }
}

function key(from: string, to: string): string {
  return `${from} ${to}`
}
