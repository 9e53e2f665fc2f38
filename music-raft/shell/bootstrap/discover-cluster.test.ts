import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { Clock } from '../../../common/clock.ts'
import { createLogger } from '../../../common/process/logger.ts'
import { NOTHING_KNOWN } from '../integrity/stale-disk-detector.ts'
import type { PositionInfo } from '../peers/network.ts'
import { type Discovery, discoverCluster } from './discover-cluster.ts'

const voters = [1, 2, 3, 4, 5].map((id) => ({ id, address: `node${id}:1` }))
const empty = {
  clusterId: '',
  lastIndex: 0,
  term: 0,
  hasNoWrites: true,
  absentAt: 0,
  ...NOTHING_KNOWN,
}
const inUse = { ...empty, lastIndex: 9, term: 3, hasNoWrites: false }
/** A clock on which no time passes. Other work can still run. */
const clock: Clock = {
  now: () => 0,
  after: (_ms, run) => {
    const soon = setImmediate(run)
    return () => clearImmediate(soon)
  },
  every: () => () => undefined,
  soon: (run) => void setImmediate(run),
}

/** What node 1, which has an empty disk, finds out. Each round holds the answers of nodes 2 to 5. */
async function concludes(
  ...rounds: (PositionInfo | null)[][]
): Promise<Discovery & { log: string }> {
  let log = ''
  const destination = { write: (line: string) => (log += line) }
  const logger = createLogger({ node: '1', level: 'info', format: 'pretty', destination })
  let asked = 0
  const position = async (id: number) => {
    const round = rounds[Math.min(Math.floor(asked / 4), rounds.length - 1)]
    asked += 1
    return round?.[id - 2] ?? null
  }
  const { signal } = new AbortController()
  const begun = await discoverCluster(1, voters, { position }, clock, logger.log, signal)
  return { ...begun, log }
}

test('a node with an empty disk joins instead of creating a cluster if even one of its peers already belongs to one', async () => {
  const found = await concludes([empty, empty, empty, { ...inUse, clusterId: 'a' }])
  assert.equal(found.clusterId, 'a')
})

test('a node with an empty disk creates a new cluster only once a majority of the nodes is known to be empty too', async () => {
  const found = await concludes([empty, null, null, null], [empty, null, empty, null])
  assert.equal(found.clusterId, '')
  assert.match(found.log, /2 of 5 heard/)
})

test('an empty node joins no cluster while its peers report two different ones', async () => {
  const [old, recovered] = ['old', 'new'].map((clusterId) => ({ ...inUse, clusterId }))
  const both = [old ?? null, empty, null, recovered ?? null]
  const found = await concludes(both, both, [null, empty, null, recovered ?? null])
  assert.equal(found.clusterId, 'new')
  assert.match(found.log, /hears of several clusters, old and new: stop the nodes of all but one/)
})

test('a node can still bootstrap a new cluster if a peer has been through an election, provided all peers confirm they hold no client data', async () => {
  const elected = { ...empty, lastIndex: 1, term: 2 }
  const found = await concludes([elected, empty, empty, null], [elected, empty, empty, empty])
  assert.deepEqual([found.clusterId, found.term], ['', 2])
  assert.match(found.log, /4 of 5 heard/)
  const later = [{ ...inUse, clusterId: 'a' }, empty, empty, empty]
  assert.equal((await concludes([inUse, empty, empty, empty], later)).clusterId, 'a')
})

test('a cluster bootstraps even if its nodes take seconds to answer', async () => {
  const position = async (_id: number, withinMs: number) => (withinMs > 5000 ? empty : null)
  const { log } = createLogger({ node: '1', level: 'silent', format: 'json' })
  const signal = AbortSignal.timeout(5000)
  await discoverCluster(1, voters, { position }, clock, log, signal)
  assert(!signal.aborted)
})

test('a majority of empty nodes waits a grace period for a slow node, and then bootstraps', async () => {
  const { log } = createLogger({ node: '1', level: 'silent', format: 'json' })
  const { signal } = new AbortController()
  for (const [answersAt, clusterId] of [
    [4000, 'restored'],
    [9000, ''],
  ] as const) {
    let now = 0
    const position = async (id: number) => {
      if (id !== 5) return empty
      now += 1000
      return now < answersAt ? null : { ...inUse, clusterId: 'restored' }
    }
    const passing = { ...clock, now: () => now }
    const found = await discoverCluster(1, voters, { position }, passing, log, signal, 5000)
    assert.equal(found.clusterId, clusterId)
  }
})

/** A start of node 1 with five seconds of grace. `answer` is what a node says at a time. */
async function starts(answer: (id: number, now: number) => PositionInfo | null) {
  let [now, answered] = [0, 0]
  const after: Clock['after'] = (ms, run) => {
    now += ms
    return clock.after(ms, run)
  }
  const position = async (id: number) => {
    if (answer(id, now) !== null) answered += 1
    return answer(id, now)
  }
  const { log } = createLogger({ node: '1', level: 'silent', format: 'json' })
  const { signal } = new AbortController()
  const running = { ...clock, now: () => now, after }
  const { clusterId } = await discoverCluster(1, voters, { position }, running, log, signal, 5000)
  return { clusterId, now, answered }
}

test('a starting node that waits for one missing peer polls only that peer, not those that have already answered', async () => {
  const found = await starts((id, now) => (id === 5 && now < 800 ? null : empty))
  assert.deepEqual(found, { clusterId: '', now: 800, answered: 4 })
})

test('if a peer is down, an empty node waits 5 s before bootstrapping a new cluster, but joins an existing one at once', async () => {
  assert.equal((await starts((id) => (id === 5 ? null : empty))).now, 5000)
  assert.equal((await starts((id) => (id === 5 ? null : { ...inUse, clusterId: 'a' }))).now, 0)
})

test('an empty node asks its peers again before bootstrapping, and joins a cluster that they formed while it waited', async () => {
  const member = { ...empty, clusterId: 'a' }
  const found = await starts((id, now) => (id === 5 ? null : now < 5000 ? empty : member))
  assert.equal(found.clusterId, 'a')
})
