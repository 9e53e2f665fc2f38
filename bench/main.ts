import { spawnSync } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { benchBuild } from './build.ts'
import { benchChecker } from './checker.ts'
import { benchIdle } from './idle.ts'
import { benchLibrary } from './library.ts'
import { machine } from './machine.ts'
import {
  buildsOptions,
  libraryOptions,
  type Options,
  photosOptions,
  queueOptions,
  raftOptions,
  recoveryOptions,
  snapshotsOptions,
  startOptions,
  twoPhaseCommitOptions,
} from './options.ts'
import { benchPhotos } from './photos.ts'
import { benchQueue } from './queue.ts'
import { benchRaft, type Measured } from './raft.ts'
import { benchRecovery } from './recovery.ts'
import { fileOf, isShown, type Result, report, reportCommand, textOf } from './report.ts'
import { repeat } from './runs.ts'
import { benchSnapshots } from './snapshots.ts'
import { benchStart } from './start.ts'
import { benchTimeline } from './timeline.ts'
import { benchTricks } from './tricks.ts'
import { benchTwoPhaseCommit } from './two-phase-commit.ts'

const USAGE = `npm run bench -- raft [--vs etcd|record] [--before DIR] [--quick] [--out FILE.json]
npm run bench -- 2pc [--vs postgres|record] [--before DIR] [--quick] [--out FILE.json]
  measures one half of this project, alone or in turn with another system
  --vs record   compares it with itself while it records what happens
  --before DIR  compares it with the build of another checkout of this repository
  --quick       takes two minutes in place of twelve, and leaves out the failover and the bulk load
  --seconds N   of each measurement, or longer if a caller needs that for three calls
  --rounds N    how often each is repeated, even if that takes more than two minutes
  --runs N      repeats all of it N times on new clusters, and gives the error between these runs. Also for library and photos
  --cold        measures only the first calls after a start, which need many runs. Also for library
  --out FILE    writes the result. docs/PERFORMANCE.md shows the files in docs/results, and is made anew with them
  raft --only PART,...      some of writes, reads, failover, bulk, memory
  raft --failovers N        how often a leader is killed
  raft --bulk-loads N       how often 100,000 songs are loaded into a new cluster
  raft --writes N           more writes before the memory is measured
  raft --load-processes N   that make the load
  2pc --concurrency N,...   deletes under way at a time (1,8,32,128)
npm run bench -- library [--vs hashicorp|etcd] [--before DIR] [--quick] [--seconds N] [--rounds N] [--out FILE.json]
  measures write and read of examples/key-value, inside five programs
npm run bench -- snapshots [--nodes N] [--out FILE.json]
  measures the cost of a write and the longest stall of its programs, with 100,000 keys and with 3 million
npm run bench -- recovery [--out FILE.json]
  measures the time and memory of recoverBackup, with 50,000 rows and with 500,000
npm run bench -- photos [--vs seaweedfs|record] [--before DIR] [--seconds N] [--rounds N] [--idle N] [--out FILE.json]
  measures uploads and downloads of 3 MB, in at most two minutes
  --idle N      then leaves the nodes idle for N seconds, and measures again
npm run bench -- start [--before DIR] [--runs N] [--out FILE.json]
  measures the time, CPU time and memory of npm start, five times
npm run bench -- compile [--before DIR] [--runs N]
  measures the CPU time of npm run build, five times. Nothing else may run on the machine
npm run bench -- builds --before DIR  is short for raft --only writes,reads --rounds 10 --before DIR
npm run bench -- queue [--out FILE]   measures the CPU time of the music queue alone, from 1,000 to 100,000 tracks
npm run bench -- checker              measures the CPU time of the checker of the exercises, for right and wrong solutions
npm run bench -- idle                 starts both clusters with Docker, and measures what they need while nobody uses them
npm run bench -- tricks               measures the nodes with and without each trick that tunes V8 or a library
npm run bench -- timeline             measures where the time of one delete goes
npm run bench -- report [--check]     makes the tables of docs/PERFORMANCE.md anew from the files of --out
  --check       changes nothing, and ends with 1 if the page differs`

const ROOT = join(import.meta.dirname, '../..')

const [, , what = '', ...words] = process.argv
if (what === 'raft') await measure('raft', read(raftOptions), benchRaft)
else if (what === 'builds') await measure('raft', read(buildsOptions), benchRaft)
else if (what === 'library') await measure('library', read(libraryOptions), benchLibrary)
else if (what === 'snapshots') await measure('library', read(snapshotsOptions), benchSnapshots)
else if (what === 'recovery') await measure('library', read(recoveryOptions), benchRecovery)
else if (what === '2pc') await measure('2pc', read(twoPhaseCommitOptions), benchTwoPhaseCommit)
else if (what === 'photos') await measure('photos', read(photosOptions), benchPhotos)
else if (what === 'start') await measure('start', read(startOptions), benchStart)
else if (what === 'compile') await measure('compile', read(startOptions), benchBuild)
else if (what === 'queue') benchQueue(read(queueOptions).out)
else if (what === 'checker') benchChecker()
else if (what === 'idle') await benchIdle(60)
else if (what === 'timeline') {
  build()
  await benchTimeline(1000)
} else if (what === 'tricks') {
  build()
  await benchTricks(ROOT)
} else if (what === 'report') process.exitCode = reportCommand(ROOT, words, console.log)
else wrong('')

function read<O>(parse: (words: readonly string[]) => O): O {
  try {
    return parse(words)
  } catch (error) {
    return wrong(error instanceof Error ? error.message : String(error))
  }
}

async function measure<O extends Options>(
  bench: Result['bench'],
  options: O,
  run: (options: O, reversed: boolean) => Promise<Measured>,
): Promise<void> {
  const { effort, out } = options
  build()
  const measured = await repeat(options.runs, (reversed) => run(options, reversed))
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
function wrong(why: string): never {
  console.error(why === '' ? USAGE : `${why}\n\n${USAGE}`)
  process.exit(2)
}
