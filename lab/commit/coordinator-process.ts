import type { Coordinator } from '../../picture-2pc/protocol/coordinator.ts'
import type {
  CoordinatorInput,
  CoordinatorRecord,
} from '../../picture-2pc/protocol/coordinator-io.ts'
import {
  type CoordinatorHeld,
  type CoordinatorStart,
  summarizeOutputs,
} from '../../picture-2pc/shell/recorded.ts'
import type { Name, Process, Replay } from '../world/process.ts'
import type { Trace } from '../world/trace.ts'
import { unchanged } from '../world/unchanged.ts'
import { COORDINATOR, CoordinatorDriver } from './coordinator-driver.ts'
import { DiskLog } from './effect-loop.ts'
import type { CommitInvariants } from './invariants.ts'
import { shownRecords } from './transactions.ts'
import type {
  CommitHost,
  CommitMessage,
  CommitRequest,
  CommitTypes,
  CoordinatorView,
} from './types.ts'

export interface CoordinatorSetup {
  readonly participants: readonly Name[]
  readonly core: typeof Coordinator
  readonly observer: CommitInvariants
  /** The trace of a recorded coordinator. */
  readonly trace?: CoordinatorTrace
}

export type CoordinatorTrace = Trace<CoordinatorStart, CoordinatorHeld, CoordinatorInput>

/** The coordinator, with its decision log on its own disk. */
export class CoordinatorProcess implements Process<CommitTypes> {
  readonly replay?: Replay
  readonly #setup: CoordinatorSetup
  /** Null once the replay has ended. */
  #trace: CoordinatorTrace | null
  #recordedStart: CoordinatorStart | null = null
  readonly #log: DiskLog<CoordinatorRecord>
  #starts = 0
  #driver: CoordinatorDriver | null = null
  #view: CoordinatorView | null = null

  constructor(setup: CoordinatorSetup) {
    this.#setup = setup
    this.#log = new DiskLog<CoordinatorRecord>((record) => {
      if (record.type !== 'commit') return
      setup.observer.decided(record.transactionId, COORDINATOR, 'commit')
    })
    const { trace = null } = setup
    this.#trace = trace
    if (trace === null) return
    this.replay = trace.replay((inputs, now) => {
      const keep = trace.endedMidTurn ? null : (record: CoordinatorRecord) => this.#log.keep(record)
      return summarizeOutputs(this.#driver?.replay(inputs, now, keep) ?? [])
    })
  }

  start(host: CommitHost): void {
    const part = this.#trace?.start() ?? null
    if (part !== null) {
      this.#recordedStart = part.start
      this.#log.hold(part.held.map(({ record }) => record))
    }
    this.#starts += 1
    this.#log.open(host)
    this.#driver = new CoordinatorDriver({
      ...this.#setup,
      host,
      log: this.#log,
      records: this.#log.records,
      incarnation: `${COORDINATOR}.${this.#starts}`,
      recordedStart: this.#recordedStart,
      realTime: part?.now ?? null,
    })
  }

  goLive(): void {
    this.#trace = null
    this.#driver?.goLive()
  }

  die(): void {
    this.#driver = null
    this.#log.crash()
    this.#trace?.end()
  }

  wipe(): void {
    if (this.#recordedStart !== null)
      this.#recordedStart = { ...this.#recordedStart, snapshot: null }
    this.#log.wipe()
  }

  ask(request: CommitRequest): void {
    if (request.kind === 'deleteAll') this.#driver?.deleteAll(request.filename)
  }

  receive(from: Name, message: CommitMessage): void {
    this.#driver?.receive(from, message)
  }

  view(): CoordinatorView {
    const records = shownRecords(this.#log.records, this.#log.durable)
    const phase = this.#driver?.phase ?? 'idle'
    this.#view = unchanged(this.#view, { kind: 'coordinator', records, phase })
    return this.#view
  }
}
