import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { setTimeout as sleep } from 'node:timers/promises'
import { type Node, RaftCluster } from '../../music-raft/test/cluster.ts'
import { concurrency } from '../runner/budget.ts'
import { allReady, SHIPPED } from './music.ts'
import { needsSlowDisk, SlowDisk } from './slow-disk.ts'

const LASTING_MS = 60_000
/** A busy relay holds bytes for one to two times its delay. */
const RELAY_FACTOR = 1.5

interface Slowness {
  readonly env?: Record<string, string>
  readonly diskMs?: number
  /** Each way. */
  linkMs?(isOfOneFollower: boolean): number
}

const CASES: Record<string, Slowness> = {
  'every link has a round trip of 1 s': { linkMs: () => 500 },
  'every forced write takes 1.75 s': { diskMs: 1750 },
  'one follower is 1.8 s away, and requests may take 15 s': {
    env: { REQUEST_TIMEOUT_MS: '15000' },
    linkMs: (isOfOneFollower) => (isOfOneFollower ? 1800 : 0),
  },
}

describe('a Raft cluster with slow disks or links keeps its leader and serves at least 90 % of requests', {
  skip: needsSlowDisk,
  concurrency,
}, () => {
  for (const [name, { env, diskMs, linkMs }] of Object.entries(CASES)) {
    test(name, async (context) => {
      await using cluster = await RaftCluster.create({
        size: 3,
        relayed: true,
        env: { ...SHIPPED, ...env },
      })
      const { nodes, mesh } = cluster
      const disks = nodes.map(({ child, dataDir }) => {
        const disk = new SlowDisk(dataDir)
        child.start(disk.environment)
        return disk
      })
      await allReady(cluster)
      const leader = await cluster.leader()
      const { term } = await leader.status()
      const [far] = cluster.followers(leader)
      const pairs = nodes.flatMap((from) =>
        cluster.followers(from).map((to) => [from, to] as const),
      )
      // A delay that came all at once would be a gap between two heartbeats.
      for (let step = 1; step <= 10; step += 1) {
        for (const [from, to] of pairs) {
          const ms = linkMs?.(from === far || to === far) ?? 0
          mesh?.slow(from.child.name, to.child.name, (ms * step) / 10 / RELAY_FACTOR)
        }
        await sleep(500)
      }
      if (diskMs !== undefined) for (const disk of disks) disk.crawl({ latencyMs: diskMs })

      const answers = (await Promise.all(nodes.flatMap(clientsOf))).flat()
      const served = answers.filter(Boolean).length
      context.diagnostic(`${served} of ${answers.length} calls were served`)
      assert.equal((await leader.status()).term, term, 'no election')
      assert(
        served >= 0.9 * answers.length,
        `only ${served} of ${answers.length} calls were served`,
      )
      mesh?.assertTookEffect()
      for (const disk of disks) disk.heal()
    })
  }
})

/** One client writes and two read. Each resolves with whether its calls were served. */
function clientsOf(node: Node): Promise<boolean[]>[] {
  const options = { sent: { 'x-answer': 'brief' }, deadlineMs: 20_000 }
  const write = async (count: number) =>
    (await node.add(`${node.id}-${count}`, options)).code === 'APPLIED'
  const read = () => node.call('queue', 'GetQueue', { limit: 1 }, options).then(() => true)
  const until = performance.now() + LASTING_MS
  return [write, read, read].map(async (call) => {
    const answers: boolean[] = []
    while (performance.now() < until) {
      const [isServed] = await Promise.all([call(answers.length).catch(() => false), sleep(3000)])
      answers.push(isServed)
    }
    return answers
  })
}
