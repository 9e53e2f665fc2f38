import { DISPLACED } from '../../../common/disk/directory-guard.ts'
import type { Logger } from '../../../common/process/logger.ts'
import type { NodeId } from '../../raft/messages.ts'
import type { RaftEvent } from '../../raft/ready.ts'
import type { DivergenceGuard } from '../integrity/divergence.ts'
import type { LocalMember } from '../local-member.ts'
import { NO_MEMBER } from '../membership/removal-check.ts'
import type { Observer } from '../observer.ts'
import type { Transport } from '../peers/network.ts'
import type { Router } from '../requests/router.ts'
import { deadlineMs, type HealthSettings } from './facts.ts'
import { whyOverdue } from './overdue.ts'

export interface ReadinessDependencies {
  readonly member: LocalMember
  readonly check: Pick<DivergenceGuard, 'divergence'>
  readonly router: Pick<Router, 'forwardedTicks'>
  readonly transport: Pick<Transport, 'unresolved'>
  readonly settings: HealthSettings
  readonly log: Logger
}

const NO_LEADER = 'No leader is known.'

/**
 * Whether this node can answer clients. It probes that once for each leader, by a linearizable read: that
 * succeeds only with a leader, a majority, and a state machine that has caught up. From then on the node is ready until
 * work is overdue (overdue.ts). When none is any more, it probes again.
 */
export class Readiness implements Observer {
  /** Called when the node becomes ready, and when it no longer is. */
  listener: (ready: boolean) => void = () => undefined
  readonly #deps: ReadinessDependencies
  #readyFor: { readonly leaderId: NodeId; readonly term: number } | null = null
  #isProbing = false
  #wasReady = false
  /** Why work was last overdue under this leader, until a probe has succeeded. */
  #lastOverdue = ''
  #logged: 'starting' | 'ready' | 'trouble' = 'starting'

  constructor(deps: ReadinessDependencies) {
    this.#deps = deps
  }

  /** Why this node is not ready. '' if it is. */
  get reason(): string {
    const reason = this.#reasonWith(this.#overdue)
    const { member, transport } = this.#deps
    if (reason === '' || member.isOutside || member.isDraining) return reason
    const hosts = transport.unresolved?.().join(', ')
    return hosts ? `${reason} The name of a peer does not resolve: ${hosts}.` : reason
  }

  get #overdue(): string {
    const { member, router } = this.#deps
    const { loop, isOutside, isDraining } = member
    if (loop === null || isOutside || isDraining || loop.isRestoring) return ''
    const { savingTicks, lastApplied, isPaused } = loop
    const { forwardedTicks } = router
    return whyOverdue(member.facts(), { savingTicks, forwardedTicks, lastApplied, isPaused })
  }

  #reasonWith(overdue: string): string {
    const { loop, isDraining, isOutside, leadership, membership } = this.#deps.member
    if (this.#deps.check.divergence !== null) return "Its state differs from the leader's."
    if (isDraining) return 'It is stopping.'
    if (this.#deps.member.isDisplaced) return DISPLACED
    if (loop === null) return 'It does not know yet whether its cluster has begun.'
    if (isOutside) return NO_MEMBER
    if (loop.isRestoring) return 'It is loading a snapshot from the leader.'
    if (overdue !== '') return overdue
    const { leaderId, term } = leadership
    if (leaderId === null) return NO_LEADER
    if (this.#readyFor?.leaderId !== leaderId || this.#readyFor.term !== term) {
      return this.#lastOverdue || 'It has not caught up with its leader yet.'
    }
    return membership.clusterId() === '' ? 'Its cluster has no name yet.' : '' // see proposer.ts
  }

  leaderChanged(): void {
    this.#lastOverdue = ''
    if (this.#deps.member.isOutside) this.ticked()
    else this.#probe()
  }

  /** A node that is removed says so at once. */
  event({ kind }: RaftEvent): void {
    if (kind === 'configChanged') this.ticked()
  }

  /** Also called when the node begins to stop, and when a forwarded write gets no answer. */
  ticked(): void {
    const overdue = this.#overdue
    if (overdue !== '') {
      this.#lastOverdue = overdue
      this.#readyFor = null
    }
    this.#followWhilePaused()
    const reason = this.#reasonWith(overdue)
    const isReady = reason === ''
    if (!isReady && overdue === '') this.#probe()
    this.#logChange(reason, overdue !== '')
    if (isReady === this.#wasReady) return
    this.#wasReady = isReady
    this.listener(isReady)
  }

  /**
   * A pause for a snapshot holds up the last step of the probe. That step does not depend on the leader. So
   * a node that was ready under the last leader needs only the read index from the new one, and the entries up to it.
   */
  #followWhilePaused(): void {
    const { loop } = this.#deps.member
    if (!loop?.isPaused || this.#readyFor === null) return
    const { leaderId, currentTerm: term, readIndex, commitIndex } = loop.status
    if (leaderId === null || readIndex === null || commitIndex < readIndex) return
    this.#readyFor = { leaderId, term }
  }

  /** A start or an election is no trouble. Overdue work is, and so is a lost leader whom no other follows. */
  #logChange(reason: string, isOverdue: boolean): void {
    const { member, log } = this.#deps
    if (reason === '') {
      if (this.#logged === 'trouble') log.info(`Node ${member.id} is ready again`)
      this.#logged = 'ready'
      return
    }
    const isLeaderless =
      this.#logged === 'ready' &&
      reason === NO_LEADER &&
      member.leadership.leaderlessForMs > deadlineMs(this.#deps.settings)
    if (this.#logged === 'trouble' || !(isOverdue || isLeaderless)) return
    log.warn(`Node ${member.id} is not ready · ${reason}`)
    this.#logged = 'trouble'
  }

  /** Tries a read, unless one is in flight or has succeeded with this leader. */
  #probe(): void {
    const { member } = this.#deps
    const { leaderId, term } = member.leadership
    const hasSucceeded = this.#readyFor?.leaderId === leaderId && this.#readyFor.term === term
    if (this.#isProbing || leaderId === null || hasSucceeded) return
    this.#isProbing = true
    member.read().then(
      () => {
        this.#isProbing = false
        this.#lastOverdue = ''
        this.#readyFor = { leaderId, term }
        if (this.reason === '') this.ticked()
      },
      () => {
        this.#isProbing = false
      },
    )
  }
}
