import assert from 'node:assert/strict'
import { setTimeout as sleep } from 'node:timers/promises'
import * as grpc from '@grpc/grpc-js'
import { service as healthService } from 'grpc-health-check'
import { findingsOf } from '../../music-raft/operator/diagnosis.ts'
import { survey } from '../../music-raft/operator/survey.ts'
import { type Node, RaftCluster } from '../../music-raft/test/cluster.ts'
import { Operator } from '../../music-raft/test/operated.ts'
import type { Relay } from '../proof/relay.ts'
import { eventually, type See } from '../support/child.ts'
import { SlowDisk } from './slow-disk.ts'

/** One clear fault is usually overcome within this time. */
const LASTING_MS = 15_000
/** On a busy machine, the processes of two clusters can take over a minute to start. */
const START_MS = 180_000
export const SHIPPED = {
  HEARTBEAT_INTERVAL_MS: '1000',
  ELECTION_TIMEOUT_MIN_MS: '1500',
  ELECTION_TIMEOUT_MAX_MS: '3000',
}
/** The folder of another checkout that is built. The table then runs that build. */
const OTHER_BUILD = process.env['CHECKOUT']
const BRIEF = { 'x-answer': 'brief' }
/** What a track of a bulk load takes in the log. */
const TRACK_BYTES = 430

/** What can be broken at one node. */
interface Parts {
  readonly disk: SlowDisk
  /** They carry the connections that the others open to it, and those that it opens. */
  readonly inbound: readonly Relay[]
  readonly outbound: readonly Relay[]
  /** For this long, clients write without a pause. */
  stream(ms: number): void
}

interface Fault {
  inject(parts: Parts): unknown
  /** What the node says then. `ready`: it serves. `slow`: either. */
  readonly says: RegExp | 'ready' | 'slow'
  /** No client asks anything while the fault lasts. */
  readonly isIdle?: true
  /** So many bytes of tracks are loaded when the fault begins. */
  readonly bulkBytes?: number
  /** The rate of its links. */
  readonly bitsPerSecond?: number
  /** A leader cannot do its work with this fault. */
  readonly deposes: boolean
}

function drop(relays: readonly Relay[]): void {
  for (const relay of relays)
    for (const direction of ['there', 'back'] as const) relay.cut(direction)
}

function slowLinks(bitsPerSecond: number): Pick<Fault, 'inject' | 'bitsPerSecond'> {
  return {
    bitsPerSecond,
    inject: ({ inbound, outbound }) => {
      for (const relay of [...inbound, ...outbound]) relay.throttle(bitsPerSecond)
    },
  }
}

const STUCK = /Its disk has finished no write|Its disk is too slow/
const NO_LEADER = /No leader is known/
const UNANSWERED = /Its requests get no answer from its leader, Node \d at 127/

export const FAULTS = {
  'forced writes hang': {
    inject: ({ disk }) => disk.hang(),
    says: STUCK,
    deposes: true,
  },
  'reads and writes of the disk hang in a steady stream of writes': {
    inject: async ({ disk, stream }) => {
      stream(4000)
      await sleep(3000)
      disk.hang('reads and writes')
    },
    says: STUCK,
    deposes: true,
  },
  'a disk of 500 kB/s': {
    inject: ({ disk }) => disk.crawl({ bytesPerSecond: 500_000 }),
    says: 'slow',
    bulkBytes: 1_000_000,
    deposes: false,
  },
  'each forced write takes 4 s': {
    inject: ({ disk }) => disk.crawl({ latencyMs: 4000 }),
    says: STUCK,
    deposes: true,
  },
  'packets to its peer port are dropped': {
    inject: ({ inbound }) => drop(inbound),
    says: NO_LEADER,
    deposes: true,
  },
  'packets to its peer port are dropped, and no client asks': {
    inject: ({ inbound }) => drop(inbound),
    says: NO_LEADER,
    isIdle: true,
    deposes: true,
  },
  'new connections to it are dropped': {
    inject: ({ inbound }) => {
      for (const relay of inbound) relay.dropNewConnections()
      inbound[0]?.probe() // the nodes need no new connection
    },
    says: 'ready',
    isIdle: true,
    deposes: false,
  },
  'its own connections are dropped': {
    inject: ({ outbound }) => drop(outbound),
    says: UNANSWERED,
    deposes: true,
  },
  'its own connections are reset and cannot be opened again, and no client asks': {
    inject: ({ outbound }) => {
      for (const relay of outbound) relay.dropNewConnections()
      for (const relay of outbound) relay.reset()
    },
    says: UNANSWERED,
    isIdle: true,
    deposes: true,
  },
  'links of 128 kbit/s': { ...slowLinks(128_000), says: 'slow', bulkBytes: 300_000, deposes: true },
  'links of 2 Mbit/s': {
    ...slowLinks(2_000_000),
    says: 'ready',
    bulkBytes: 430_000,
    deposes: false,
  },
  'the disk slows down, then all of it hangs': {
    inject: async ({ disk }) => {
      disk.crawl({ latencyMs: 50 })
      await sleep(1500)
      disk.hang('reads and writes')
    },
    says: STUCK,
    deposes: true,
  },
} satisfies Record<string, Fault>

