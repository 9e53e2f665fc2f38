// Nodes start before their disks are mounted, and begin empty. Then the disks come.
import assert from 'node:assert/strict'
import { mkdir, readdir, rename } from 'node:fs/promises'
import { join } from 'node:path'
import { test } from 'node:test'
import { setTimeout as sleep } from 'node:timers/promises'
import { isLocal } from '../../common/operator/maintenance.ts'
import { guardedPlan } from '../../music-raft/operator/maintenance.ts'
import * as music from '../../music-raft/operator/survey.ts'
import { assess } from '../../picture-2pc/operator/assessment.ts'
import { executable } from '../../picture-2pc/operator/execute.ts'
import { planRepair } from '../../picture-2pc/operator/plan.ts'
import * as pictures from '../../picture-2pc/operator/survey.ts'
import { eventually } from '../support/child.ts'
import { filesBelow } from '../support/files-below.ts'
import { needsLinux } from '../support/needs.ts'
import { MUSIC_NODES, PICTURE_NODES } from '../support/situations.ts'
import { needsThorough } from '../support/thorough.ts'
import { ALL } from './disasters.ts'
import { untilIdle } from './idle.ts'
import { Installation } from './installation.ts'
import { Operator } from './operator.ts'
import { inventoryOf } from './survey-check.ts'
import { missing, write } from './users.ts'
import { pasteWayBack } from './way-back.ts'

const CLUSTERS = ['2pc', 'raft'] as const
const NAMES = ['one', 'two', 'three']

/** Resolves when the nodes run on empty disks. The result mounts the right ones. */
async function startUnmounted(
  at: Installation,
  settings: NodeJS.ProcessEnv = {},
): Promise<(options?: { isIdle: boolean }) => Promise<void>> {
  await at.start()
  for (const cluster of CLUSTERS) for (const name of NAMES) await write(at, cluster, name)
  await at.stop()
  const move = async (from: string, to: string) => {
    await mkdir(to, { recursive: true })
    for (const node of ALL) await rename(join(from, node), join(to, node))
  }
  await move(at.data, join(at.folder, 'unmounted'))
  Object.assign(at.settings, settings)
  // An election would make them write.
  Object.assign(at.settings, { ELECTION_TIMEOUT_MIN_MS: '5000', ELECTION_TIMEOUT_MAX_MS: '8000' })
  await at.start()
  await eventually('the empty clusters are healthy', async (see) => see(await at.doctor()).healthy)
  return async (options) => {
    if (!options?.isIdle) await untilIdle(at)
    await move(at.data, join(at.folder, 'hidden'))
    await move(join(at.folder, 'unmounted'), at.data)
  }
}

async function assertWhole(at: Installation): Promise<void> {
  const operator = new Operator(at, '', { obey: () => sleep(1000, true) }) // a start may be slow
  await operator.heal()
  assert.deepEqual([...operator.accepted], [])
  for (const cluster of CLUSTERS) assert.deepEqual(await missing(at, cluster, NAMES), [], cluster)
}

test('if nodes start on empty folders and their disks are mounted later, doctor advises a restart, repair refuses to run, and nothing is lost', async () => {
  await using at = await Installation.create()
  await (await startUnmounted(at))()
  const { clusters } = await at.doctor()
  assert.deepEqual(
    clusters.map(({ findings }) => findings.map(({ code, nodes }) => `${code} ${nodes}`)),
    [[`disk-not-read ${PICTURE_NODES}`], [`disk-not-read ${MUSIC_NODES}`]],
  )
  for (const node of ['http-node1', 'grpc-node2', 'raft-node3']) {
    const { code, text } = await at.run(['repair', node, '--yes'])
    assert.equal(code, 1)
    assert.match(text, /a restart reads it/)
  }
  await assertWhole(at)
})

test('if a Raft node’s real disk is mounted only after the node has started, the node exits without damaging the data on that disk', {
  skip: needsThorough,
}, async () => {
  await using at = await Installation.create()
  const mount = await startUnmounted(at, { SNAPSHOT_INTERVAL_MS: '60000' })
  await mount()
  const hasEnded = (node: string) =>
    at.transcript.join('').includes(`${node} is dead: exit code 74`)
  await eventually('all music nodes end', () => MUSIC_NODES.every(hasEnded), 120_000)
  await at.stop()
  await at.start()
  await assertWhole(at)
})

