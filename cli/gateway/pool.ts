import { setTimeout as sleep } from 'node:timers/promises'
import type { Upstream } from './upstream.ts'

/** What a node answers to `GET /readyz`, the best first. */
const HEALTH = ['ready', 'unready', 'silent'] as const
type Health = (typeof HEALTH)[number]

const PROBE_INTERVAL_MS = 300
const PROBE_TIMEOUT_MS = 1500
/** The probes end when nobody has asked for a node for this long. */
const UNUSED_MS = 10_000
const PROBE = { method: 'GET', path: '/readyz', headers: {}, isRepeatable: true }

/** The nodes of one half that serve HTTP, and which of them to ask. A single node is not probed, as there is no choice. */
export class Pool {
  readonly nodes: readonly Upstream[]
  /** The id of the leader that the last answer has named. */
  leader = ''
  readonly #health = new Map<Upstream, Health>()
  #usedAt = 0
  /** Resolves when a node is ready, or all were probed once. Null while there are no probes. */
  #probed: Promise<unknown> | null = null

  constructor(nodes: readonly Upstream[]) {
    this.nodes = nodes
  }

  /** The nodes that run, the healthiest first. Among equals the leader comes first, because it forwards nothing. */
  async ranked(): Promise<readonly Upstream[]> {
    await this.#keepProbing()
    const rank = (node: Upstream) =>
      2 * HEALTH.indexOf(this.#healthOf(node)) + (node.id === this.leader ? 0 : 1)
    return this.nodes.filter(({ runs }) => runs).sort((a, b) => rank(a) - rank(b))
  }

  isReady(node: Upstream): boolean {
    return this.#healthOf(node) === 'ready'
  }

  isSilent(node: Upstream): boolean {
    return this.#healthOf(node) === 'silent'
  }

  /** Whether another node is healthier. */
  hasBetter(node: Upstream): boolean {
    void this.#keepProbing()
    const rank = (each: Upstream) => HEALTH.indexOf(this.#healthOf(each))
    return this.nodes.some((other) => rank(other) < rank(node))
  }

  close(): void {
    this.#usedAt = Number.NEGATIVE_INFINITY
    for (const node of this.nodes) node.close()
  }

  #healthOf(node: Upstream): Health {
    if (!node.runs) return 'silent'
    return this.#health.get(node) ?? 'unready'
  }

  #keepProbing(): Promise<unknown> | null {
    if (this.nodes.length < 2) return null
    this.#usedAt = performance.now()
    this.#probed ??= new Promise<void>((known) => void this.#probeWhileUsed(known))
    return this.#probed
  }

  async #probeWhileUsed(known: () => void): Promise<void> {
    const probing = new Set<Upstream>()
    while (performance.now() - this.#usedAt < UNUSED_MS) {
      for (const node of this.nodes.filter((each) => !probing.has(each))) {
        probing.add(node)
        void probe(node).then((health) => {
          probing.delete(node)
          this.#health.set(node, health)
          if (health === 'ready' || this.#health.size === this.nodes.length) known()
        })
      }
      await sleep(PROBE_INTERVAL_MS, undefined, { ref: false })
    }
    this.#health.clear()
    this.#probed = null
    known()
  }
}

async function probe(node: Upstream): Promise<Health> {
  if (!node.runs) return 'silent'
  try {
    const signal = AbortSignal.timeout(PROBE_TIMEOUT_MS)
    const answer = await node.send({ ...PROBE, idleMs: PROBE_TIMEOUT_MS }, signal)
    return answer.resume().statusCode === 200 ? 'ready' : 'unready'
  } catch {
    return 'silent'
  }
}
