import type { Clock } from '../../../common/clock.ts'
import { CodedError, isErrorCode } from '../../../common/errors.ts'
import type { NodeId } from '../../raft/messages.ts'
import type { Status } from '../../raft/status.ts'
import type { Leadership } from '../leadership.ts'
import type { LocalMember } from '../local-member.ts'
import { NoMember } from '../membership/removal-check.ts'
import type { Transport } from '../peers/network.ts'
import type { NodeSettings } from '../settings.ts'
import type { Proposal } from '../state-machine.ts'
import { FORGOTTEN, SessionExpired } from './errors.ts'
import { Refused } from './pending-requests.ts'
import type { Proposer } from './proposer.ts'

/** A client's write, checked and encoded. */
export interface Write extends Proposal {
  /** It takes effect only once, however often it is sent (§6.3). */
  readonly isIdempotent: boolean
  /** It waits for a leader, and is retried until its time is up. Other writes leave that to the client. */
  readonly isPatient?: boolean
}

export interface RouterDependencies {
  readonly member: Pick<LocalMember, 'id' | 'isOutside' | 'isEnded' | 'isDisplaced' | 'refusal'> & {
    readonly leadership: Pick<Leadership, 'leaderId' | 'waitForNewLeader'>
    readonly loop: Pick<Status, 'lastApplied' | 'tick'> | null
  }
  readonly proposer: Pick<Proposer<unknown>, 'propose'>
  readonly transport: Pick<Transport, 'forward'>
  readonly settings: Pick<NodeSettings, 'requestTimeoutMs' | 'maxRequests'>
  readonly clock: Pick<Clock, 'now'>
  /** A forwarded write has failed. `forwardedTicks` still counts it. */
  forwardFailed?(): void
}

/** Writes are refused during a leadership transfer. The router waits this long for the next leader. */
const TRANSFER_WAIT_MS = 1500
const MAX_ATTEMPTS = 3
/** A patient write is retried after this time, if no other node becomes the leader before. */
const RETRY_MS = 100
/**
 * The response must leave this long before the client's deadline. Without one the client would not know the
 * outcome.
 */
const DEADLINE_MARGIN_MS = 100

const LEADER_CHANGED: readonly string[] = ['notLeader', 'transferring']
/** These refusals are transient too, but last longer. */
const TRANSIENT: readonly string[] = [
  ...LEADER_CHANGED,
  'starting',
  'replaced',
  'DISK_FULL',
  'DATA_DIR_LOST',
]

/** Routes a write to the leader: proposes it on this node, or forwards it (§6.2). */
export class Router {
  readonly #deps: RouterDependencies
  /** The forwarded writes that wait for an answer, the oldest first. */
  readonly #forwarded = new Set<{ readonly leader: NodeId; readonly tick: number }>()

  constructor(deps: RouterDependencies) {
    this.#deps = deps
  }

  /**
   * Resolves with the encoded response. A write that a node refuses because it is not the leader is retried with the
   * next leader. So is an idempotent write whose outcome is unknown. Rejects with Refused or CodedError.
   */
  async route(asked: Write, timeoutMs: number): Promise<Uint8Array> {
    const { member, proposer, settings, clock } = this.#deps
    const { leadership } = member
    const margin = Math.min(DEADLINE_MARGIN_MS, timeoutMs / 10)
    const allowedMs = Math.min(settings.requestTimeoutMs, timeoutMs - margin)
    const until = clock.now() + (asked.isPatient ? timeoutMs : allowedMs)
    const triedFrom = asked.triedFrom || (member.loop?.lastApplied ?? 0) + 1
    // If an attempt may have taken effect, the outcome stays unknown, even if a later attempt is refused.
    let unknown: CodedError | null = null
    for (let attempt = 1; ; attempt += 1) {
      const write = unknown === null ? asked : { ...asked, triedFrom }
      if (member.isEnded) throw unknown ?? new CodedError('STOPPING')
      if (member.isOutside) throw unknown ?? new NoMember()
      if (member.isDisplaced) throw unknown ?? member.refusal()
      const leader = leadership.leaderId
      if (leader === null && !asked.isPatient) throw unknown ?? new Refused('notLeader', null)
      try {
        if (leader === member.id) return await proposer.propose(write)
        const leftMs = Math.min(until - clock.now(), settings.requestTimeoutMs)
        return await this.#forward(leader, write, leftMs)
      } catch (error) {
        if (error instanceof SessionExpired) throw error
        const isUnknown = error instanceof CodedError && error.code === 'OUTCOME_UNKNOWN'
        if (isUnknown) unknown = error
        const again = isUnknown ? write.isIdempotent : isTransient(error, write)
        const waitMs = Math.min(until - clock.now(), retryAfterMs(write, attempt, unknown !== null))
        if (!again || waitMs <= 0) throw unknown ?? error
        // If another node leads already, there is no change to wait for.
        const known = leadership.leaderId
        const mayChange = !member.isOutside && !member.isEnded && (known ?? leader) === leader
        if (mayChange) await leadership.waitForNewLeader(waitMs)
        if (clock.now() >= until) throw unknown ?? error
      }
    }
  }

  /** For how many ticks the oldest write has waited that was forwarded to the present leader. */
  get forwardedTicks(): number {
    const { member } = this.#deps
    for (const { leader, tick } of this.#forwarded) {
      if (leader === member.leadership.leaderId) return (member.loop?.tick ?? 0) - tick
    }
    return 0
  }

  async #forward(leader: NodeId | null, write: Proposal, timeoutMs: number): Promise<Uint8Array> {
    const { member, transport, settings } = this.#deps
    if (leader === null) throw new Refused('notLeader', null)
    if (this.#forwarded.size >= settings.maxRequests) throw new CodedError('OVERLOADED')
    const waiting = { leader, tick: member.loop?.tick ?? 0 }
    this.#forwarded.add(waiting)
    try {
      const { code, detail, response } = await transport.forward(leader, write, timeoutMs)
      if (code === '') return response
      throw asSeenByClient(code, detail)
    } catch (error) {
      this.#deps.forwardFailed?.()
      throw error
    } finally {
      this.#forwarded.delete(waiting)
    }
  }
}

/** Whether a write that had no effect is worth another attempt. */
function isTransient(error: unknown, { isPatient }: Write): boolean {
  const reasons = isPatient ? TRANSIENT : LEADER_CHANGED
  if (error instanceof Refused) return reasons.includes(error.reason)
  return error instanceof CodedError && reasons.includes(error.code)
}

/** How long the next attempt waits for a new leader. 0: there is no next attempt. */
function retryAfterMs({ isPatient }: Write, attempt: number, isUnknown: boolean): number {
  if (isPatient) return RETRY_MS
  if (attempt >= MAX_ATTEMPTS) return 0
  return isUnknown ? Number.POSITIVE_INFINITY : TRANSFER_WAIT_MS
}

function asSeenByClient(code: string, detail: string): Error {
  if (code === FORGOTTEN) return new SessionExpired()
  if (code === 'NOT_LEADER' || code === 'STARTING' || code === 'STOPPING') {
    return new Refused('notLeader', null)
  }
  return new CodedError(isErrorCode(code) ? code : 'OUTCOME_UNKNOWN', detail)
}
