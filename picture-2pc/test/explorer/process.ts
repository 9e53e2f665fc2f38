import { createHash } from 'node:crypto'
import type {
  CoordinatorInput,
  CoordinatorOutput,
  CoordinatorRecord,
  CoordinatorState,
} from '../../protocol/coordinator-io.ts'
import type { ParticipantInput, ParticipantOutput } from '../../protocol/participant-io.ts'
import type { ParticipantRecord } from '../../protocol/participant-records.ts'
import type { ParticipantSnapshot } from '../../protocol/participant-state.ts'
import { type Cores, clone, DELAYS, type OpenCoordinator, type OpenParticipant } from './cores.ts'

export type Interned<T> = T & { readonly id: number }

/** Equal values become one object with a number, so that a state of the cluster is a few numbers. */
export class Values {
  readonly #known = new Map<string, unknown>()
  readonly #results = new Map<object, Map<unknown, unknown>>()

  intern<T extends object>(value: T): Interned<T> {
    const text = JSON.stringify(value, (key, it) => {
      if (key === 'id' && typeof it === 'number') return undefined
      return it instanceof Map || it instanceof Set ? [...it] : it
    })
    const key = createHash('sha1').update(text).digest('base64')
    if (!this.#known.has(key)) this.#known.set(key, { ...value, id: this.#known.size + 1 })
    return this.#known.get(key) as Interned<T>
  }

  /** Computes what follows from a value and a key only once. */
  once<T>(value: object, key: unknown, compute: () => T): T {
    let results = this.#results.get(value)
    if (results === undefined) {
      results = new Map()
      this.#results.set(value, results)
    }
    if (!results.has(key)) results.set(key, compute())
    return results.get(key) as T
  }
}

type LogRecord = CoordinatorRecord | ParticipantRecord
export type Input = CoordinatorInput | ParticipantInput
export type Output = CoordinatorOutput | ParticipantOutput
export type Core = OpenCoordinator | OpenParticipant

export type Disk = Interned<{
  readonly snapshot: CoordinatorState | ParticipantSnapshot | null
  readonly records: readonly LogRecord[]
}>

/** It never changes. A step gives another one. */
export type Process<C extends Core = Core> = Interned<{
  readonly core: C
  readonly disk: Disk
  /** The records that were written and not forced. */
  readonly unsaved: readonly LogRecord[]
  /** It has ended with exit code 74. */
  readonly isStopped: boolean
}>

export interface Transition {
  readonly process: Process
  readonly outputs: readonly Output[]
}

export const COORDINATOR = 'c'

/** What the shell of one process does with its core and its disk. */
export class Shell {
  readonly values = new Values()
  readonly empty = this.disk(null, [])
  readonly participants: readonly string[]
  readonly #cores: Cores

  constructor(cores: Cores, participants: readonly string[]) {
    this.#cores = cores
    this.participants = participants
  }

  disk(snapshot: Disk['snapshot'], records: Disk['records']): Disk {
    return this.values.intern({ snapshot, records })
  }

  /** The disk of a process, if only so many of its records are there. */
  prefix(process: Process, length: number): Disk {
    const { disk, unsaved } = process
    return this.values.once(process, length, () =>
      this.disk(disk.snapshot, [...disk.records, ...unsaved].slice(0, length)),
    )
  }

  checkpoint(process: Process): Disk {
    const { core } = process
    return this.values.once(process, 'checkpoint', () =>
      this.disk(clone(('state' in core ? core.state : core).snapshot()), []),
    )
  }

  /** A process that has read this disk, and waits for its `start`. */
  recover(name: string, disk: Disk): Process {
    return this.values.once(disk, name, () =>
      this.values.intern({
        core: this.#coreOf(name, clone(disk)),
        disk,
        unsaved: [],
        isStopped: false,
      }),
    )
  }

  #coreOf(id: string, { snapshot, records }: Disk): Core {
    const { participants } = this
    if (id === COORDINATOR) {
      const limits = { maxOpen: 9, forgetEvery: 1 }
      const config = Object.freeze({
        id,
        participants,
        voteTimeout: 1,
        delivery: DELAYS,
        ...limits,
      })
      return new this.#cores.Coordinator(
        config,
        0,
        snapshot as CoordinatorState | null,
        records as CoordinatorRecord[],
      ) as OpenCoordinator
    }
    const others = { coordinators: [COORDINATOR], peers: participants.filter((it) => it !== id) }
    const config = Object.freeze({ id, ...others, decisionRequests: DELAYS, maxPrepared: 9 })
    return new this.#cores.Participant(
      config,
      0,
      snapshot as ParticipantSnapshot | null,
      records as ParticipantRecord[],
    ) as OpenParticipant
  }

  /** `before` may let timers of the core run out. */
  step<C extends Core>(process: Process<C>, input: Input, before?: (core: C) => void): Transition {
    const core = clone(process.core)
    before?.(core)
    const outputs: Output[] = [...core.step(input as never, 0)]
    if ('$transactions' in core) outputs.push(...this.#tellClients(core))
    else
      for (const each of core.$decisionRequests.$inDoubt.values())
        Object.assign(each, { nextAt: 1, retryAtOnce: false })
    core.$outputs = []
    const [records, unsaved] = [[...process.disk.records], [...process.unsaved]]
    for (const output of outputs) {
      if ('record' in output) unsaved.push(output.record)
      if (output.kind === 'force') records.push(...unsaved.splice(0))
    }
    const disk = this.disk(process.disk.snapshot, records)
    const isStopped = outputs.some(({ kind }) => kind === 'outdated')
    return { process: this.values.intern({ core, disk, unsaved, isStopped }), outputs }
  }

  /** The worst case for what clients are told: the ack timeout runs out as soon as that lets the core answer. */
  *#tellClients(core: OpenCoordinator): Generator<Output> {
    for (const { state, waiting, delivery } of core.$transactions.values()) {
      if (waiting && (state === 'aborting' || delivery?.$open.size !== this.participants.length)) {
        waiting.until = 0
        yield* core.step({ kind: 'tick' }, 0)
      }
      for (const attempt of delivery?.$open.values() ?? []) attempt.failures = 0
    }
  }
}
