import type { Clock } from '../../common/clock.ts'
import type { Logger } from '../../common/process/logger.ts'
import type { NodeId } from '../raft/messages.ts'
import type { RaftEvent } from '../raft/ready.ts'
import type { DivergenceGuard } from './divergence.ts'
import type { ClusterMember } from './member.ts'
import type { Observer } from './observer.ts'
import { NO_MEMBER } from './removal.ts'
import type { Router } from './router.ts'
import { type StallSettings, stallOf, stallTicks } from './stall.ts'

export interface ReadinessDependencies {
  readonly member: ClusterMember
  readonly check: Pick<DivergenceGuard, 'divergence'>
  readonly router: Pick<Router, 'forwardedTicks' | 'refusedTick'>
  readonly settings: StallSettings
  readonly log: Logger
  readonly clock: Pick<Clock, 'now'>
}

/** Calls that wait in front of a node. */
export interface Queue {
  /** Since which tick of the core a call has waited for the cluster. null: none waits. */
  readonly sinceTick: number | null
}

const NO_LEADER = 'No leader is known.'
/** After a stall, the probe may take only this share of the stall time. So a node near the limit does not flap. */
const RECOVERED_SHARE = 3 / 5

/**
 * Whether this node can answer clients. It probes that once for each leader, by a linearizable read: that
 * succeeds only with a leader, a majority, and a state machine that has caught up. From then on the node is ready until
 * its work stalls (stall.ts). Then it probes again.
 */
export class Readiness implements Observer {
  /** Called when the node becomes ready, and when it no longer is. */
  listener: (ready: boolean) => void = () => undefined
  readonly queues: Queue[] = []
  readonly #deps: ReadinessDependencies
  #readyFor: { readonly leaderId: NodeId; readonly term: number } | null = null
  #isProbing = false
  #wasReady = false
  /** The last stall under this leader, until a probe has succeeded. */
  #lastStall = ''
  #logged: 'starting' | 'ready' | 'trouble' = 'starting'

  constructor(deps: ReadinessDependencies) {
    this.#deps = deps
  }

  /** Why this node is not ready. '' if it is. */
  get reason(): string {
    return this.#reasonWith(this.#stall)
  }

  get #stall(): string {
    const { member, router, settings } = this.#deps
    const { loop, isOutside, isDraining } = member
    if (loop === null || isOutside || isDraining || loop.isRestoring) return ''
    const { tick } = loop
    const since = Math.min(tick, ...this.queues.map(({ sinceTick }) => sinceTick ?? tick))
    // A refusal is an answer. So a full disk, at which the calls are tried again and again, is no stall.
    const queuedTicks = tick - Math.max(since, router.refusedTick)
    return stallOf(loop, { forwardedTicks: router.forwardedTicks, queuedTicks }, settings)
  }

  #reasonWith(stall: string): string {
    const { loop, isDraining, isOutside, leadership, membership } = this.#deps.member
    if (this.#deps.check.divergence !== null) return "Its state differs from the leader's."
    if (isDraining) return 'It is stopping.'
    if (loop === null) return 'It does not know yet whether its cluster has begun.'
    if (isOutside) return NO_MEMBER
    if (loop.isRestoring) return 'It is loading a snapshot from the leader.'
    if (stall !== '') return stall
    const { leaderId, term } = leadership
    if (leaderId === null) return NO_LEADER
    if (this.#readyFor?.leaderId !== leaderId || this.#readyFor.term !== term) {
      return this.#lastStall || 'It has not caught up with its leader yet.'
    }
    return membership.clusterId() === '' ? 'Its cluster has no name yet.' : '' // see proposer.ts
  }

  leaderChanged(): void {
    this.#lastStall = ''
    if (this.#deps.member.isOutside) this.ticked()
    else this.#probe()
  }

  /** A node that is removed says so at once. */
  event({ kind }: RaftEvent): void {
    if (kind === 'configChanged') this.ticked()
  }

  /** Also called when the node begins to stop. */
  ticked(): void {
    const stall = this.#stall
    if (stall !== '') {
      this.#lastStall = stall
      this.#readyFor = null
    }
    this.#followWhilePaused()
    const reason = this.#reasonWith(stall)
    const isReady = reason === ''
    // Only reads tell a leader that it serves this node too late (raft/read-index.ts). Forwarded writes do not.
    if (!isReady && (stall === '' || this.#deps.router.forwardedTicks > 0)) this.#probe()
    this.#logChange(reason, stall !== '')
    if (isReady === this.#wasReady) return
    this.#wasReady = isReady
    this.listener(isReady)
  }

  /**
   * A pause for a snapshot (pause.ts) holds up the last step of the probe. That step does not depend on the leader. So
   * a node that was ready under the last leader needs only the read index from the new one, and the entries up to it.
   */
  #followWhilePaused(): void {
    const { loop } = this.#deps.member
    if (!loop?.isPaused || this.#readyFor === null) return
    const { leaderId, currentTerm: term, readIndex, commitIndex } = loop.status
    if (leaderId === null || readIndex === null || commitIndex < readIndex) return
    this.#readyFor = { leaderId, term }
  }

  /** A start or an election is no trouble. A stall is, and so is a lost leader whom no other follows. */
  #logChange(reason: string, isStalled: boolean): void {
    const { member, settings, log } = this.#deps
    if (reason === '') {
      if (this.#logged === 'trouble') log.info(`Node ${member.id} is ready again`)
      this.#logged = 'ready'
      return
    }
    const isLeaderless =
      this.#logged === 'ready' &&
      reason === NO_LEADER &&
      member.leadership.leaderlessForMs > stallTicks(settings) * settings.tickMs
    if (this.#logged === 'trouble' || !(isStalled || isLeaderless)) return
    log.warn(`Node ${member.id} is not ready · ${reason}`)
    this.#logged = 'trouble'
  }

  /** Tries a read, unless one is in flight or has succeeded with this leader. */
  #probe(): void {
    const { member, settings, clock } = this.#deps
    const { leaderId, term } = member.leadership
    const hasSucceeded = this.#readyFor?.leaderId === leaderId && this.#readyFor.term === term
    if (this.#isProbing || leaderId === null || hasSucceeded) return
    this.#isProbing = true
    const quickUntil = clock.now() + RECOVERED_SHARE * stallTicks(settings) * settings.tickMs
    member.read().then(
      () => {
        this.#isProbing = false
        if (this.#lastStall !== '' && clock.now() > quickUntil) return
        this.#lastStall = ''
        this.#readyFor = { leaderId, term }
        if (this.reason === '') this.ticked()
      },
      () => {
        this.#isProbing = false
      },
    )
  }
}
