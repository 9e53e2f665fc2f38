import assert from 'node:assert/strict'
import { rm } from 'node:fs/promises'
import { type TestContext, test } from 'node:test'
import { temporaryFolder } from '../../test/support/leftovers.ts'
import { FakeCluster } from '../client/test/fake-cluster.ts'
import { maintenance } from './maintenance.ts'
import { exampleLog, OLD_CLUSTER, oldDisk, PEERS } from './test/disks.ts'

const members = [1, 2, 3, 4, 5].map((id) => ({ id, address: `node${id}:50050`, voter: true }))
const USUAL = { version: '2.3.0', term: 4, lastLogTerm: 3, lastLogIndex: 13, members }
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
  const diagnose = () => maintenance.diagnose(inventory, { verify: false })
  return {
    directory: env.DATA_DIR,
    diagnose,
    doctor: async () => (await diagnose()).map(({ text }) => text).join('\n'),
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
] as const) {
  const gives = `${count ?? 'no count'} for a node that ${what}`

  test(`among several clusters, doctor gives ${gives}`, async (t) => {
    const { doctor } = await nodesWith(t, (id) => (id === 1 ? state : SERVING))
    const said = await doctor()
    const uncounted = what === 'has restarted' ? 'content not known yet' : 'in use'
    assert(said.includes(`(raft-node1; ${count === '6 tracks' ? count : uncounted})`), said)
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
      `On the disk of raft-node1 now: ${position}, 6 tracks. Afterwards: a new cluster, entry 13 of term 3${count ? `, ${count}` : ''}.`,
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

/** A node of a cluster that has applied its log, and has never had a write. */
const EMPTY = { clusterId: 'c', leaderId: 2, lastLogIndex: 2, lastApplied: 2, stateHash: '0' }
/** It knows no leader, and has not applied its last entry. */
const RESTARTED = { ...EMPTY, role: 'follower', leaderId: 0, lastLogIndex: 3 }
const WITHOUT_FIVE = { members: members.slice(0, 4) }

for (const [what, stateOf] of [
  ['has no leader', () => RESTARTED],
  [
    'has a leader, and a removed node that was restarted',
    (id: number) => ({ ...(id === 5 ? RESTARTED : EMPTY), ...WITHOUT_FIVE }),
  ],
] as const) {
  for (const [how, own, hasProcess] of [
    ['runs on them', APPLIED, true],
    ['is stopped', APPLIED, false],
    ['has restarted on them', {}, true],
    ['has got them in place of its files', { ...RESTARTED, diskState: 'lost' }, true],
  ] as const) {
    test(`repair keeps the songs of a node that ${how}, while the other cluster may be empty and ${what}`, async (t) => {
      const { repair } = await nodesWith(t, (id) => (id === 1 ? own : stateOf(id)))
      await assert.rejects(repair({ hasProcess }), {
        message: /^Cluster c may be empty: no node of it shows a write yet\. raft-node1 keeps its/,
        next: [{ do: 'inspect', node: 'raft-node1' }],
      })
    })
  }

  test(`a foreign disk is repaired once one node shows a write, in a cluster that ${what}`, async (t) => {
    const { repair } = await nodesWith(t, (id) =>
      id === 1 ? APPLIED : { ...stateOf(id), ...(id === 3 && { stateHash: 'ab' }) },
    )
    const { actions, losses } = await repair()
    assert.match(actions.join(), /gets an empty disk of cluster c\./)
    assert.match(losses.join(), /^raft-node1 holds data of cluster/)
  })

  test(`a disk without writes is repaired while the cluster may be empty and ${what}`, async (t) => {
    const { repair, directory } = await nodesWith(t, stateOf)
    await rm(directory, { recursive: true })
    await oldDisk(directory, { entries: exampleLog().slice(0, 2) })
    const { actions, losses } = await repair({ hasProcess: false })
    assert.match(actions.join(), /gets an empty disk of cluster c\./)
    assert.deepEqual(losses, [])
  })
}

test('a disk of the cluster itself is refilled while that cluster may be empty', async (t) => {
  const { repair, directory } = await nodesWith(t, (id) => ({
    ...(id === 1 ? RESTARTED : EMPTY),
    clusterId: OLD_CLUSTER,
    members: members.slice(1),
  }))
  await rm(directory, { recursive: true })
  await oldDisk(directory, { entries: exampleLog().slice(0, 3) })
  const { actions } = await repair()
  assert.match(actions.join(), new RegExp(`gets an empty disk of cluster ${OLD_CLUSTER}\\.`))
})

test('doctor calls a cluster that may be empty neither in use nor empty, and advises no repair for it', async (t) => {
  const { diagnose } = await nodesWith(t, (id) =>
    id === 1 ? APPLIED : { ...(id === 5 ? RESTARTED : EMPTY), ...WITHOUT_FIVE },
  )
  const found = await diagnose()
  const said = found.map(({ text }) => text).join('\n')
  assert.match(said, /raft-node5; content not known yet\)/)
  assert.doesNotMatch(said, /in use|empty|no leader/)
  assert(found.every(({ next }) => next.every((step) => step.do !== 'repair')))
})

test('once the other cluster is known to be empty, repair goes on with the songs', async (t) => {
  const { repair } = await nodesWith(t, (id) => (id === 1 ? APPLIED : EMPTY))
  assert.match((await repair()).actions.join(), /^raft-node1 becomes the only member/)
})