// The enumerations check the same over their models.
test('if a node’s real disk is mounted only after the node started empty, the repair command warns that overwriting that disk loses data', {
  skip: needsThorough,
}, async () => {
  await using at = await Installation.create()
  await (await startUnmounted(at))()
  const ofMusic = await inventoryOf(at, 'raft')
  const found = await music.survey(ofMusic)
  const blind = { ...found, nodes: found.nodes.map((node) => ({ ...node, replacedBy: null })) }
  const first = ofMusic.nodes.find(isLocal) ?? assert.fail()
  const plan = await guardedPlan(ofMusic, blind, first, { from: null })
  assert.equal(plan.losses.length, 5)
  assert.match(
    `${plan.comparisons}`,
    /raft-node1 now: cluster .*, 3 tracks\. Afterwards: .*, 0 tracks/,
  )

  // From a container, the disks of the other nodes cannot be read. They refuse by themselves.
  await assert.rejects(
    music.callAdmin(ofMusic, 'raft-node2', (admin, options) =>
      admin.unary('SaveState', {}, options),
    ),
    /holds data that its new content lacks: .* 3 tracks/,
  )

  const ofPictures = await inventoryOf(at, '2pc')
  const {
    coordinator: { replacedBy: _, ...coordinator },
    participants,
  } = await pictures.survey(ofPictures)
  const cluster = assess({
    coordinator,
    participants: participants.map(({ replacedBy: _, ...it }) => it),
  })
  for (const node of ofPictures.nodes.filter(isLocal)) {
    const planned = planRepair(cluster, node.name, null)
    assert.deepEqual(planned.kind === 'repair' && planned.losses, [], 'the plan sees no loss')
    const { losses } = await executable(ofPictures, cluster, node, planned)
    assert.match(`${losses}`, /holds data that its new content lacks: .*(3 pictures|with commits)/)
  }
  await assertWhole(at)
})

test('a repair aborts if a disk is mounted on the node’s data folder after the repair plan was shown to the operator', async () => {
  await using at = await Installation.create()
  const mount = await startUnmounted(at)
  await untilIdle(at)
  for (const node of ALL) await rename(join(at.data, node), join(at.folder, `deleted-${node}`))
  const plans = []
  for (const [cluster, half] of [
    ['2pc', 'picture-2pc'],
    ['raft', 'music-raft'],
  ] as const) {
    const inventory = await inventoryOf(at, cluster)
    const { maintenance } = await import(`../../${half}/operator/maintenance.js`)
    plans.push(await maintenance.planRepair(inventory, inventory.nodes[0], { from: null }))
  }
  for (const node of ALL) await mkdir(join(at.data, node))
  await mount({ isIdle: true })
  for (const plan of plans) {
    assert.deepEqual(plan.losses, [])
    await assert.rejects(plan.saveState(), /the disk has changed since the plan was shown/)
  }
  await assertWhole(at)
})

test('if nodes took writes before their real disks were mounted, the repair command overwrites those disks only with consent, and reversibly', {
  skip: needsLinux,
}, async () => {
  await using at = await Installation.create()
  const mount = await startUnmounted(at)
  for (const cluster of CLUSTERS) await write(at, cluster, 'meanwhile')
  await mount()
  for (const node of ['raft-node1', ...PICTURE_NODES]) {
    const { code, text } = await at.run(['repair', node, '--yes'])
    assert.equal(code, 1, text)
    assert.match(text, /! The disk of \S+ holds data that its new content lacks/)
  }
  for (const node of ['raft-node1', 'http-node1', 'grpc-node1']) {
    assert.match(await at.succeed('repair', node, '--i-understand'), /before-re(pair|fill)-1/)
  }
  await at.stop()

  for (const node of ALL) {
    const cwd = join(at.data, node)
    const kept = (await readdir(cwd)).find((name) => name.startsWith('before-'))
    if (kept === undefined) continue
    assert.equal(pasteWayBack(cwd, kept), 0)
    const files = filesBelow(cwd)
    assert.notEqual(pasteWayBack(cwd, kept), 0)
    assert.deepEqual(filesBelow(cwd), files)
  }
  await at.start()
  await assertWhole(at)
})
