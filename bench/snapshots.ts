import { Readable } from 'node:stream'
import type { AnyMachine } from '../music-raft/library/machine.ts'
import { Replica } from '../music-raft/library/replica.ts'
import { exampleMachine } from '../music-raft/library/test/example.ts'
import { table } from './report.ts'
import { spreadOf } from './rows.ts'

const KEYS = [10_000, 100_000, 1_000_000, 2_000_000]
const ROUNDS = 3

/** Measures for how long `save` and `load` of examples/key-value block the event loop. Each value has 100 bytes. */
export async function benchSnapshots(): Promise<void> {
  const machine = await exampleMachine()
  const lines = [['keys', 'snapshot, MB', 'save, ms', 'load, ms']]
  for (const keys of KEYS) {
    const saves: number[] = []
    const loads: number[] = []
    const timed: typeof machine = {
      ...machine,
      initial: () => new Map(Array.from({ length: keys }, (_, at) => rowAt(at))),
      load: (rows) => timeOf(loads, () => machine.load(rows)),
    }
    const replica = new Replica(timed as unknown as AnyMachine)
    let bytes = 0
    for (let round = 0; round < ROUNDS; round += 1) {
      const chunks = [...timeOf(saves, () => replica.snapshot())]
      bytes = chunks.reduce((sum, { length }) => sum + length, 0)
      await replica.restore(Readable.from(chunks))
    }
    const figures = [keys, bytes / 1e6, spreadOf(saves).median, spreadOf(loads).median]
    lines.push(figures.map((figure) => Math.round(figure).toLocaleString('en-US')))
  }
  console.log(table(lines))
}

function rowAt(at: number): [string, unknown] {
  return [`key-${at}`, String(at).padEnd(100, 'v')]
}

function timeOf<T>(times: number[], work: () => T): T {
  const began = performance.now()
  const result = work()
  times.push(performance.now() - began)
  return result
}
