import { Comparison, type Task, withSystems } from './compare.ts'
import type { Options } from './options.ts'
import type { Fact, Measured } from './raft.ts'
import { spreadOf } from './rows.ts'
import { Etcd } from './systems/etcd.ts'
import { hashicorpProgram, Library, ourProgram, type Program } from './systems/library.ts'
import { NODE_INDEXES } from './systems/system.ts'

/** Both systems overwrite this many keys. Otherwise the faster one would be measured with the larger state. */
const KEYS = 10_000
const STARTS = 3

const WRITES: Task = {
  what: 'writes at the leader',
  operation: 'write',
  atATime: 1,
  warmUp: 500,
  names: KEYS,
}
const READS: Task = { what: 'reads at the leader', operation: 'read', atATime: 1, warmUp: 500 }
const MANY = { atATime: 256, warmUp: 4000 }
const AT_A_FOLLOWER: readonly Task[] = [
  { ...WRITES, what: 'writes at a follower' },
  { ...READS, what: 'reads at a follower' },
]
const TASKS: readonly Task[] = [WRITES, READS].flatMap((task): Task[] => [
  task,
  ...AT_A_FOLLOWER.filter(({ operation }) => operation === task.operation),
  { ...task, ...MANY },
  { ...task, ...MANY, what: `${task.operation}s at all nodes`, everywhere: true },
])

/** Measures `write` and `read` of examples/key-value in five programs. `versus`: beside `etcd` or `hashicorp`. */
export async function benchLibrary(
  { versus, before, effort, onlyCold }: Options,
  reversed: boolean,
): Promise<Measured> {
  const peer = versus === 'hashicorp' ? hashicorpProgram() : null
  const facts = peer === null ? [] : [await timeToStart([ourProgram(), peer])]
  // hashicorp/raft takes calls at its leader only.
  const isPossible = (task: Task) =>
    peer === null || (!task.everywhere && !AT_A_FOLLOWER.includes(task))
  const tasks = onlyCold ? [] : TASKS.filter(isPossible)
  const starts: (() => Promise<Library | Etcd>)[] = [() => Library.start(ourProgram())]
  if (versus === 'etcd') starts.push(() => Etcd.start())
  if (peer !== null) starts.push(() => Library.start(peer))
  if (before !== undefined)
    starts.push(() => Library.start({ ...ourProgram('plain', before), name: 'before' }))
  return withSystems(starts, reversed, async (systems) => {
    const comparison = new Comparison(systems, nodesFor)
    // The reads need what these calls write.
    const cold = await comparison.cold(WRITES, 'writes', reversed)
    await comparison.warm(tasks)
    const { rows, rounds } = await comparison.measure(tasks, effort)
    await comparison.stop()
    const versions = Object.fromEntries(systems.map(({ name, version }) => [name, version]))
    return { rounds, versions, rows: [cold, ...rows], facts }
  })
}

async function timeToStart(programs: readonly Program[]): Promise<Fact> {
  const times = new Map(programs.map(({ name }) => [name, [] as number[]]))
  for (let round = 0; round < STARTS; round += 1) {
    for (const program of programs) {
      const began = performance.now()
      const system = await Library.start(program)
      times.get(program.name)?.push(performance.now() - began)
      await system.stop()
    }
  }
  const figures = Object.fromEntries([...times].map(([name, all]) => [name, spreadOf(all).median]))
  return {
    what: 'from the start of a new cluster until it has committed an entry and all nodes are ready',
    unit: 'ms',
    figures,
  }
}

async function nodesFor(system: Library | Etcd, task: Task): Promise<readonly number[]> {
  const leader = await system.leader()
  if (task.everywhere) return NODE_INDEXES
  return [AT_A_FOLLOWER.includes(task) ? (leader + 1) % NODE_INDEXES.length : leader]
}
