import type { Random } from '../../../lab/world/random.ts'
import type { Firewall } from './links.ts'
import type { NodeProcess } from './node-process.ts'
import type { HalfFailure } from './plan.ts'
import type { World } from './world.ts'

const BITS_PER_SECOND = [64_000, 128_000, 128_000, 2_000_000] as const

/** Gives nodes half failures, which last until the world is healed. */
export class LastingFaults {
  /** The rate of a slow link. */
  readonly bitsPerSecond: number
  /** The nodes whose disk or process does not work as it should. */
  readonly ill = new Set<NodeProcess>()
  readonly #world: World
  readonly #random: Random

  constructor(world: World, random: Random) {
    this.#world = world
    this.#random = random
    this.bitsPerSecond = random.pick(BITS_PER_SECOND)
  }

  inject(fault: HalfFailure, victim: NodeProcess): void {
    const { links, nodes } = this.#world
    const others = nodes.filter((node) => node !== victim)
    const one = this.anyOther(victim)
    const firewall = this.#random.pick<Firewall>(['all', 'all', 'new'])
    const slow = { bytesPerSecond: this.bitsPerSecond / 8, delayMs: 0 }
    const latencyMs = this.#random.pick([200, 700, 1_400, 2_500, 4_000, 8_000])
    const late = { bytesPerSecond: Number.POSITIVE_INFINITY, delayMs: latencyMs / 2 }
    const actions: Record<HalfFailure, () => unknown> = {
      hungDisk: () => this.ill.add(victim) && victim.hangDisk(),
      crawlingDisk: () => this.ill.add(victim) && victim.crawl(latencyMs),
      frozen: () => this.ill.add(victim) && victim.pause(),
      noWayIn: () => others.map((other) => this.#block(other, victim, firewall)),
      noWayOut: () => others.map((other) => this.#block(victim, other, firewall)),
      oneWayLink: () => this.#block(one, victim, firewall),
      cutLink: () => [this.#block(one, victim, 'all'), this.#block(victim, one, 'all')],
      slowLinks: () => others.map(({ id }) => links.slow(victim.id, id, slow)),
      slowLink: () => links.slow(victim.id, one.id, slow),
      lateLinks: () => others.map(({ id }) => links.slow(victim.id, id, late)),
    }
    actions[fault]()
    this.#world.count(fault)
    const drawn = `with n${one.id}, ${firewall}, ${this.bitsPerSecond} bit/s, ${latencyMs} ms`
    this.#world.trace(() => `lasting: ${fault} n${victim.id} (${drawn})`)
  }

  #block(opener: NodeProcess, other: NodeProcess, firewall: Firewall): void {
    opener.running?.network.transport?.firewalled(other.id, firewall)
    this.#world.links.block(opener.id, other.id, firewall)
  }

  anyOther(than: NodeProcess): NodeProcess {
    return this.#random.any(this.#world.nodes.filter((node) => node !== than)) ?? than
  }
}
