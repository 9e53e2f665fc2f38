import assert from 'node:assert/strict'
import { setTimeout as sleep } from 'node:timers/promises'
import type { Random } from '../../../lab/world/random.ts'
import type { Child } from '../../support/child.ts'
import type { SmallDisk } from '../../support/disk-mount.ts'
import type { RelayMesh } from '../relay-mesh.ts'

const OF_PROCESSES = ['kill', 'pause', 'restart', 'killAll'] as const
const OF_NETWORK = ['cut', 'isolate', 'reset', 'slowNetwork'] as const
const OF_DISKS = ['fullDisk', 'slowDisk'] as const
/** Each kind has its turn. */
const KINDS = [...OF_PROCESSES, ...OF_NETWORK, ...OF_DISKS, 'kill', 'cut'] as const
export type Fault = (typeof KINDS)[number]

/** So many processes may suffer at a time, so that the others get on. */
const MAX_STRUCK = 2
/** How often the most important process is struck. */
const IMPORTANT_SHARE = 0.4
/** How the torture ends processes. Some do not handle SIGUSR2 yet when it comes. */
const ORDERED: readonly (NodeJS.Signals | null)[] = ['SIGKILL', 'SIGTERM', 'SIGUSR2']
/** Exit codes of a process that gives up because its disk is full. */
const GIVES_UP: readonly (number | null)[] = [1, 74]

/** A cluster that can be tortured. */
export interface Tortured {
  readonly children: readonly Child[]
  readonly mesh: RelayMesh
  /** The disks by the name of their process. Empty if none can be mounted. */
  readonly disks: ReadonlyMap<string, SmallDisk>
  /** The leader or the coordinator, if it is known. */
  important(): Child | undefined
  /** From now on, each forced write of this process takes so much longer. */
  slowDisk(child: Child, delayMs: number): Promise<void>
  /** Resolves when a process that has just started answers, or has died again. */
  serving(child: Child): Promise<void>
}

/** Lets processes, their network and their disks fail at random. Each fault is repaired after a while. */
export class Faults {
  readonly counts = new Map<Fault, number>()
  readonly #cluster: Tortured
  readonly #random: Random
  readonly #struck = new Set<Child>()
  readonly #running = new Set<Promise<void>>()

  constructor(cluster: Tortured, random: Random) {
    this.#cluster = cluster
    this.#random = random
  }

  /** Resolves when the signal has come and all is repaired. */
  async strikeUntil(signal: AbortSignal): Promise<void> {
    const { children, disks } = this.#cluster
    const kinds = KINDS.filter((kind) => kind !== 'fullDisk' || disks.size > 0)
    const watch = setInterval(() => this.#restartTheDead(), 100)
    try {
      for (let turn = 0; !signal.aborted; turn += 1) {
        await sleep(this.#random.between(200, 1200))
        const kind = kinds[turn % kinds.length] ?? 'kill'
        const most = kind === 'killAll' ? 0 : MAX_STRUCK - 1
        while (this.#struck.size > most) await Promise.race(this.#running)
        if (!signal.aborted) this.#strike(kind, kind === 'killAll' ? children : [this.#victim()])
      }
      await Promise.all(this.#running)
      // A single fault may have hit only idle links.
      if (OF_NETWORK.every((kind) => this.counts.has(kind))) this.#cluster.mesh.assertTookEffect()
    } finally {
      clearInterval(watch)
    }
  }

  /** Fails if a process has ended without a reason. Call it when nothing fails any more. */
  assertNobodyGaveUp(): void {
    for (const { name, exits, lines } of this.#cluster.children) {
      for (const { code, signal } of exits) {
        if (code === 0 || ORDERED.includes(signal)) continue
        const mayGiveUp = this.counts.has('fullDisk') && GIVES_UP.includes(code)
        const last = lines.slice(-30).join('\n')
        assert(mayGiveUp, `${name} ended by itself with ${code ?? signal}:\n${last}`)
      }
    }
  }

  #victim(): Child {
    const important = this.#cluster.important()
    const free = this.#cluster.children.filter((child) => !this.#struck.has(child))
    if (important !== undefined && free.includes(important)) {
      if (this.#random.chance(IMPORTANT_SHARE)) return important
    }
    const victim = this.#random.any(free)
    assert(victim !== undefined, 'some processes are well')
    return victim
  }

  #strike(kind: Fault, victims: readonly Child[]): void {
    this.counts.set(kind, (this.counts.get(kind) ?? 0) + 1)
    for (const child of victims) this.#struck.add(child)
    const suffering = Promise.all(victims.map((child) => this.#suffer(kind, child)))
    const over = suffering.then(() => {
      for (const child of victims) this.#struck.delete(child)
      this.#running.delete(over)
    })
    this.#running.add(over)
  }

  async #suffer(kind: Fault, child: Child): Promise<void> {
    const cluster = this.#cluster
    const random = this.#random
    switch (kind) {
      case 'kill':
      case 'killAll':
      case 'restart':
        await child.end(kind === 'restart' ? 'SIGTERM' : 'SIGKILL')
        await sleep(random.between(0, 1500))
        child.start()
        // On a busy machine a start takes seconds. A process that failed again at once would never work.
        return cluster.serving(child)
      case 'pause':
        child.signal('SIGSTOP')
        await sleep(random.between(200, 4000))
        child.signal('SIGCONT')
        return
      case 'fullDisk':
        cluster.disks.get(child.name)?.fill()
        await sleep(random.between(1000, 4000))
        cluster.disks.get(child.name)?.free()
        await sleep(500) // a process that gives up needs a moment to end
        if (child.running) return
        child.start()
        return cluster.serving(child)
      case 'slowDisk':
        await cluster.slowDisk(child, Math.round(random.between(10, 2000)))
        await sleep(random.between(500, 4000))
        return cluster.slowDisk(child, 0)
      default:
        return this.#disturb(kind, child)
    }
  }

  /** Disturbs the network between this process and others. */
  async #disturb(kind: (typeof OF_NETWORK)[number], { name }: Child): Promise<void> {
    const { children, mesh } = this.#cluster
    const random = this.#random
    const others = children.map((child) => child.name).filter((each) => each !== name)
    const some = kind === 'isolate' ? others : others.filter(() => random.chance(0.6))
    const bothWays = kind === 'isolate' || random.chance(0.3)
    for (const other of some) {
      if (kind === 'reset') mesh.reset(name, other)
      else if (kind === 'slowNetwork') {
        mesh.slow(name, other, random.between(10, 400))
        mesh.slow(other, name, random.between(10, 400))
      } else {
        mesh.cut(name, other)
        if (bothWays) mesh.cut(other, name)
      }
    }
    if (kind === 'reset') return
    await sleep(random.between(300, 4000))
    for (const other of some) mesh.heal(name, other)
  }

  /** A process that gave up on a full disk is started again, as an operator would do it. */
  #restartTheDead(): void {
    for (const child of this.#cluster.children) {
      if (!child.running && !this.#struck.has(child)) child.start()
    }
  }
}
