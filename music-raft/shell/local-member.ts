import type { Clock } from '../../common/clock.ts'
import type { DirectoryState } from '../../common/disk/directory-guard.ts'
import { CodedError } from '../../common/errors.ts'
import { isMember } from '../raft/configuration.ts'
import type { NodeId } from '../raft/messages.ts'
import { type LogView, type Memory, RaftNode } from '../raft/node.ts'
import type { Input, RequestId } from '../raft/ready.ts'
import type { Status } from '../raft/status.ts'
import { encodeEntry } from './entry-codec.ts'
import { FactCollector, type Facts } from './health/facts.ts'
import type { Leadership } from './leadership.ts'
import type { ReadyLoop } from './loop.ts'
import type { KnownMembers } from './membership/known-members.ts'
import { NoMember } from './membership/removal-check.ts'
import type { Observer } from './observer.ts'
import { type Completion, PendingRequests, Refused } from './requests/pending-requests.ts'
import { electionTimeoutMs, type NodeSettings } from './settings.ts'

/** This node as a member of its cluster: it holds the Raft core. All other parts of a node reach the core through it. */
export class LocalMember<Outcome = unknown> {
  readonly id: NodeId
  readonly leadership: Leadership
  readonly membership: KnownMembers
  /** The loop notifies these observers in this order. One that is no longer needed removes itself. */
  readonly observers = new Set<Observer>()
  readonly requests: PendingRequests<Outcome>
  /** null until the node knows whether its cluster is bootstrapped, and has asked whether its disk is the right one. */
  loop: ReadyLoop<Outcome> | null = null
  /** The node stops soon. Requests in flight go on. */
  isDraining = false
  /** The node takes no requests any more. */
  isEnded = false
  readonly #directory: DirectoryState
  readonly #collector: FactCollector
  readonly #electionTimeoutMs: number
  /** Until the loop runs, this is a core with an empty log. */
  #core: RaftNode

  constructor(
    settings: NodeSettings,
    membership: KnownMembers,
    leadership: Leadership,
    clock: Clock,
    directory: DirectoryState = { isDisplaced: false },
  ) {
    const { id, initialConfiguration } = settings
    this.id = id
    this.#directory = directory
    this.membership = membership
    this.leadership = leadership
    this.requests = new PendingRequests(settings.requestTimeoutMs, settings.maxRequests, clock)
    this.#electionTimeoutMs = electionTimeoutMs(settings)
    this.#collector = new FactCollector(settings)
    this.#core = new RaftNode(
      { id, random: () => 0, encodeEntry },
      { hardState: null, snapshot: null, entries: [], initialConfiguration },
    )
  }

  /** The core's own state. */
  get raft(): Status {
    return this.loop?.status ?? this.#core.status()
  }

  /** The inputs of the health policy. */
  facts(): Facts {
    return this.#collector.collect(this.raft)
  }

  get log(): LogView {
    return this.#core.log
  }

  /**
   * This node is no member of its cluster, and serves no client. A leader that removes itself goes on until that is
   * committed (§4.2.2).
   */
  get isOutside(): boolean {
    if (this.loop === null || this.leadership.role === 'leader') return false
    const { configuration, isReportedRemoved } = this.membership
    return isReportedRemoved || !isMember(configuration, this.id)
  }

  get isOnlyVoter(): boolean {
    const { voters } = this.membership.configuration
    return voters.length === 1 && voters[0]?.id === this.id
  }

  /** Its data directory was moved, replaced or deleted. It takes no writes, and promises nothing (promise-filter.ts). */
  get isDisplaced(): boolean {
    return this.#directory.isDisplaced
  }

  /** The error for a write, if this node is displaced. */
  refusal(): CodedError {
    this.#directory.refused?.()
    return new CodedError('DATA_DIR_LOST')
  }

  /** The leader hint for clients. A node outside the cluster does not learn when that changes. */
  get currentLeader(): NodeId | null {
    return this.isOutside ? null : this.leadership.leaderId
  }

  run(core: RaftNode, loop: ReadyLoop<Outcome>): void {
    this.#core = core
    this.loop = loop
    loop.start()
  }

  /** Sends a request to the core, and resolves when it is done. Rejects with Refused or CodedError. */
  request(input: (requestId: RequestId) => Input): Promise<Completion<Outcome>> {
    if (this.isEnded) return Promise.reject(new CodedError('STOPPING'))
    if (this.loop === null) return Promise.reject(new Refused('starting', null))
    return this.requests.open(this.loop.submit, input)
  }

  /**
   * Resolves when a read of the state machine is linearizable. Rejects like `request`. A read waits for the next
   * leader, unless there has been no leader for longer than an election takes.
   */
  async read(): Promise<void> {
    if (this.isOutside) throw new NoMember()
    if (!this.isEnded && this.leadership.leaderlessForMs > this.#electionTimeoutMs) {
      throw new Refused('notLeader', null)
    }
    await this.request((requestId) => ({ kind: 'read', requestId }))
  }

  /** From now on the node is not ready and does not campaign. */
  drain(): void {
    this.isDraining = true
    this.loop?.submit({ kind: 'retire' })
  }

  /** The core gets no more inputs, and nothing more is sent or applied. All requests end. */
  end(): void {
    this.isDraining = true
    this.isEnded = true
    this.loop?.abort()
    this.requests.rejectAll(new CodedError('STOPPING'))
    this.leadership.endWaiting()
  }

  /** What the core holds. null: the node starts, or restores a snapshot. */
  memory(): Memory | null {
    return this.loop === null || this.loop.isRestoring ? null : this.#core.memory()
  }
}
