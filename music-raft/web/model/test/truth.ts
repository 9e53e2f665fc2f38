// Holds the page's model against the nodes' own status, after each of a series of random faults on real nodes.
import assert from 'node:assert/strict'
import { setTimeout as sleep } from 'node:timers/promises'
import { isDeepStrictEqual } from 'node:util'
import { cutOffFrom } from '../../../../common/web/model/cuts.ts'
import { SseParser } from '../../../../common/web/model/sse-parser.ts'
import { eventually } from '../../../../test/support/child.ts'
import { type Node, RaftCluster } from '../../../test/cluster.ts'
import { ClusterModel } from '../cluster-model.ts'
import { clusterView } from '../node-views.ts'
import { remedyOf } from '../remedy.ts'

/** Longer than an election timeout of the tests. */
const STILL_MS = 1300
/** The page takes a node for unresponsive after 3.5 s. The rest is for a busy machine. */
const CATCH_UP_MS = 12_000
const MAJORITY = 3

/** What is compared. A node that does not answer has no role and no cuts. */
interface Facts {
  readonly leader: string
  readonly hasMajority: boolean
  readonly votersHeard: number
  readonly nodes: readonly string[]
}

/** The page of one node, without a browser. It moves to another node when it is told to. */
class Viewer {
  readonly model = new ClusterModel({ kind: 'connecting', before: null })
  node: Node | null = null
  #stop = new AbortController()

  moveTo(node: Node | null): void {
    this.#stop.abort()
    this.#stop = new AbortController()
    this.node = node
    this.model.connected({ kind: 'lost', before: Date.now(), cause: 'server', reason: '' })
    if (node !== null) this.#listen(node, this.#stop.signal).catch(() => undefined)
  }

  async #listen({ url }: Node, signal: AbortSignal): Promise<void> {
    const { body } = await fetch(`${url}/events?cluster=1`, { signal })
    this.model.connected({ kind: 'live', since: Date.now() })
    const parser = new SseParser()
    for await (const text of body?.pipeThrough(new TextDecoderStream()) ?? []) {
      this.model.take(
        parser.push(text).map(({ data }) => JSON.parse(data)),
        Date.now(),
      )
    }
  }

  facts(): Facts {
    const view = clusterView(this.model, Date.now())
    const { leadership: led, votersHeard } = view
    const nodes = view.nodes.map(({ name, freshness, state }) =>
      freshness === 'live'
        ? nodeText(state?.role, state?.term, cutOffFrom(view.cuts, name))
        : 'silent',
    )
    const leader = led.kind === 'leader' ? `${led.id} in ${led.term}` : led.kind
    return { leader, hasMajority: remedyOf(view) === '', votersHeard, nodes }
  }
}

/** A node without a leader asks for pre-votes again and again, so it is never still in one of these two roles. */
function nodeText(role = '', term = 0, cutOff: readonly unknown[] = []): string {
  const steady = /^pre/i.test(role) ? 'follower' : role.toLowerCase()
  return `${steady} in ${term}, cut off from ${cutOff.join()}`
}

/** The cluster, and what was done to it. */
class Experiment {
  readonly #cluster: RaftCluster
  readonly #paused = new Set<Node>()
  /** What each node was told. It forgets that when it dies. */
  readonly #cuts = new Map<Node, readonly Node[]>()
  #seed: number

  constructor(cluster: RaftCluster, seed: number) {
    this.#cluster = cluster
    this.#seed = seed
  }

  get awake(): Node[] {
    return this.#cluster.running.filter((node) => !this.#paused.has(node))
  }

