import type { Coordinator } from '../../picture-2pc/protocol/coordinator.ts'
import type {
  CoordinatorInput,
  CoordinatorOutput,
  CoordinatorRecord,
} from '../../picture-2pc/protocol/coordinator-io.ts'
import type { Incarnation } from '../../picture-2pc/protocol/lineage.ts'
import type {
  DecisionMessage,
  Hello,
  TransactionId,
  VoteRequest,
} from '../../picture-2pc/protocol/messages.ts'
import type { CoordinatorStart } from '../../picture-2pc/shell/recorded.ts'
import type { Name } from '../world/process.ts'
import { type EffectLog, EffectLoop } from './effect-loop.ts'
import type { CommitInvariants } from './invariants.ts'
import { tellLogged } from './transactions.ts'
import type { CommitHost, CommitMessage, CoordinatorView } from './types.ts'

/** The participants use this name for the coordinator, whichever process it is at the moment. */
export const COORDINATOR: Name = 'c'

/** The same timeouts as in the product. */
const VOTE_TIMEOUT_MS = 2_000
const ACK_TIMEOUT_MS = 2_000
const TICK_MS = 100

export interface CoordinatorDriverSetup {
  readonly core: typeof Coordinator
  readonly participants: readonly Name[]
  readonly observer: CommitInvariants
  readonly host: CommitHost
  readonly log: EffectLog<CoordinatorRecord>
  /** The records that the log already holds. */
  readonly records: readonly CoordinatorRecord[]
  /** The id of this incarnation of the coordinator. */
  readonly incarnation: Incarnation
  /** The start record of a recorded coordinator. */
  readonly recordedStart?: CoordinatorStart | null
  /** The clock of the recorded coordinator. Until `goLive` is called, this one only replays. */
  readonly realTime?: number | null
}

/** The driver of a coordinator: it runs the core, and sends the messages to the participants. */
export class CoordinatorDriver {
  readonly #setup: CoordinatorDriverSetup
  readonly #loop: EffectLoop<CoordinatorInput, CoordinatorOutput, CoordinatorRecord>
  #calls = 0
  /** The pending decision requests of participants, by call id. */
  readonly #decisionRequests = new Map<
    number,
    { readonly from: Name; readonly id: TransactionId }
  >()
  /** The decisions in flight: sent and not acknowledged yet. Each is written as `to transaction`. */
  readonly #open = new Set<string>()
  #isClosed = false
  #isReplaying: boolean
  /** How much its clock is ahead of the time of the world. */
  #clockOffset: number
  phase: CoordinatorView['phase']

  constructor(setup: CoordinatorDriverSetup) {
    this.#setup = setup
    const { core: Core, participants, host, log, records, incarnation } = setup
    const { recordedStart = null, realTime = null } = setup
    const began = realTime ?? host.now()
    const config = recordedStart?.config ?? {
      id: COORDINATOR,
      participants,
      voteTimeout: VOTE_TIMEOUT_MS,
      delivery: { ackTimeout: ACK_TIMEOUT_MS, first: 500, most: 4_000 },
      maxOpen: 100,
      forgetEvery: 100,
    }
    this.#isReplaying = realTime !== null
    this.#clockOffset = began - host.now()
    const now = () => host.now() + this.#clockOffset
    const core = new Core(config, began, recordedStart?.snapshot ?? null, records)
    const perform = (output: CoordinatorOutput) => this.#perform(output)
    this.phase = core.committing > 0 ? 'commit' : 'idle'
    const logged = (record: CoordinatorRecord, isForced: boolean) =>
      tellLogged(host, record, isForced)
    this.#loop = new EffectLoop({ core, log, now, perform, logged })
    if (this.#isReplaying) return
    this.#submit({ kind: 'start', incarnation })
    this.#tick()
  }

  /** Replays inputs of a recorded coordinator. `keep`: see EffectLoop. */
  replay(
    inputs: readonly CoordinatorInput[],
    now: number,
    keep: ((record: CoordinatorRecord) => void) | null,
  ): readonly CoordinatorOutput[] {
    this.#clockOffset = now - this.#setup.host.now()
    return inputs.flatMap((input) => {
      this.#trackCall(input)
      return this.#loop.replay(input, now, keep)
    })
  }

  /** Tracks the call that this input opens or answers. */
  #trackCall(input: CoordinatorInput): void {
    switch (input.kind) {
      case 'begin':
        this.#setup.observer.begins(input.transactionId, input.filename)
        break
      case 'decisionRequest': {
        const { from, transactionId: id } = input.decisionRequest
        this.#decisionRequests.set(input.callId, { from: from.name, id })
        break
      }
      case 'vote':
        // The voter's own recording does not show that it sent the vote, if it died right afterwards.
        if (input.vote.vote === 'commit')
          this.#setup.observer.votedYes(input.transactionId, input.from)
        break
      case 'ack':
      case 'deliveryFailed':
        this.#open.delete(`${input.from} ${input.transactionId}`)
        break
      default:
    }
    if ('callId' in input) this.#calls = Math.max(this.#calls, input.callId)
  }

