import assert from 'node:assert/strict'
import { test } from 'node:test'
import { PICTURE_NODES, type Situation, situations } from '../../test/support/situations.ts'
import { sampleOf } from '../../test/support/thorough.ts'
import { planCopy } from './plan-participant.ts'
import { Checker, isFirstOfItsKind, PRODUCT } from './test/follow.ts'

function* upToTwo(): Generator<Situation> {
  for (const count of [0, 1]) yield* situations(PICTURE_NODES, count)
  yield* sampleOf(situations(PICTURE_NODES, 2), 13)
}

// enumeration.long.test.ts tries all situations with two troubled nodes, and every `--from` in each.
test('with up to two faulty nodes, the doctor command’s repair advice never loops, loses data silently, or calls a broken cluster healthy', () => {
  const checker = new Checker()
  for (const situation of upToTwo()) checker.check(situation, isFirstOfItsKind(situation))
})

test('repair loses no data silently with three faults at once: a hung coordinator, a deleted participant disk, and a disk of another cluster', () => {
  new Checker().check({
    'http-node1': { disk: 'sound', process: 'hangs' },
    'grpc-node1': { disk: 'foreign', process: 'runs' },
    'grpc-node2': { disk: 'deleted', process: 'runs' },
  })
})

test('repair causes no silent data loss if the coordinator’s log is damaged and two participants, one of them hung, have empty disks', () => {
  new Checker().check({
    'http-node1': { disk: 'damaged-log', process: 'runs' },
    'grpc-node1': { disk: 'empty', process: 'runs' },
    'grpc-node2': { disk: 'empty', process: 'hangs' },
  })
})

test('repair causes no silent data loss if one participant’s disk is deleted, one has another cluster’s disk, and the intact one is stopped', () => {
  new Checker().check({
    'grpc-node1': { disk: 'deleted', process: 'runs' },
    'grpc-node2': { disk: 'foreign', process: 'runs' },
    'grpc-node3': { disk: 'sound', process: 'stopped' },
  })
})

const MOUNTED_LATE: Situation = Object.fromEntries(
  PICTURE_NODES.map((name) => [name, { disk: 'mounted-late', process: 'runs' }]),
)

/** It does not read the disk under a running node. */
const BLIND: Partial<typeof PRODUCT> = {
  assess: ({ coordinator: { replacedBy: _, ...coordinator }, participants }) =>
    PRODUCT.assess({
      coordinator,
      participants: participants.map(({ replacedBy: _, ...it }) => it),
    }),
}

test('the doctor command’s repair advice loses no data if every node was started before its data volume was mounted', () => {
  new Checker().check(MOUNTED_LATE)
})

const FAULTS: Record<string, [Partial<typeof PRODUCT>, Situation, RegExp]> = {
  'two foreign disks outvote the one that the coordinator vouches for': [
    {
      assess: ({ coordinator, participants }) => ({
        ...PRODUCT.assess({ coordinator: { ...coordinator, log: null }, participants }),
        rivals: [],
      }),
    },
    {
      'grpc-node1': { disk: 'foreign', process: 'runs' },
      'grpc-node2': { disk: 'foreign', process: 'runs' },
    },
    // The foreign disks are taken for the right ones, and the real coordinator refuses them again and again.
    /no end: the advice goes in a circle/,
  ],
  'a damaged participant is emptied by a repair from itself': [
    {
      planRepair: (cluster, name, from) => {
        const own = cluster.participants.find((each) => each.name === name)
        const isEmptied = from === name && own?.content === null
        return isEmptied ? planCopy(cluster, own, null) : PRODUCT.planRepair(cluster, name, from)
      },
    },
    { 'grpc-node1': { disk: 'damaged-log', process: 'stopped' } },
    /harm: the plan says that no disk has the pictures/,
  ],
  // The guard has named this loss, but only the survey could have avoided it.
  'the survey does not read the disk under a running node': [
    BLIND,
    MOUNTED_LATE,
    /doctor recommends a loss that can be avoided/,
  ],
  'neither the survey nor the guard reads that disk': [
    { ...BLIND, guard: () => [] },
    MOUNTED_LATE,
    /harm: the last copy/,
  ],
  'the guard objects to every old copy': [
    { guard: (_, old) => (old?.hasWrites ? ['a loss'] : []) },
    { 'grpc-node1': { disk: 'old-copy', process: 'runs' } },
    /the guard stops a harmless repair/,
  ],
  '--verify reads no log': [
    {
      survey: (world, place, verify) => {
        const { coordinator, participants } = PRODUCT.survey(world, place, verify)
        const unread = PRODUCT.survey(world, place, false)
        return {
          coordinator: { ...coordinator, disk: unread.coordinator.disk },
          participants: participants.map((each, at) => ({
            ...each,
            disk: unread.participants[at]?.disk ?? null,
          })),
        }
      },
    },
    { 'http-node1': { disk: 'damaged-log', process: 'runs' } },
    /not healthy: the cluster does not start again/,
  ],
  'a repair keeps no file, so a disk that is 55 % full is too small': [
    {
      assess: ({ coordinator, participants }) =>
        PRODUCT.assess({
          coordinator,
          participants: participants.map((each) => ({ ...each, files: null })),
        }),
    },
    { 'grpc-node1': { disk: 'old-copy', process: 'runs' } },
    /no end: there is room for the repair/,
  ],
  'a node whose folder was deleted is stopped before its memory is saved': [
    { planRepair: (...given) => ({ ...PRODUCT.planRepair(...given), savesState: false }) },
    { 'http-node1': { disk: 'deleted', process: 'runs' } },
    /harm: the last copy of the idempotency keys/,
  ],
  'a node that hangs is started': [
    {
      diagnose: (cluster) =>
        PRODUCT.diagnose(cluster).map((finding) => ({
          ...finding,
          next: finding.next.map((step) =>
            step.do === 'restart' ? { ...step, do: 'start' } : step,
          ),
        })),
    },
    { 'grpc-node2': { disk: 'sound', process: 'hangs' } },
    /no end: the advice goes in a circle/,
  ],
}

for (const [fault, [product, situation, complaint]] of Object.entries(FAULTS)) {
  test(`model checking the repair advice of the doctor command catches this injected bug: ${fault}`, () => {
    assert.throws(() => new Checker(product).check(situation), complaint)
  })
}
