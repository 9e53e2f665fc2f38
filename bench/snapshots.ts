import { progress } from './compare.ts'
import { ask, Load } from './load/load.ts'
import type { SnapshotsOptions } from './options.ts'
import type { Fact, Measured } from './raft.ts'
import { Library, ourProgram, type Program } from './systems/library.ts'
import type { Stalls } from './systems/library-node.ts'

const KEYS = [100_000, 3_000_000]
/** Enough for a snapshot of the large state on every node. */
const WRITES = 3_000_000

const FACTS = {
  loadMicros: ['CPU time of all nodes for a new key, 4,096 at a time', 'µs'],
  writeMicros: ['CPU time of all nodes for a write, 256 at a time', 'µs'],
  stallMs: ['the longest stall of a program during these writes, in CPU time', 'ms'],
  slowestMs: ['the slowest write', 'ms'],
  snapshots: ['snapshots of all nodes', 'taken'],
  electionTimeouts: ['election timeouts', 'in all'],
} as const

type Figures = Record<keyof typeof FACTS, number>

/** Fills examples/key-value with a small state and with a large one, and overwrites it. Each value has 100 bytes. */
export async function benchSnapshots({ nodes }: SnapshotsOptions): Promise<Measured> {
  const program = ourProgram('watched')
  const found: [string, Figures][] = []
  for (const keys of KEYS)
    found.push([`at ${keys.toLocaleString('en-US')} keys`, await measure(program, nodes, keys)])
  progress('')
  const facts = Object.entries(FACTS).map(([key, [what, unit]]): Fact => {
    const figures = found.map(([name, all]) => [name, all[key as keyof Figures]] as const)
    return { what, unit, figures: Object.fromEntries(figures) }
  })
  const name = `${program.name} on ${nodes === 1 ? 'one node' : `${nodes} nodes`}`
  return { rounds: 0, versions: { [name]: program.version }, rows: [], facts }
}

async function measure(program: Program, size: number, names: number): Promise<Figures> {
  const system = await Library.start(program, size)
  try {
    const write = async (atATime: number, calls: number) => {
      progress(`${names} keys: ${calls} writes, ${atATime} at a time`)
      const work = { operation: 'write', label: '', atATime, length: { calls }, names } as const
      return new Load(system).run({ ...work, nodes: [await system.leader()] })
    }
    const askAll = () => Promise.all(system.programs.map((each) => ask<Stalls>(each, 'stalls?')))
    const filled = await write(4096, names)
    await system.leader()
    await askAll()
    const steady = await write(256, WRITES)
    const all = await askAll()
    const sum = (key: keyof Stalls) => all.reduce((total, each) => total + each[key], 0)
    return {
      loadMicros: filled.serverMicros,
      writeMicros: steady.serverMicros,
      stallMs: Math.max(...all.map(({ stallMs }) => stallMs)),
      slowestMs: steady.latencies.maxValue / 1000,
      snapshots: sum('snapshots'),
      electionTimeouts: sum('electionTimeouts'),
    }
  } finally {
    await system.stop()
  }
}
