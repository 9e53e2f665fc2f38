import assert from 'node:assert/strict'
import { test } from 'node:test'
import {
  MUSIC_NODES,
  type Situation,
  situations,
  type Trouble,
} from '../../test/support/situations.ts'
import type { Description, NodeDescription } from './description.ts'
import { ADVISOR, type Advisor, Enumeration } from './test/follow-advice.ts'

/** These nodes have the same trouble, and all others have `rest`, if it is given. */
function some(count: number, trouble: Trouble, rest?: Trouble): Situation {
  const all = MUSIC_NODES.map((name, at) => [name, at < count ? trouble : rest])
  return Object.fromEntries(all.filter(([, each]) => each !== undefined))
}

const DELETED: Trouble = { disk: 'deleted', process: 'runs' }
const MOUNTED_LATE: Trouble = { disk: 'mounted-late', process: 'runs' }
/** The disasters that need more than two troubled nodes. */
const DISASTERS = [
  some(1, DELETED, { disk: 'empty', process: 'stopped' }),
  some(5, DELETED),
  some(5, MOUNTED_LATE),
  some(5, { disk: 'swapped-foreign', process: 'runs' }),
  some(3, { disk: 'sound', process: 'late' }),
  some(3, { disk: 'sound', process: 'cut-off' }),
  some(3, { disk: 'empty', process: 'stopped' }),
  some(5, { disk: 'damaged-log', process: 'stopped' }),
  // Only its own container sees the late node. So a repair that doctor advises there is refused in another container.
  {
    'raft-node2': DELETED,
    'raft-node3': { disk: 'damaged-log', process: 'runs' },
    'raft-node5': { disk: 'sound', process: 'late' },
  } as const,
]

function enumerate(advisor: Advisor): Enumeration {
  const enumeration = new Enumeration({ advisor })
  for (const situation of DISASTERS) enumeration.check(situation)
  for (const count of [0, 1, 2]) {
    for (const situation of situations(MUSIC_NODES, count)) enumeration.check(situation)
  }
  return enumeration
}

test('with up to two faulty nodes, following the doctor command’s repair advice is safe, terminates, and ends in a correct health report', () => {
  const { taken } = enumerate(ADVISOR)
  for (const kind of ['start', 'restart', 'inspect', 'manual', 'save', 'refill', 'recover']) {
    assert(taken.has(kind), `no situation needed the step ${kind}`)
  }
})

/** An advisor to which every node looks like this. */
function seeing(change: (node: NodeDescription) => Partial<NodeDescription>): Advisor {
  const seen = (found: Description) => {
    return { ...found, nodes: found.nodes.map((node) => ({ ...node, ...change(node) })) }
  }
  return {
    ...ADVISOR,
    assess: (found) => ADVISOR.assess(seen(found)),
    findings: (found) => ADVISOR.findings(seen(found)),
    plan: (found, id, from) => ADVISOR.plan(seen(found), id, from),
  }
}

test('the doctor command gives valid recovery advice for a six-member cluster with three wiped disks, though configured with only five nodes', () => {
  const enumeration = new Enumeration({ size: { members: 6, listed: 5 } })
  enumeration.check(some(3, { disk: 'empty', process: 'runs' }))
  assert(enumeration.taken.has('recover'))
})

const BLIND = seeing(() => ({ replacedBy: null }))

test('if the doctor command overlooks a swapped disk and advises a repair that would lose data, the repair command’s own check stops it', () => {
  const enumeration = new Enumeration({ advisor: BLIND })
  enumeration.check(some(5, MOUNTED_LATE))
  assert(enumeration.taken.has('guard'))
})

const FAULTS: Record<string, readonly [Advisor, RegExp]> = {
  'a running node is believed to have its disk': [
    seeing(({ disk }) => (disk.kind === 'deleted' ? { disk: { kind: 'data' } } : {})),
    /the last copy of a write is gone|another node holds more/,
  ],
  'neither the survey nor the guard reads the disk under a running node': [
    { ...BLIND, guard: () => [] },
    /the last copy of a write is gone/,
  ],
  'the guard objects to every old copy': [
    { ...ADVISOR, guard: (_, old) => (old?.hasWrites ? ['a loss'] : []) },
    /the guard stops a harmless repair/,
  ],
  'a node is stopped without saving its state': [
    {
      ...ADVISOR,
      plan: (...args) => {
        const plan = ADVISOR.plan(...args)
        const saves = plan.kind === 'repair' && plan.change.kind === 'save'
        return saves ? { ...plan, change: { kind: 'empty' } } : plan
      },
    },
    /the last copy of a write is gone/,
  ],
  'a node that hangs is taken for a stopped one': [
    seeing(({ contact, isLocal }) =>
      contact === 'silent' && isLocal ? { contact: 'closed', hasProcess: false } : {},
    ),
    /the command has changed nothing/,
  ],
  'silence is taken for a lost majority': [
    {
      ...ADVISOR,
      findings: (found) => {
        const findings = ADVISOR.findings(found)
        if (!found.nodes.some(({ contact }) => contact === 'silent')) return findings
        const [gone] = findings
          .flatMap(({ alternatives = [] }) => alternatives)
          .filter(({ when }) => when.includes('gone for good'))
        return findings.map((finding) => ({ ...finding, next: gone?.steps ?? finding.next }))
      },
    },
    /it gives up a cluster that has a majority/,
  ],
}

for (const [fault, [advisor, complaint]] of Object.entries(FAULTS)) {
  test(`the model check of the doctor command’s repair advice catches this injected bug: ${fault}`, () => {
    assert.throws(() => enumerate(advisor), complaint)
  })
}