  pick<T>(items: readonly T[]): T {
    this.#seed = (Math.imul(this.#seed, 1_664_525) + 1_013_904_223) >>> 0
    return items[Math.floor((this.#seed / 2 ** 32) * items.length)] as T
  }

  /** Makes a random step, and says which. At least one node stays awake. */
  async step(): Promise<string> {
    const { nodes } = this.#cluster
    const node = this.pick(nodes)
    if (!this.awake.includes(node)) return this.#wake(node)
    const others = nodes.filter((other) => other !== node)
    const kinds = this.#cuts.get(node)?.length ? ['join', 'join', 'elect'] : ['cut', 'isolate']
    const kind = this.pick([...kinds, 'elect', ...(this.awake.length > 2 ? ['kill', 'pause'] : [])])
    if (kind === 'kill') {
      await node.child.end('SIGKILL')
      this.#cuts.delete(node)
    } else if (kind === 'pause') {
      // A node that is not heard cannot tell its cuts, so it has none here.
      await this.cut(node, [])
      node.child.signal('SIGSTOP')
      this.#paused.add(node)
    } else if (kind === 'elect') await this.elect(node)
    else if (kind === 'cut')
      await this.cut(
        node,
        others.filter(() => this.pick([true, false])),
      )
    else await this.cut(node, kind === 'join' ? [] : others)
    return `${kind} ${node.id} ${this.#cuts.get(node)?.map(({ id }) => id) ?? ''}`
  }

  async #wake(node: Node): Promise<string> {
    if (this.#paused.delete(node)) node.child.signal('SIGCONT')
    else node.child.start()
    await eventually(
      'it answers',
      async () => (await node.http('/status').catch(() => null))?.status === 200,
    )
    return `wake ${node.id}`
  }

  async cut(node: Node, from: readonly Node[]): Promise<void> {
    const answer = await command(node, `cut?from=${from.map(({ id }) => id)}`)
    assert.ok(answer.ok, await answer.text())
    this.#cuts.set(node, from)
  }

  /** A leader refuses. */
  async elect(node: Node): Promise<void> {
    await (await command(node, 'elect')).text()
  }

  #areCut(a: Node, b: Node): boolean {
    return this.#cuts.get(a)?.includes(b) === true || this.#cuts.get(b)?.includes(a) === true
  }

  /** What the nodes say themselves. The leader is the one that takes a write. */
  async facts(): Promise<Facts> {
    const { awake } = this
    const reach = (node: Node) => awake.filter((other) => !this.#areCut(node, other)).length
    const most = Math.max(...awake.map(reach))
    let [leader, votersHeard] = ['none', most]
    const nodes: string[] = []
    for (const node of this.#cluster.nodes) {
      const status = awake.includes(node) ? await node.statusOrNull() : null
      const cutOff = this.#cluster.nodes.filter((other) => this.#areCut(node, other))
      nodes.push(
        status
          ? nodeText(
              status.role,
              status.term,
              cutOff.map(({ id }) => id),
            )
          : 'silent',
      )
      if (status?.role.toLowerCase() !== 'leader') continue
      const answer = await node.add('song', { deadlineMs: 1000 }).catch(() => null)
      if (answer === null || answer.code === 'NO_LEADER') continue
      ;[leader, votersHeard] = [`${node.id} in ${status.term}`, reach(node)]
    }
    return { leader, hasMajority: most >= MAJORITY, votersHeard, nodes }
  }
}

function command({ url, id }: Node, words: string): Promise<Response> {
  return fetch(`${url}/nodes/${id}/${words}`, {
    method: 'POST',
    signal: AbortSignal.timeout(10_000),
  })
}

/** Waits until the cluster is still, and fails unless the page then says the same. */
async function compare(
  experiment: Experiment,
  viewer: Viewer,
  steps: readonly string[],
): Promise<Facts> {
  if (!experiment.awake.some((node) => node === viewer.node))
    viewer.moveTo(experiment.awake[0] ?? null)
  let [truth, since] = [await experiment.facts(), Date.now()]
  for (const began = since; ; await sleep(200)) {
    const now = await experiment.facts()
    if (!isDeepStrictEqual(now, truth)) [truth, since] = [now, Date.now()]
    const stillMs = Date.now() - since
    if (stillMs > STILL_MS && isDeepStrictEqual(viewer.facts(), truth)) return truth
    if (stillMs > CATCH_UP_MS)
      assert.deepEqual(
        viewer.facts(),
        truth,
        `after ${steps.join('; ')}: ${JSON.stringify([viewer.facts(), truth], null, 1)}`,
      )
    assert.ok(Date.now() - began < 90_000, `the cluster is never still after ${steps.join('; ')}`)
  }
}

/** Begins with a follower that is cut off and campaigns. Resolves with the facts after each step. */
export async function holdAgainstTruth(seed: number, count: number): Promise<readonly Facts[]> {
  await using cluster = await RaftCluster.start({ env: { FAULTS: 'true' } })
  const [experiment, viewer] = [new Experiment(cluster, seed), new Viewer()]
  try {
    const lonely = experiment.pick(cluster.followers(await cluster.leader()))
    await experiment.cut(lonely, cluster.followers(lonely))
    await experiment.elect(lonely)
    const steps = [`seed ${seed}`, `isolate and elect ${lonely.id}`]
    const seen = [await compare(experiment, viewer, steps)]
    while (seen.length <= count) {
      steps.push(await experiment.step())
      seen.push(await compare(experiment, viewer, steps))
    }
    return seen
  } finally {
    viewer.moveTo(null)
  }
}
