import type { Clock } from '../../../common/clock.ts'
import { CodedError } from '../../../common/errors.ts'
import { isMember } from '../../raft/configuration.ts'
import type { LogIndex, Message, NodeId } from '../../raft/messages.ts'
import type { Status } from '../../raft/status.ts'
import type { Leadership } from '../leadership.ts'
import type { Observer } from '../observer.ts'
import type { Transport } from '../peers/network.ts'
import type { PendingRequests } from '../requests/pending-requests.ts'
import type { KnownMembers } from './known-members.ts'

/** Why a node that is outside the configuration serves no client. */
export const NO_MEMBER =
  'This node is no member of the cluster: it was removed, or has not learned yet that it was added. Ask another node.'

/** The request took no effect. The code is NO_LEADER, because after that one clients ask another node. */
export class NoMember extends CodedError {
  constructor() {
    super('NO_LEADER')
    this.message = NO_MEMBER
  }
}

/** The index of the configuration, if it is committed and lacks this node. Otherwise 0. */
export function absentAt(
  { configuration, configurationIndex, commitIndex }: Status,
  id: NodeId,
): LogIndex {
  return configurationIndex <= commitIndex && !isMember(configuration, id) ? configurationIndex : 0
}

/** What the check needs of this node's LocalMember. */
interface CheckedMember {
  readonly raft: Pick<Status, 'id' | 'configuration' | 'configurationIndex' | 'commitIndex'>
  readonly isOutside: boolean
  readonly leadership: Pick<Leadership, 'role'>
  readonly membership: Pick<KnownMembers, 'clusterId' | 'isReportedRemoved'>
  readonly requests: Pick<PendingRequests<unknown>, 'abandon'>
}

/**
 * A node that is removed while it is down or partitioned never gets the entry that removes it. So a node without
 * contact to a leader asks the others whether it is still a member. The answer only changes what clients are told: the
 * core goes by its log alone.
 */
export class RemovalCheck implements Observer {
  readonly #member: CheckedMember
  readonly #peers: Pick<Transport, 'position'>
  readonly #intervalMs: number
  readonly #fatal: (error: unknown) => void
  readonly #clock: Pick<Clock, 'now'>
  /** When the others are asked, unless a leader makes contact first. At the start: at once. */
  #askAt = Number.NEGATIVE_INFINITY
  #leaderMessages = 0

  /** `intervalMs`: the others are asked after this time without a leader, and then again at this interval. */
  constructor(
    member: CheckedMember,
    peers: Pick<Transport, 'position'>,
    intervalMs: number,
    clock: Pick<Clock, 'now'>,
    fatal: (error: unknown) => void,
  ) {
    this.#fatal = fatal
    this.#peers = peers
    this.#member = member
    this.#intervalMs = intervalMs
    this.#clock = clock
  }

  received({ type }: Pick<Message, 'type'>): void {
    if (type !== 'AppendEntries' && type !== 'InstallSnapshot') return
    this.#leaderMessages += 1
    this.#askAt = this.#clock.now() + this.#intervalMs
    this.#member.membership.isReportedRemoved = false
  }

  started(): void {
    this.ticked()
  }

  ticked(): void {
    const member = this.#member
    if (member.isOutside) member.requests.abandon(member.raft.commitIndex, new NoMember())
    const now = this.#clock.now()
    if (now < this.#askAt) return
    this.#askAt = now + this.#intervalMs
    const { leadership, membership, isOutside, raft } = member
    if (leadership.role === 'leader' || isOutside || membership.clusterId() === '') return
    const { voters, learners } = raft.configuration
    for (const { id } of [...voters, ...learners])
      if (id !== raft.id) this.#ask(id).catch(this.#fatal)
  }

  async #ask(id: NodeId): Promise<void> {
    const { membership } = this.#member
    const before = this.#leaderMessages
    const answer = await this.#peers.position(id, this.#intervalMs)
    if (answer?.clusterId !== membership.clusterId() || this.#leaderMessages !== before) return
    // An older configuration may be from the time before this node was added.
    if (answer.absentAt > this.#member.raft.configurationIndex) membership.isReportedRemoved = true
  }
}
