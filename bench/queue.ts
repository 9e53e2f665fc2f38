import { writeFileSync } from 'node:fs'
import type { Operation } from '../music-raft/queue/command.ts'
import { QueueMachine } from '../music-raft/queue/queue.ts'
import { newTrack } from '../music-raft/queue/test/tracks.ts'
import { DEFAULT_LIMITS } from '../music-raft/queue/validate.ts'
import { encodeSnapshot, SnapshotReader } from '../music-raft/server/wire/queue-snapshot.ts'
import { machine } from './machine.ts'
import { table } from './report.ts'

const SIZES = [1000, 3000, 10_000, 30_000, 100_000]
const CALLS = 5000
/**
 * Each measurement is made so often, and the shortest time counts: other work of the machine can only add time.
 */
const ROUNDS = 7
const { maxTracks, maxHistory, maxSessions } = DEFAULT_LIMITS

const FIGURES = [
  ['add and play µs', 1],
  ['vote µs', 1],
  ['page of 50 µs', 1],
  ['snapshot ms', 0],
  ['longest stop for it ms', 1],
  ['reading it ms', 0],
  ['longest stop for that ms', 1],
] as const

type Row = Readonly<Record<(typeof FIGURES)[number][0], number>>

/** `npm run bench -- queue`: CPU time of the state machine alone, as the queue grows. */
export function benchQueue(out: string | undefined): void {
  measure(1000) // so that V8 has compiled everything
  const rows = SIZES.map((size) => ({ size, row: measure(size) }))
  const titles = ['tracks', ...FIGURES.map(([name]) => name)]
  const cells = rows.map(({ size, row }) => [
    String(size),
    ...FIGURES.map(([name, digits]) => row[name].toFixed(digits)),
  ])
  const figures = rows.flatMap(({ size, row }) =>
    FIGURES.map(([name]) => [`queue.${size}.${name}`, row[name]]),
  )
  const result = JSON.stringify({
    bench: 'queue',
    machine: machine(),
    figures: Object.fromEntries(figures),
  })
  console.log(`${table([titles, ...cells])}\n\n${result}`)
  if (out !== undefined) writeFileSync(out, `${result}\n`)
}

function measure(size: number): Row {
  const queue = new QueueMachine()
  let request = 0
  const apply = (operation: Operation) => {
    request += 1
    const identity = { clientId: client(request % maxSessions), requestId: request, maxSessions }
    queue.apply({ identity, operation })
  }
  let added = 0
  const add = () => {
    added += 1
    const texts = { title: `Song number ${added}`, artist: `Artist ${added % 5000}` }
    const track = newTrack({ id: `${added}`, ...texts, duration: 200 })
    apply({ kind: 'ADD', ...track, maxTracks: maxTracks + 1 })
  }
  while (added < size) add()
  // Votes as in a real queue: most tracks have none, and few have many.
  for (let i = 1; i <= size; i++) if (i % 10 === 0) apply({ kind: 'VOTE', id: `${i}`, up: true })
  const some = (i: number) => (i * 331_999) % size
  const vote = cost((i) => apply({ kind: 'VOTE', id: `${some(i) + 1}`, up: i % 3 > 0 }))
  const page = cost((i) => queue.queuePage({ offset: some(i), limit: 50 }))
  const taken = best(() => steps(taking(queue, [])))
  const chunks: Buffer[] = []
  for (const _ of taking(queue, chunks));
  const read = best(() => steps(reading(chunks)))
  const addAndPlay = cost(() => {
    add()
    apply({ kind: 'PLAY', maxHistory })
  })
  return {
    'add and play µs': addAndPlay,
    'vote µs': vote,
    'page of 50 µs': page,
    'snapshot ms': taken.all,
    'longest stop for it ms': taken.longest,
    'reading it ms': read.all,
    'longest stop for that ms': read.longest,
  }
}

/** Takes a snapshot like a node, which does other work at each `yield`. */
function* taking(queue: QueueMachine, chunks: Buffer[]): Generator<void> {
  const snapshot = queue.snapshot()
  yield
  for (const chunk of encodeSnapshot(snapshot)) {
    chunks.push(chunk)
    yield
  }
}

function* reading(chunks: readonly Buffer[]): Generator<void> {
  const reader = new SnapshotReader()
  for (const chunk of chunks) {
    reader.push(chunk)
    yield
  }
  new QueueMachine(reader.finish())
  yield
}

const client = (n: number) => `00000000-0000-4000-8000-${n.toString(16).padStart(12, '0')}`

function cpuMicros(): number {
  const { user, system } = process.cpuUsage()
  return user + system
}

/** Microseconds of CPU time for each call. */
function cost(call: (i: number) => void): number {
  let least = Number.POSITIVE_INFINITY
  for (let i = 0, round = 0; round < ROUNDS; round++) {
    const before = cpuMicros()
    for (const end = i + CALLS; i < end; i++) call(i)
    least = Math.min(least, (cpuMicros() - before) / CALLS)
  }
  return least
}

interface Steps {
  readonly longest: number
  readonly all: number
}

/** Milliseconds of CPU time of the longest step, and of all steps. */
function steps(work: Iterable<void>): Steps {
  let [longest, all, before] = [0, 0, cpuMicros()]
  for (const _ of work) {
    const took = (cpuMicros() - before) / 1000
    longest = Math.max(longest, took)
    all += took
    before = cpuMicros()
  }
  return { longest, all }
}

function best(run: () => Steps): Steps {
  const runs = Array.from({ length: ROUNDS }, run)
  return {
    longest: Math.min(...runs.map(({ longest }) => longest)),
    all: Math.min(...runs.map(({ all }) => all)),
  }
}
