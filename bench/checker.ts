import { FORGOTTEN_ANSWERS } from '../exercises/test/asks-peers.ts'
import { RIGHT } from '../exercises/test/right.ts'
import { type Sample, verdictOf } from '../exercises/test/samples.ts'
import { HELD_REPLIES, WRONG } from '../exercises/test/wrong.ts'
import { diagramOf } from '../exercises/verdict/diagram.ts'
import { machine } from './machine.ts'
import { table } from './report.ts'
import { spreadOf } from './rows.ts'

/** `npm run bench -- checker`: CPU time of the search, for the solutions that the checker's tests use. */
export function benchChecker(): void {
  const passes = RIGHT.map((right) => [right.name, measure(right).seconds] as const)
  const failures = [...WRONG, ...HELD_REPLIES, ...FORGOTTEN_ANSWERS].map(measure)
  const seconds = spreadOf(failures.map((failure) => failure.seconds)).median
  const diagramRows = spreadOf(failures.map((failure) => failure.diagramRows)).median
  const times = [...passes, [`median of ${failures.length} wrong solutions`, seconds] as const]
  const cells = times.map(([name, time]) => [name, time.toFixed(1)])
  console.log(table([['solution', 'CPU s'], ...cells]))
  console.log(`\nThe median counter-example has ${diagramRows} rows.\n`)
  const figures = { ...Object.fromEntries(times), diagramRows }
  console.log(JSON.stringify({ bench: 'checker', machine: machine(), figures }))
}

function measure(solution: Sample): { readonly seconds: number; readonly diagramRows: number } {
  const before = process.cpuUsage()
  const { run } = verdictOf(solution)
  const { user, system } = process.cpuUsage(before)
  const diagramRows = run === null ? 0 : diagramOf(run).rows.length
  return { seconds: (user + system) / 1e6, diagramRows }
}
