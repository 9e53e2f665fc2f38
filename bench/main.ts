import { spawnSync } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import type { Effort } from './compare.ts'
import { benchIdle } from './idle.ts'
import { machine } from './machine.ts'
import { benchRaft, type Measured } from './raft.ts'
import { fileOf, isShown, type Result, report, textOf } from './report.ts'
import { benchTimeline } from './timeline.ts'
import { benchTwoPhaseCommit } from './two-phase-commit.ts'

const USAGE = `npm run bench -- raft [--vs etcd|record] [--quick] [--out FILE.json]
npm run bench -- 2pc [--vs postgres|record] [--quick] [--out FILE.json]
  measures one half of this project, alone or in turn with another system
  --vs record  compares it with itself while it records what happens
  --quick      takes two minutes in place of twelve, and leaves out the failover
  --seconds N  of each measurement, or longer if a caller needs that for three calls
  --rounds N   how often each is repeated, even if that takes more than two minutes
  --out FILE   writes the result. docs/PERFORMANCE.md shows docs/results/raft-node24.json and docs/results/2pc-node24.json, and
               is made anew with them
npm run bench -- idle     starts both clusters with Docker, and measures what they need while nobody uses them
npm run bench -- timeline measures where the time of one delete goes
npm run bench -- report   makes the tables of docs/PERFORMANCE.md anew from these files`

const ROOT = join(import.meta.dirname, '../..')

// The speed of a shared machine changes within a second, so many short rounds say more than a few long ones.
const LONG: Effort = { seconds: 1.5, rounds: 24, until: Number.POSITIVE_INFINITY, failovers: 21 }
/** The rest of the two minutes is for the last round and the end. */
const QUICK: Effort = { seconds: 0.1, rounds: 50, until: 110, failovers: 0 }

interface Half {
  readonly peer: string
  run(versus: string | undefined, effort: Effort): Promise<Measured>
}

const HALVES: Readonly<Record<Result['bench'], Half>> = {
  raft: { peer: 'etcd', run: benchRaft },
  '2pc': { peer: 'postgres', run: benchTwoPhaseCommit },
}

/** Throws an error for people if the words make no sense. */
function read(words: readonly string[], { peer }: Half) {
  const { values } = parseArgs({
    args: [...words],
    options: {
      vs: { type: 'string' },
      quick: { type: 'boolean', default: false },
      seconds: { type: 'string' },
      rounds: { type: 'string' },
      out: { type: 'string' },
    },
  })
  const { quick, vs, out } = values
  if (vs !== undefined && vs !== peer && vs !== 'record') {
    throw new Error(`--vs takes ${peer} or record, not ${vs}`)
  }
  const usual = quick ? QUICK : LONG
  const seconds = Number(values.seconds ?? usual.seconds)
  const rounds = Number(values.rounds ?? usual.rounds)
  if (!(seconds > 0)) throw new Error(`--seconds takes a number above 0, not ${values.seconds}`)
  if (!(Number.isSafeInteger(rounds) && rounds > 0)) {
    throw new Error(`--rounds takes a whole number above 0, not ${values.rounds}`)
  }
  const until = values.rounds === undefined ? usual.until : LONG.until
  return { versus: vs, out, effort: { ...usual, seconds, rounds, until } }
}

const [, , what = '', ...words] = process.argv
if (what === 'raft' || what === '2pc') await measure(what)
else if (what === 'idle') await benchIdle(60)
else if (what === 'timeline') {
  build()
  await benchTimeline(1000)
} else if (what === 'report') report(ROOT, { check: false })
else wrong('')

async function measure(bench: Result['bench']): Promise<void> {
  let options: ReturnType<typeof read>
  try {
    options = read(words, HALVES[bench])
  } catch (error) {
    return wrong(error instanceof Error ? error.message : String(error))
  }
  const { versus, effort, out } = options
  build()
  const measured = await HALVES[bench].run(versus, effort)
  const result: Result = { bench, machine: machine(), seconds: effort.seconds, ...measured }
  console.log(`${textOf(result)}\n`)
  if (out !== undefined) {
    writeFileSync(out, fileOf(result))
    if (isShown(ROOT, out)) report(ROOT, { check: false })
  }
  console.log(JSON.stringify(result))
}

/** The nodes run from the build that is shipped. It is made here, so that its time counts towards the two minutes. */
function build(): void {
  const command = [join(ROOT, 'scripts/build.mjs'), '--unless-fresh']
  const { status } = spawnSync(process.execPath, command, { stdio: 'inherit' })
  if (status !== 0) process.exit(status ?? 1)
}

/** Prints the usage and ends with 2. */
function wrong(why: string): void {
  console.error(why === '' ? USAGE : `${why}\n\n${USAGE}`)
  process.exitCode = 2
}
