import { systemClock } from '../../common/clock.ts'
import { DISPLACED } from '../../common/disk/directory-guard.ts'
import type { StallDetector } from '../../common/disk/stall-detector.ts'
import { OlderCopy } from '../../common/disk/storage-errors.ts'
import { CodedError } from '../../common/errors.ts'
import type { Logger } from '../../common/process/logger.ts'
import { RUN_DOCTOR } from '../../common/run-doctor.ts'
import type { Incarnation } from '../protocol/lineage.ts'
import type { DecisionReply, HelloReply, Space, Vote } from '../protocol/messages.ts'
import type { Participant } from '../protocol/participant.ts'
import type {
  ParticipantEvent,
  ParticipantInput,
  ParticipantOutput,
  TransactionStatus,
} from '../protocol/participant-io.ts'
import type { ParticipantRecord } from '../protocol/participant-records.ts'
import type { ParticipantSnapshot } from '../protocol/participant-state.ts'
import type { DriverGuard, DriverLog, DriverTiming } from '../shell/driver-dependencies.ts'
import { EffectLoop } from '../shell/effect-loop.ts'
import { PendingCalls } from '../shell/pending-calls.ts'
import { DiskSpaceMonitor } from '../shell/storage/disk-space-monitor.ts'
import type { DecisionClients } from './decision-clients.ts'
import type { BlobStore } from './pictures/blob-store.ts'
import type { Staging } from './pictures/staging.ts'

const TICK_MS = 50

/** The core's answer to a call. */
export type Reply =
  | { readonly kind: 'vote'; readonly vote: Vote }
  | { readonly kind: 'helloReply'; readonly helloReply: HelloReply }
  | { readonly kind: 'ack'; readonly position: number }
  | ({ readonly kind: 'answer' } & DecisionReply)
  | { readonly kind: 'knows'; readonly knowledge: TransactionStatus }
  | {
      readonly kind: 'done'
      readonly success: boolean
      readonly likes: number
      readonly replaced?: true
    }

export interface DriverDependencies extends DriverTiming {
  readonly core: Participant
  readonly wal: DriverLog<ParticipantRecord, ParticipantSnapshot>
  readonly disk: StallDetector
  readonly guard?: DriverGuard
  readonly blobs: Pick<BlobStore, 'remove' | 'removed'>
  readonly staging: Pick<Staging, 'claim' | 'drop'>
  readonly decisions: Pick<DecisionClients, 'ask'>
  readonly log: Logger
  readonly observe: (event: ParticipantEvent) => void
  /** Called when these records are durable. */
  readonly saved: (records: readonly ParticipantRecord[], tookMs: number) => void
  readonly fatal: (error: unknown) => void
}

/** Runs the core of a participant: feeds it calls and ticks, and executes its effects. */
export class Driver {
  readonly #deps: DriverDependencies
  readonly #loop: EffectLoop<
    ParticipantInput,
    ParticipantOutput,
    ParticipantRecord,
    ParticipantSnapshot
  >
  readonly #calls = new PendingCalls<Reply>()
  readonly #space: DiskSpaceMonitor

