import type { NodeId } from '../raft/messages.ts'
import type { RaftEvent } from '../raft/ready.ts'
import type { ClusterMember } from './member.ts'
import type { Observer } from './observer.ts'
import { NO_MEMBER } from './removal.ts'
import type { StateCheck } from './state-check.ts'

/**
 * Whether this node can answer clients. It probes that once for each leader, by a linearizable read: that
 * succeeds only with a leader, a majority, and a state machine that has caught up.
 */
export class Readiness implements Observer {
  /** Called when the node becomes ready, and when it no longer is. */
  listener: (ready: boolean) => void = () => undefined
  readonly #member: ClusterMember
  readonly #check: Pick<StateCheck, 'divergence'>
  readonly #stallMs: number
  #readyFor: { readonly leaderId: NodeId; readonly term: number } | null = null
  #isProbing = false
  #wasReady = false

  /** `stallMs`: a write to the disk may take this long. */
  constructor(member: ClusterMember, check: Pick<StateCheck, 'divergence'>, stallMs: number) {
    this.#member = member
    this.#check = check
    this.#stallMs = stallMs
  }

  /** Why this node is not ready. '' if it is. */
  get reason(): string {
    const { loop, isDraining, isOutside, leadership, membership } = this.#member
    if (this.#check.divergence !== null) return "Its state differs from the leader's."
    if (isDraining) return 'It is stopping.'
    if (loop === null) return 'It does not know yet whether its cluster has begun.'
    if (isOutside) return NO_MEMBER
    if (loop.isRestoring) return 'It is loading a snapshot from the leader.'
    // A node applies only what is on its own disk, so reads would have to wait for the disk.
    if (loop.savingForMs > this.#stallMs) return 'Its disk has finished no write for a while.'
    const { leaderId, term } = leadership
    if (leaderId === null) return 'No leader is known.'
    if (this.#readyFor?.leaderId !== leaderId || this.#readyFor.term !== term) {
      return 'It has not caught up with its leader yet.'
    }
    return membership.clusterId() === '' ? 'Its cluster has no name yet.' : '' // see proposer.ts
  }

  leaderChanged(): void {
    if (this.#member.isOutside) this.ticked()
    else this.#probe()
  }

  /** A node that is removed says so at once. */
  event({ kind }: RaftEvent): void {
    if (kind === 'configChanged') this.ticked()
  }

  /** Also called when the node begins to stop. */
  ticked(): void {
    const isReady = this.reason === ''
    if (!isReady) this.#probe()
    if (isReady === this.#wasReady) return
    this.#wasReady = isReady
    this.listener(isReady)
  }

  /** Tries a read, unless one is in flight or has succeeded with this leader. */
  #probe(): void {
    const { leaderId, term } = this.#member.leadership
    const hasSucceeded = this.#readyFor?.leaderId === leaderId && this.#readyFor.term === term
    if (this.#isProbing || leaderId === null || hasSucceeded) return
    this.#isProbing = true
    this.#member.read().then(
      () => {
        this.#isProbing = false
        this.#readyFor = { leaderId, term }
        if (this.reason === '') this.ticked()
      },
      () => {
        this.#isProbing = false
      },
    )
  }
}
