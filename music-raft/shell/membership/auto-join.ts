import type { Clock } from '../../../common/clock.ts'
import type { Member, NodeId } from '../../raft/messages.ts'
import type { MembershipChange } from '../../raft/ready.ts'
import type { NodeEndpoint } from '../endpoint.ts'
import type { LocalMember } from '../local-member.ts'
import type { Observer } from '../observer.ts'
import type { Transport } from '../peers/network.ts'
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
 * it. That happens once for each, so a node that is removed later stays removed.
 */
export class AutoJoin implements Observer {
  readonly #deps: AutoJoinDependencies
  #awaited: readonly NodeId[]
  /** The changes that were made here and that no operator has asked for yet. */
  readonly #made = new Set<string>()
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
   * An operator asks for a change. True: it has just been made here. So a script that adds the nodes itself gets the
   * answers that it expects.
   */
  hasMade(change: MembershipChange): boolean {
    if (change.kind !== 'remove') return this.#made.delete(JSON.stringify(change))
    this.#made.clear()
    this.#stopAwaiting(change.id)
    return false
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
    await member.request((requestId) => ({ kind: 'changeMembership', requestId, change }))
    this.#made.add(JSON.stringify(change))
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