export const ROLES = ['leader', 'follower'] as const

/** One cell of the table: gives a node the fault, lets it last, checks the three rules, and heals it. */
export async function checkCell(
  name: keyof typeof FAULTS,
  role: (typeof ROLES)[number],
  size = 5,
): Promise<void> {
  const fault: Fault = FAULTS[name]
  const measured = OTHER_BUILD === undefined ? {} : { measured: OTHER_BUILD }
  await using cluster = await RaftCluster.create({ size, relayed: true, env: SHIPPED, ...measured })
  const disks = new Map(cluster.nodes.map((node) => [node, new SlowDisk(node.dataDir)]))
  for (const [node, disk] of disks) node.child.start(disk.environment)
  await allReady(cluster)
  await checkRules(cluster, disks, fault, role)
}

async function checkRules(
  cluster: RaftCluster,
  disks: ReadonlyMap<Node, SlowDisk>,
  fault: Fault,
  role: (typeof ROLES)[number],
): Promise<void> {
  const leader = await cluster.leader()
  const { term } = await leader.status()
  const victim = role === 'leader' ? leader : (cluster.followers(leader)[0] ?? assert.fail())
  const others = cluster.nodes.filter((node) => node !== victim)
  const relay = (from: Node, to: Node) =>
    cluster.mesh?.relay(from.child.name, to.child.name) ?? assert.fail()
  await using load = new Load(role === 'leader' ? cluster.nodes : others, fault.isIdle === true)
  const parts: Parts = {
    disk: disks.get(victim) ?? assert.fail(),
    inbound: others.map((other) => relay(other, victim)),
    outbound: others.map((other) => relay(victim, other)),
    stream: (ms) => load.stream(leader, ms),
  }

  await fault.inject(parts)
  const since = performance.now()
  load.bulk(leader, fault.bulkBytes ?? 0)
  await sleep(LASTING_MS)
  parts.disk.assertTookEffect()

  // A leader stays while it commits some entries in time, so no time is promised for a slow one.
  if (role === 'leader' && fault.says === 'slow' && fault.deposes) {
    await eventually(
      'another node leads',
      async (see) => see(await victim.status()).term > term,
      START_MS,
    )
    await allReady({ nodes: others })
  }

  for (const node of others) await assertReadyAndServes(node) // rule 2
  await checkVictim(cluster, victim, fault) // rule 1
  const after = await others[0]?.status()
  if (role === 'leader' && fault.deposes) assert.notEqual(after?.leaderId, leader.id)
  else assert.deepEqual([after?.leaderId, after?.term], [leader.id, term], 'no election')
  await load.stop()
  if (role === 'follower' && fault.bitsPerSecond !== undefined) {
    // Rule 3. Entries that are sent twice, or a connection that is lost, would take much longer.
    const neededMs = (8000 * (fault.bulkBytes ?? 0)) / fault.bitsPerSecond
    const leftMs = since + Math.max(1.5 * neededMs, LASTING_MS) + 10_000 - performance.now()
    const { commitIndex } = await leader.status()
    const hasAll = async (see: See) => see(await victim.status()).lastApplied >= commitIndex
    await eventually('the slow follower has caught up', hasAll, Math.max(leftMs, 5000))
    const hasWarned = leader.child.lines.some((line) =>
      line.includes(`Node ${victim.id} is behind`),
    )
    if (neededMs > LASTING_MS) assert(hasWarned, 'the leader has warned')
  }

  cluster.mesh?.assertTookEffect()
  parts.disk.heal()
  cluster.mesh?.heal()
  await allReady(cluster)
  await cluster.agree()
  const queued = new Set(await victim.ids())
  assert.deepEqual(
    load.acknowledged.filter((id) => !queued.has(id)),
    [],
    'nothing is lost',
  )
}

