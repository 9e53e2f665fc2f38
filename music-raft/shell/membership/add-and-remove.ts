import { type Clock, sleep } from '../../../common/clock.ts'
import { CodedError } from '../../../common/errors.ts'
import { applyChange, voterIds } from '../../raft/configuration.ts'
import type { LogIndex, NodeId } from '../../raft/messages.ts'
import { quorum } from '../../raft/quorum.ts'
import type { MembershipChange } from '../../raft/ready.ts'
import type { LocalMember } from '../local-member.ts'
import type { Observer } from '../observer.ts'
import { Refused } from '../requests/pending-requests.ts'
import type { AutoJoin } from './auto-join.ts'
import { NoMember } from './removal-check.ts'

/** The command line waits three seconds for a response. */
const PROBE_TIMEOUT_MS = 2000
const POLL_MS = 20
/** After a transfer, the response waits at most this long for the new leader. */
const ELECTION_MS = 3000

/** What an operator asks of the leader. Any other node rejects with Refused, and names the leader. */
export class MemberChanges {
  readonly #member: LocalMember
  readonly #autoJoin: Pick<AutoJoin, 'claim'>
  readonly #clock: Clock

  constructor(member: LocalMember, autoJoin: Pick<AutoJoin, 'claim'>, clock: Clock) {
    this.#member = member
    this.#autoJoin = autoJoin
    this.#clock = clock
  }

  /** Resolves with the index of the new configuration, when it is committed. Rejects with Refused or CodedError. */
  async change(change: MembershipChange): Promise<LogIndex> {
    const member = this.#member
    if (member.isOutside) throw new NoMember()
    if (member.raft.role === 'leader') {
      const result = applyChange(member.raft.configuration, change)
      // A change is confirmed by its commit. A refusal such as "no such member" has no commit.
      if ('refusal' in result) await confirmConfiguration(member)
      else await this.#probeQuorum(change, voterIds(result.configuration))
    }
    if (member.isDisplaced) throw new CodedError('DATA_DIR_LOST')
    // This comes after the probe, because the node may begin the same change during the probe.
    const begun = member.leadership.role === 'leader' ? this.#autoJoin.claim(change) : undefined
    const done = await (begun ??
      member.request((requestId) => ({ kind: 'changeMembership', requestId, change })))
    return done.index
  }

  /** `target`: null for the best successor. Resolves with the next leader, if it is known. Rejects like `change`. */
  async transferLeadership(target: NodeId | null): Promise<NodeId | null> {
    const { leadership, isOutside } = this.#member
    if (isOutside) throw new NoMember()
    await this.#member.request((requestId) => ({ kind: 'transfer', requestId, target }))
    if (leadership.leaderId === null) await leadership.waitForNewLeader(ELECTION_MS)
    return leadership.leaderId
  }

  /**
   * Rejects with Refused unless a majority of the new configuration's voters responds now. The core refuses a change if
   * too few of them were recently active, but a node that died a second ago was recently active, too.
   */
  async #probeQuorum(change: MembershipChange, voters: readonly NodeId[]): Promise<void> {
    const member = this.#member
    const clock = this.#clock
    const { id } = member.raft
    const unanswered = new Set(voters.filter((voter) => voter !== id))
    const hasQuorum = () => voters.length - unanswered.size >= quorum(voters.length)
    const observer: Observer = { received: ({ from }) => void unanswered.delete(from) }
    member.observers.add(observer)
    // For a read, the leader sends its heartbeats at once.
    member.read().catch(() => undefined)
    const until = clock.now() + PROBE_TIMEOUT_MS
    while (!hasQuorum() && !member.isEnded && clock.now() < until) await sleep(clock, POLL_MS)
    member.observers.delete(observer)
    if (hasQuorum() || member.isEnded) return
    const isLearnerUnresponsive = change.kind === 'promote' && unanswered.has(change.id)
    throw new Refused(isLearnerUnresponsive ? 'notCaughtUp' : 'tooFewAnswer', id)
  }
}

/**
 * A deposed leader still believes in its old configuration. After a linearizable read (§6.4), a node has every committed
 * configuration, and knows whether it leads. Rejects with Refused or CodedError.
 */
export async function confirmConfiguration(member: LocalMember): Promise<void> {
  await member.read().catch((error: unknown) => {
    // A read that has timed out has changed nothing, so its outcome is not unknown.
    const isOwnTrouble = error instanceof CodedError && error.code !== 'OUTCOME_UNKNOWN'
    throw isOwnTrouble ? error : new Refused('notLeader', null)
  })
}

/** Throws CodedError INVALID_ARGUMENT, like `checkAddress`. */
export function checkNodeId(id: number, field = 'id'): NodeId {
  if (Number.isSafeInteger(id) && id >= 1 && id <= 2 ** 31 - 1) return id
  throw new CodedError('INVALID_ARGUMENT', `${field} must be a node id from 1 to 2147483647`)
}

export function checkAddress(address: string): string {
  const [, port] = /^(?:\[[0-9A-Fa-f:.]+\]|[0-9A-Za-z._-]{1,253}):(\d{1,5})$/.exec(address) ?? []
  if (port !== undefined && Number(port) >= 1 && Number(port) <= 65_535) return address
  throw new CodedError('INVALID_ARGUMENT', 'address must be host:port of the peer port')
}