  /** Ends the replay. From here on, the coordinator runs live. */
  goLive(): void {
    this.#isReplaying = false
    for (const call of this.#open) this.#startAckTimer(call)
    this.#loop.goLive()
    this.#tick()
  }

  /** Stops the work, because another process is the coordinator now. */
  close(): void {
    this.#isClosed = true
  }

  deleteAll(filename: string): void {
    const { incarnation, observer } = this.#setup
    this.#calls += 1
    const transactionId = `${incarnation}.${this.#calls}`
    observer.begins(transactionId, filename)
    this.#submit({
      kind: 'begin',
      callId: this.#calls,
      transactionId,
      filename,
      operation: { kind: 'delete' },
      requestKey: null,
    })
  }

  receive(from: Name, message: CommitMessage): void {
    switch (message.kind) {
      case 'Vote': {
        const { transactionId, vote } = message
        this.#submit({
          kind: 'vote',
          transactionId,
          from,
          position: vote.granted ? vote.position : 0,
          vote: vote.granted
            ? { vote: 'commit', likes: vote.likes }
            : { vote: 'abort', reason: vote.reason },
        })
        break
      }
      case 'Ack': {
        const { transactionId, position } = message
        this.#open.delete(`${from} ${transactionId}`)
        this.#submit({ kind: 'ack', transactionId, from, position })
        break
      }
      case 'Refused': {
        const { transactionId, reason } = message
        this.#open.delete(`${from} ${transactionId}`)
        this.#submit({ kind: 'deliveryFailed', transactionId, from, reason })
        // The participant has accepted another incarnation. It needs a new handshake before it accepts this one.
        if (reason === 'COORDINATOR_FENCED') this.#restartHandshake(from)
        break
      }
      case 'HelloReply':
        this.#submit({ kind: 'helloReply', from, helloReply: message.helloReply })
        break
      case 'Started':
        this.#restartHandshake(from)
        break
      case 'DecisionRequest': {
        const { decisionRequest } = message
        this.#calls += 1
        this.#decisionRequests.set(this.#calls, { from, id: decisionRequest.transactionId })
        this.#submit({ kind: 'decisionRequest', callId: this.#calls, decisionRequest })
        break
      }
      default:
    }
  }

  #restartHandshake(from: Name): void {
    this.#submit({ kind: 'connection', from, trouble: '' })
  }

  #submit(input: CoordinatorInput): void {
    if (!this.#isClosed) this.#loop.submit(input)
  }

  #tick(): void {
    if (this.#isClosed) return
    this.#submit({ kind: 'tick' })
    this.#setup.host.after(TICK_MS, () => this.#tick())
  }

  #perform(output: CoordinatorOutput): void {
    if (this.#isClosed) return
    const { host } = this.#setup
    switch (output.kind) {
      case 'send':
        this.#send(output.to, output.message)
        break
      case 'answer': {
        const request = this.#decisionRequests.get(output.callId)
        this.#decisionRequests.delete(output.callId)
        if (request === undefined) break
        const { answer } = output
        host.send(request.from, { kind: 'DecisionReply', transactionId: request.id, answer })
        break
      }
      case 'reply':
        host.emit({ kind: 'answered', outcome: output.outcome })
        break
      case 'event': {
        const { event } = output
        if (event.kind === 'began') this.phase = 'voting'
        if (event.kind === 'decided') this.phase = event.decision
        if (event.kind === 'forgotten') this.phase = 'idle'
        host.emit(event)
        break
      }
      default:
    }
  }

  #send(to: Name, message: Hello | VoteRequest | DecisionMessage): void {
    const { host, observer } = this.#setup
    host.send(to, message)
    if (message.kind === 'Hello' || message.kind === 'VoteRequest') return
    const { transactionId } = message
    if (message.kind === 'GlobalAbort') observer.decided(transactionId, COORDINATOR, 'abort')
    const call = `${to} ${transactionId}`
    this.#open.add(call)
    if (!this.#isReplaying) this.#startAckTimer(call)
  }

  /** If a decision is not acknowledged in time, it counts as not delivered. */
  #startAckTimer(call: string): void {
    const [from = '', transactionId = ''] = call.split(' ')
    this.#setup.host.after(ACK_TIMEOUT_MS, () => {
      if (!this.#open.delete(call)) return
      const reason = 'no answer in time'
      this.#submit({ kind: 'deliveryFailed', transactionId, from, reason })
    })
  }
}