  constructor(deps: DriverDependencies) {
    this.#deps = deps
    const { core, wal, disk, log, fatal, clock = systemClock, tickMs = TICK_MS } = deps
    this.#loop = new EffectLoop({
      core,
      wal,
      disk,
      clock,
      ticks: { input: { kind: 'tick' }, everyMs: tickMs, needed: () => core.needsTicks },
      fatal,
      recordOf: (output) =>
        output.kind === 'force' || output.kind === 'write'
          ? { record: output.record, forced: output.kind === 'force' }
          : null,
      execute: (output) => this.#execute(output),
      saved: deps.saved,
      blocked: () => this.#calls.rejectAll(new CodedError('OUTCOME_UNKNOWN', DISPLACED)),
      snapshot: () => core.state.snapshot(),
    })
    this.#space = new DiskSpaceMonitor({
      wal,
      guard: deps.guard,
      log,
      clock,
      accepts: ACCEPTS,
      changed: (space) => this.#loop.submit({ kind: 'space', space }),
      fatal,
    })
  }

  /** Resolves when the start record of this incarnation is durable. */
  async start(incarnation: Incarnation): Promise<void> {
    this.#loop.submit({ kind: 'start', incarnation })
    await this.read(() => null)
    this.#space.start()
    this.#loop.submit({ kind: 'tick' })
  }

  get space(): Space {
    return this.#space.space
  }

  /** Whether the data directory was moved, replaced or deleted. Then this node promises nothing. */
  get isDisplaced(): boolean {
    return this.#deps.guard?.isDisplaced === true
  }

  /** The reason for a change that is refused where the core says DISK_FULL. */
  noSpace(): 'DATA_DIR_LOST' | 'DISK_FULL' {
    this.#deps.guard?.refused()
    return this.isDisplaced ? 'DATA_DIR_LOST' : 'DISK_FULL'
  }

  /** Whether the disk has room for a picture. */
  async hasRoom(): Promise<boolean> {
    if (this.isDisplaced) return false
    if (this.space !== 'plenty') {
      await this.#deps.blobs.removed() // there may be room now
      await this.#space.poll()
    }
    return this.space === 'plenty'
  }

  /** Gives the core the input that `input` makes with a new call id. Settles when the core has answered. */
  call(input: (callId: number) => ParticipantInput): Promise<Reply> {
    if (this.#loop.isBlocked) return Promise.reject(new CodedError('DATA_DIR_LOST'))
    if (this.#calls.isFull) return Promise.reject(new CodedError('OVERLOADED'))
    return this.#calls.open((callId) => this.#loop.submit(input(callId)))
  }

  /** Reads the state of the core, and resolves when what was read is durable. */
  read<T>(view: (core: Participant) => T): Promise<T> {
    return this.#loop.read(() => view(this.#deps.core))
  }

  /** Resolves when the inputs so far have had their effects. */
  handled(): Promise<void> {
    return this.#loop.inTurn(() => undefined)
  }

  /** Whether all inputs so far are handled, and their records are durable. */
  get idle(): boolean {
    return this.#loop.idle
  }

  async stop(): Promise<void> {
    this.#space.stop()
    await this.#loop.stop()
    this.#calls.rejectAll(new CodedError('STOPPING'))
  }

  #execute(output: ParticipantOutput): void {
    switch (output.kind) {
      case 'helloReply':
      case 'vote':
      case 'ack':
      case 'answer':
      case 'knows':
      case 'done':
        if (this.isDisplaced && isPromise(output)) {
          this.#calls.fail(output.callId, new CodedError('DATA_DIR_LOST'))
        } else this.#calls.settle(output.callId, output)
        break
      case 'refuse': {
        const { callId, reason } = output
        this.#calls.fail(callId, new CodedError(reason === 'DISK_FULL' ? this.noSpace() : reason))
        break
      }
      case 'ask':
        this.#ask(output)
        break
      case 'discard':
        this.#deps.blobs.remove(output.blob).catch((error: unknown) => {
          this.#deps.log.warn(
            { err: error },
            'a file that is no longer needed could not be removed; the next start tries again',
          )
        })
        break
      case 'unstage':
        this.#deps.staging.drop(output.transactionId)
        break
      case 'outdated':
        this.#deps.fatal(new OlderCopy())
        break
      case 'event':
        this.#observe(output.event)
        break
      case 'force':
      case 'write':
        break // saved by the loop
    }
    this.#space.reportChange()
  }

  #ask({ to, decisionRequest }: Extract<ParticipantOutput, { kind: 'ask' }>): void {
    const { transactionId } = decisionRequest
    this.#deps.decisions.ask(to, decisionRequest).then(
      (response) => this.#loop.submit({ kind: 'answered', transactionId, from: to, ...response }),
      () =>
        this.#loop.submit({ kind: 'answered', transactionId, from: to, answer: null, by: null }),
    )
  }

  #observe(event: ParticipantEvent): void {
    const { log, staging, observe } = this.#deps
    observe(event)
    switch (event.kind) {
      case 'prepared':
        staging.claim(event.transactionId)
        break
      case 'decided':
        if (event.asked) {
          const { transactionId, decision, by } = event
          log.info(
            { transactionId, decision },
            `No longer in doubt: ${transactionId} is ${past(decision)}, says ${by}`,
          )
        }
        break
      case 'contradicted': {
        const { transactionId, filename, decision } = event
        log.error(
          { transactionId, filename },
          `The coordinator says ${decision} about ${transactionId}, but the opposite was decided here by hand: ${filename || 'its picture'} may differ between the nodes`,
        )
        break
      }
      case 'lacksPictures':
        log.error(
          `This disk is empty, but this node had another one. Stop the node, and put the right disk back or fill this one with refill.js. ${RUN_DOCTOR}`,
        )
        break
      case 'stillInDoubt': {
        const { transactionId, filename, retryInMs } = event
        log.warn(
          { transactionId, filename },
          `In doubt about ${transactionId}: ${filename} stays locked, asking again in ${Math.round(retryInMs)} ms`,
        )
        break
      }
    }
  }
}

const ACCEPTS = {
  plenty: 'everything is accepted',
  deletesOnly: 'only deletes are accepted',
  none: 'only decisions on what has begun are accepted',
} as const

/** Whether the coordinator will rely on this node's disk because of this reply. */
function isPromise(reply: Reply): boolean {
  return reply.kind === 'vote' ? reply.vote.granted : ['ack', 'helloReply'].includes(reply.kind)
}

function past(decision: 'commit' | 'abort'): string {
  return decision === 'commit' ? 'committed' : 'aborted'
}

/** The same reply, with the type that the core gives to this kind of call. */
export function expectReply<K extends Reply['kind']>(
  reply: Reply,
  kind: K,
): Extract<Reply, { kind: K }> {
  if (reply.kind !== kind) {
    throw new CodedError('INTERNAL', `the core answered ${reply.kind} instead of ${kind}`)
  }
  return reply as Extract<Reply, { kind: K }>
}
