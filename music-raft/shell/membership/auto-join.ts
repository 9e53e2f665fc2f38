import type { Clock } from '../../../common/clock.ts'
import type { Member, NodeId } from '../../raft/messages.ts'
import type { MembershipChange } from '../../raft/ready.ts'
import type { NodeEndpoint } from '../endpoint.ts'
import type { LocalMember } from '../local-member.ts'
import type { Observer } from '../observer.ts'
import type { Transport } from '../peers/network.ts'
import type { Completion } from '../requests/pending-requests.ts'
import type { NodeSettings } from '../settings.ts'
import type { IdentityFile } from '../storage/identity-file.ts'

const INTERVAL_MS = 250
const RPC_TIMEOUT_MS = 2000
/** If another node has become the leader meanwhile, this one asks for leadership this often. */
const CAMPAIGN_INTERVAL_MS = 10_000

export interface AutoJoinDependencies {
  readonly member: LocalMember
  readonly identity: IdentityFile
  readonly transport: Pick<Transport, 'position'>
  readonly endpoint: Pick<NodeEndpoint, 'campaign'>
  readonly settings: Pick<NodeSettings, 'members'>
  readonly clock: Pick<Clock, 'now'>
}

/**
 * A recovery makes one node the only member of a new cluster, and notes on its disk which nodes it awaits. When one of
 * them has started with an empty disk and has adopted the cluster id, this node adds it as a learner and then promotes
 * it. That happens once for each. An awaited node that is removed stays removed only if this node was asked to remove it,
 * or has already seen it as a voter. Another leader does not tell this node to stop awaiting it.
 * An operator's script may ask for the same changes at any moment.
 */
export class AutoJoin implements Observer {
  readonly #deps: AutoJoinDependencies
  #awaited: readonly NodeId[]
  /** The changes that this node has begun by itself, and that no operator has asked for yet. */
  readonly #begun = new Map<string, Promise<Completion<unknown>>>()
  #nextRoundAt = Number.NEGATIVE_INFINITY
  #nextCampaignAt: number

  constructor(deps: AutoJoinDependencies) {
    this.#deps = deps
    this.#awaited = deps.identity.current.awaited ?? []
    this.#nextCampaignAt = deps.clock.now() + CAMPAIGN_INTERVAL_MS
  }

  ticked(): void {
    const { member, settings, clock } = this.#deps
    if (this.#awaited.length === 0) member.observers.delete(this)
    if (clock.now() < this.#nextRoundAt) return
    this.#nextRoundAt = Number.POSITIVE_INFINITY
    const nodes = settings.members.filter(({ id }) => this.#awaited.includes(id))
    // The leader makes one change at a time. What it refuses is tried again in the next round.
    void Promise.allSettled(nodes.map((node) => this.#advance(node))).then(() => {
      this.#nextRoundAt = clock.now() + INTERVAL_MS
    })
  }

  /**
   * If this node has begun the change that an operator asks for, the operator gets the outcome, once. A node that the
   * operator removes is no longer awaited.
   */
  claim(change: MembershipChange): Promise<Completion<unknown>> | undefined {
    if (change.kind === 'remove') {
      this.#begun.clear()
      this.#stopAwaiting(change.id)
    }
    const outcome = this.#begun.get(this.#keyOf(change))
    this.#begun.delete(this.#keyOf(change))
    return outcome
  }

  async #advance({ id, address }: Member): Promise<void> {
    const { member, transport } = this.#deps
    const { configuration, configurationIndex, commitIndex } = member.raft
    if (configuration.voters.some((voter) => voter.id === id)) {
      if (configurationIndex <= commitIndex) this.#stopAwaiting(id)
      return
    }
    const answer = await transport.position(id, RPC_TIMEOUT_MS)
    if (answer?.clusterId !== member.membership.clusterId()) return
    if (!this.#awaited.includes(id) || member.isDisplaced) return
    if (member.leadership.role !== 'leader') return this.#campaign()
    const change: MembershipChange = configuration.learners.some((learner) => learner.id === id)
      ? { kind: 'promote', id }
      : { kind: 'addLearner', member: { id, address } }
    const done = member.request((requestId) => ({ kind: 'changeMembership', requestId, change }))
    const key = this.#keyOf(change)
    this.#begun.set(key, done)
    await done.catch(() => this.#begun.delete(key))
  }

  /** An outcome holds only in its term, because another leader may undo the change. */
  #keyOf(change: MembershipChange): string {
    return JSON.stringify([this.#deps.member.raft.currentTerm, change])
  }

  #campaign(): void {
    const { member, endpoint, clock } = this.#deps
    if (member.currentLeader === null || clock.now() < this.#nextCampaignAt) return
    this.#nextCampaignAt = clock.now() + CAMPAIGN_INTERVAL_MS
    endpoint.campaign()
  }

  #stopAwaiting(id: NodeId): void {
    const { identity } = this.#deps
    if (!this.#awaited.includes(id)) return
    this.#awaited = this.#awaited.filter((other) => other !== id)
    identity.update({ awaited: this.#awaited })
    void identity.save()
  }
}
