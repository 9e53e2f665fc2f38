import { type Clock, systemClock } from '../../common/clock.ts'
import type { NodeId, Term } from '../raft/messages.ts'
import type { Input, RequestId, RoleKind } from '../raft/ready.ts'
import type { Status } from '../raft/status.ts'
import type { LeaderEvent, Observer } from './observer.ts'

/** Who leads, as far as this node knows. Kept up to date by the events of the core. */
export class Leadership implements Observer {
  role: RoleKind = 'follower'
  leaderId: NodeId | null = null
  term: Term = 0
  readonly #clock: Clock
  #lostAt: number
  /** For each wait: its condition, and what ends it. */
  readonly #watchers = new Map<(leaderId: NodeId | null) => boolean, () => void>()

  constructor(term: Term, clock: Clock = systemClock) {
    this.#clock = clock
    this.#lostAt = clock.now()
    this.term = term
  }

  /** For how long no leader has been known. */
  get leaderlessForMs(): number {
    return this.leaderId === null ? this.#clock.now() - this.#lostAt : 0
  }

  leaderChanged(event: LeaderEvent): void {
    if (event.kind === 'roleChanged') this.role = event.role
    this.term = event.term
    if (this.leaderId !== null) this.#lostAt = this.#clock.now()
    this.leaderId = event.leaderId
    for (const [isReached, done] of [...this.#watchers]) if (isReached(this.leaderId)) done()
  }

  /** The node has ended, so nothing will change any more. */
  endWaiting(): void {
    for (const done of [...this.#watchers.values()]) done()
  }

  /** Resolves when another node has become leader, or after this time. */
  waitForNewLeader(timeoutMs: number): Promise<void> {
    const before = this.leaderId
    return this.#until((leaderId) => leaderId !== null && leaderId !== before, timeoutMs)
  }

  /** Resolves when node `self` no longer leads, or after this time. */
  waitForStepDown(self: NodeId, timeoutMs: number): Promise<void> {
    return this.#until((leaderId) => leaderId !== self, timeoutMs)
  }

  #until(isReached: (leaderId: NodeId | null) => boolean, timeoutMs: number): Promise<void> {
    return new Promise((resolve) => {
      const done = () => {
        cancel()
        this.#watchers.delete(isReached)
        resolve()
      }
      const cancel = this.#clock.after(Math.max(0, timeoutMs), done)
      this.#watchers.set(isReached, done)
    })
  }
}

/** What is needed of the node that transfers leadership. */
interface Leader {
  readonly raft: Pick<Status, 'id' | 'successors'>
  readonly isEnded?: boolean
  /** Rejects if the transfer failed. */
  request(input: (requestId: RequestId) => Input): Promise<unknown>
}

/**
 * Offers leadership to the other nodes, one after the other, until one takes it. A node that is stopping or has a
 * full disk refuses. An unresponsive one gets half of the time that is left. Resolves when this node no longer leads,
 * when all have refused, or after this time. Never rejects. The nodes in `except` get no offer.
 */
export async function transferLeadership(
  member: Leader,
  leadership: Leadership,
  clock: Clock,
  timeoutMs: number,
  except: readonly NodeId[] = [],
): Promise<void> {
  const until = clock.now() + timeoutMs
  const asked = new Set(except)
  while (leadership.role === 'leader' && !member.isEnded && clock.now() < until) {
    const { id, successors } = member.raft
    const [target, ...others] = successors.filter((each) => !asked.has(each))
    if (target === undefined) return
    asked.add(target)
    const left = until - clock.now()
    const lost = leadership.waitForStepDown(id, others.length === 0 ? left : left / 2)
    const taken = member
      .request((requestId) => ({ kind: 'transfer', requestId, target }))
      .then(
        () => lost,
        () => undefined,
      )
    await Promise.race([lost, taken])
  }
}
