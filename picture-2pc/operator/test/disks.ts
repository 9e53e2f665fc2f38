import assert from 'node:assert/strict'
import type { CoordinatorSnapshot } from '../../coordinator/driver.ts'
import type { HelloReply, Operation } from '../../protocol/messages.ts'
import type { ParticipantSnapshot } from '../../protocol/participant-state.ts'
import { Cores, PARTICIPANTS } from './cores.ts'

export const MB = 1e6
/** The pictures fill 55 % of it, so a second copy of them does not fit. */
export const DISK_BYTES = 100 * MB
/** Each picture of the model has its name as its checksum, and as the name of its file. */
export const SIZES: Readonly<Record<string, number>> = {
  early: 50 * MB,
  late: 5 * MB,
  deleted1: MB,
  deleted2: MB,
  foreign1: MB,
  foreign2: MB,
  foreign3: MB,
  foreign4: MB,
}

/** Equal values are one object, with a number. That makes it cheap to recognize a cluster that was seen before. */
export interface Interned<T> {
  readonly id: number
  readonly value: T
}

const interned = new Map<string, Interned<unknown>>()

export function intern<T>(value: T): Interned<T> {
  const key = JSON.stringify(value)
  const known = interned.get(key) ?? { id: interned.size, value }
  interned.set(key, known)
  return known as Interned<T>
}

/** The states of all nodes at one moment. */
export interface Moment {
  readonly coordinator: Interned<CoordinatorSnapshot>
  readonly participants: ReadonlyMap<string, Interned<ParticipantSnapshot>>
  readonly helloReplies: readonly (readonly [string, HelloReply])[]
}

let clock = 0

function upload(name: string): readonly [string, Operation] {
  clock += 1
  return [name, { kind: 'upload', size: SIZES[name] ?? 0, sha256: name, uploadTime: clock }]
}

/** Starts all nodes on the disks of `before`, and commits these changes. Its name stands for the idempotency keys. */
function run(
  name: string,
  before: Moment | null,
  changes: readonly (readonly [string, Operation])[],
): Moment {
  const disks = PARTICIPANTS.map(
    (each) => [each, before?.participants.get(each)?.value ?? null] as const,
  )
  const cores = new Cores(before?.coordinator.value.core ?? null, disks)
  cores.start(name)
  for (const [filename, operation] of changes) assert(cores.commit(filename, operation))
  cores.shakeHands()
  return {
    coordinator: intern({
      core: cores.coordinator.snapshot(),
      requests: [{ type: 'start', incarnation: name }],
    }),
    participants: new Map(PARTICIPANTS.map((each) => [each, intern(cores.stateOf(each))])),
    helloReplies: [...cores.helloReplies],
  }
}

const like = { kind: 'like' } as const
const remove = { kind: 'delete' } as const

/** An earlier cluster, with more pictures and more commits than this one. */
export const FOREIGN = run('foreign', null, [
  ...['foreign1', 'foreign2', 'foreign3', 'foreign4'].map(upload),
  ...Array.from({ length: 5 }, () => ['foreign1', like] as const),
])
/** The old copies have more pictures than the current disks, and fewer commits. */
export const OLD = run('old', null, ['early', 'deleted1', 'deleted2'].map(upload))
export const CURRENT = run('current', OLD, [
  ['deleted1', remove],
  ['deleted2', remove],
  upload('late'),
  ['early', like],
])
