import assert from 'node:assert/strict'
import { type TestContext, test } from 'node:test'
import { temporaryFolder } from '../../test/leftovers.ts'
import { FakeCluster } from '../client/test/fake-cluster.ts'
import { maintenance } from './maintenance.ts'
import { OLD_CLUSTER, oldDisk, PEERS } from './test/disks.ts'

const members = [1, 2, 3, 4, 5].map((id) => ({ id, address: `node${id}:50050`, voter: true }))
const USUAL = { version: '1', term: 4, lastLogTerm: 3, lastLogIndex: 13, members }
/** What a node on `oldDisk` reports when it has applied its whole log. */
const APPLIED = { lastApplied: 13, queueLength: 4, historyLength: 2, stateHash: 'ab' }
const SERVING = { ...APPLIED, clusterId: 'c', leaderId: 2, queueLength: 7 }

/** Five nodes with these states. Node 1 is local, and its disk holds 6 tracks. */
async function nodesWith(t: TestContext, stateOf: (id: number) => object) {
  const cluster = await FakeCluster.start(5)
  t.after(() => cluster.stop())
  cluster.behave = ({ node: id }) => ({
    answer: {
      ...USUAL,
      id,
      role: id === 2 ? 'leader' : 'follower',
      clusterId: OLD_CLUSTER,
      ...stateOf(id),
    },
  })
  const env = { NODE_ID: '1', PEERS, DATA_DIR: temporaryFolder('counts-') }
  await oldDisk(env.DATA_DIR)
  const [first = assert.fail(), ...others] = cluster.endpoints.map(({ id, address }) => {
    return { name: `raft-node${id}`, grpc: address, http: null, env: null, exitCode: null }
  })
  const inventory = { nodes: [first, ...others], progress: () => undefined }
  return {
    async doctor() {
      const found = await maintenance.diagnose(inventory, { verify: false })
      return found.map(({ text }) => text).join('\n')
    },
    repair({ from = null as string | null, hasProcess = true } = {}) {
      const local = { ...first, env, hasProcess }
      return maintenance.planRepair({ ...inventory, nodes: [local, ...others] }, local, { from })
    },
  }
}

for (const [what, state, count] of [
  ['has applied its whole log', APPLIED, '6 tracks'],
  [
    'has applied its whole log, which leaves no track',
    { lastApplied: 13, stateHash: 'ab' },
    '0 tracks',
  ],
  ['has restarted', {}, null],
  ['has restarted from a snapshot', { lastApplied: 5, queueLength: 3 }, null],
  [
    'knows a leader, and is still applying its log',
    { ...APPLIED, lastApplied: 12, leaderId: 3, notReadyBecause: 'It waits.' },
    null,
  ],
  [
    'is of a release that does not report played tracks',
    { ...APPLIED, historyLength: 0, version: '', term: 3 },
    null,
  ],
] as const) {
  const gives = `${count ?? 'no count'} for a node that ${what}`

  test(`among several clusters, doctor gives ${gives}`, async (t) => {
    const { doctor } = await nodesWith(t, (id) => (id === 1 ? state : SERVING))
    const said = await doctor()
    assert(said.includes(`(raft-node1; ${count === '6 tracks' ? count : 'in use'})`), said)
    assert.match(said, /raft-node5; 9 tracks\)/)
    assert.match(
      said,
      new RegExp(`^raft-node1 has the data of another cluster, ${OLD_CLUSTER}\\.$`, 'm'),
    )
  })

  test(`after a recovery, the plan promises ${gives}`, async (t) => {
    const { repair } = await nodesWith(t, (id) => (id === 1 ? state : { clusterId: '' }))
    const position = `cluster ${OLD_CLUSTER}, entry 13 of term 3`
    assert.deepEqual((await repair()).comparisons, [
      `On the disk of raft-node1 now: ${position}, 6 tracks. Afterwards: ${position}${count ? `, ${count}` : ''}.`,
    ])
  })

  test(`of the cluster that it gives up, the plan names ${gives}`, async (t) => {
    const { repair } = await nodesWith(t, (id) =>
      id === 1 ? APPLIED : id === 2 ? { ...state, clusterId: 'rival' } : { clusterId: '' },
    )
    const { losses } = await repair({ from: 'raft-node1' })
    assert.equal(losses.at(-1), `Cluster rival, with ${count ?? 'all that it holds'}, is given up.`)
  })

  test(`if a foreign node ${what}, its plan reads the same after its stop, and has the count of its disk`, async (t) => {
    const { repair } = await nodesWith(t, (id) => (id === 1 ? state : SERVING))
    const [running, stopped] = [await repair(), await repair({ hasProcess: false })]
    assert.deepEqual([running.stop, stopped.stop], [['raft-node1'], []])
    assert.deepEqual([running.actions, running.losses], [stopped.actions, stopped.losses])
    assert.match(running.losses.join(), /^raft-node1 holds data of cluster \S+ Writes/)
    assert.match(`${running.comparisons}`, /now: .*, 6 tracks\. Afterwards: .*, 9 tracks\.$/)
  })
}