async function checkVictim(cluster: RaftCluster, victim: Node, fault: Fault): Promise<void> {
  const { says } = fault
  const said = await readyz(victim)
  if (says === 'ready' || (says === 'slow' && said === '')) return assertReadyAndServes(victim)
  if (says === 'slow')
    return assert.match(
      said ?? '',
      /too slow|in time|No leader|not caught up|get no answer|finished no write/,
    )
  assert.match(said ?? 'no answer', says)
  assert.equal(await healthOf(victim), 'NOT_SERVING')
  assert.match(String((await victim.http('/metrics')).body['text']), /^raft_ready 0$/m)
  const { body } = await victim.http('/livez')
  assert.match(JSON.stringify(body), /"ok"|no write for 30 seconds/)
  if (says === UNANSWERED) {
    // Rule 3: who was too slow, and which setting helps.
    const why = /no answer from its leader, .* REQUEST_TIMEOUT_MS allows 5000 ms/
    const write = fetch(`${victim.url}/api/queue/AddTrack`, {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify({ id: 'late', title: 'Late', artist: 'Me', duration: 100 }),
    })
    await assert.rejects(victim.call('queue', 'GetQueue', {}, { deadlineMs: 10_000 }), why)
    assert.match(await (await write).text(), why)
  }
  const leader = await cluster.leader(cluster.nodes.filter((node) => node !== victim))
  const reported = new RegExp(`^raft_follower_trouble\\{.*follower="${victim.id}".*\\} 1$`, 'm')
  await eventually(
    'the metrics of the leader name the node',
    async (see) => reported.test(String(see(await leader.http('/metrics')).body['text'])),
    10_000,
  )
  const findings = findingsOf(
    await survey(new Operator(cluster, { inContainers: true }).inventory(leader.child.name)),
  )
  const faults = findings.filter(({ severity }) => severity === 'fault')
  assert.deepEqual(
    [...new Set(faults.flatMap(({ nodes }) => nodes))],
    [victim.child.name],
    JSON.stringify(faults),
  )
}

async function assertReadyAndServes(node: Node): Promise<void> {
  assert.equal(await readyz(node), '', `node ${node.id} is ready`)
  assert.equal(await healthOf(node), 'SERVING')
  const id = `asked-at-${node.id}`
  const options = { sent: BRIEF, deadlineMs: 6000 }
  assert.equal((await node.add(id, options)).code, 'APPLIED', `node ${node.id} serves`)
  const { reply } = await node.call<{ id: string }>('queue', 'GetMetadata', { id }, options)
  assert.equal(reply.id, id)
}

/** Why the node is not ready. '': it is. null: it does not answer. */
async function readyz(node: Node): Promise<string | null> {
  const signal = AbortSignal.timeout(4000)
  const response = await fetch(`${node.url}/readyz`, { signal }).catch(() => null)
  if (response === null) return null
  const text = await response.text()
  return response.ok ? '' : text
}

export async function allReady({ nodes }: { readonly nodes: readonly Node[] }): Promise<void> {
  const areReady = async (see: See) =>
    see(await Promise.all(nodes.map(readyz))).every((each) => each === '') || sleep(250, false)
  await eventually('all nodes are ready', areReady, START_MS)
}

function healthOf({ port }: Node): Promise<string> {
  const client = new grpc.Client(`127.0.0.1:${port}`, grpc.credentials.createInsecure())
  const { path, requestSerialize, responseDeserialize } = healthService['Check'] ?? assert.fail()
  return new Promise<string>((resolve, reject) => {
    client.makeUnaryRequest(
      path,
      requestSerialize,
      responseDeserialize,
      { service: '' },
      { deadline: Date.now() + 5000 },
      (error, reply) =>
        reply === undefined ? reject(error) : resolve((reply as { status: string }).status),
    )
  }).finally(() => client.close())
}

/** Clients that add five tracks a second, at one node after the other. Requests that fail are given up. */
class Load implements AsyncDisposable {
  readonly acknowledged: string[] = []
  readonly #calls: Promise<unknown>[] = []
  readonly #timer: NodeJS.Timeout | undefined

  constructor(nodes: readonly Node[], isIdle: boolean) {
    const add = () => {
      const id = `light-${this.#calls.length}`
      const adding = nodes[this.#calls.length % nodes.length]?.add(id, { sent: BRIEF })
      const done = adding?.then(({ code }) => code === 'APPLIED' && this.acknowledged.push(id))
      this.#calls.push(Promise.allSettled([done]))
    }
    this.#timer = isIdle ? undefined : setInterval(add, 200)
  }

  stream(node: Node, ms: number): void {
    const until = performance.now() + ms
    const writers = ['a', 'b', 'c', 'd'].map(async (writer) => {
      for (let count = 0; performance.now() < until; count += 1) {
        const id = `stream-${writer}-${count}`
        if ((await node.add(id, { sent: BRIEF })).code === 'APPLIED') this.acknowledged.push(id)
      }
    })
    this.#calls.push(Promise.allSettled(writers))
  }

  bulk(node: Node, bytes: number): void {
    const text = 'x'.repeat(200)
    for (let first = 0; first < bytes / TRACK_BYTES; first += 20) {
      const tracks = Array.from({ length: 20 }, (_, at) => {
        return { id: `bulk-${first + at}`, title: text, artist: text, duration: 100 }
      })
      this.#calls.push(
        Promise.allSettled([node.call('queue', 'AddTracks', { tracks }, { sent: BRIEF })]),
      )
    }
  }

  async stop(): Promise<void> {
    clearInterval(this.#timer)
    await Promise.all(this.#calls)
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.stop()
  }
}
