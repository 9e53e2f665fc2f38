import { OLDEST_PEER } from '../../../common/oldest-peer.ts'
import type { Logger } from '../../../common/process/logger.ts'
import { isMember, NO_CONFIGURATION } from '../../raft/configuration.ts'
import type { Configuration, Member, NodeId } from '../../raft/messages.ts'
import { type EntryKinds, entryKinds } from '../entry-kinds.ts'
import type { Caller, ClusterMembership } from '../peers/membership-check.ts'
import type { NodeSettings } from '../settings.ts'
import type { StateMachine } from '../state-machine.ts'
import type { RaftStorage } from '../storage/raft-storage.ts'

/** The id of this node, its cluster id, and the members of the cluster. */
export class KnownMembers implements ClusterMembership {
  readonly id: NodeId
  readonly machine: string
  readonly kinds: EntryKinds
  readonly logVersion: number
  readonly #configured: readonly Member[]
  readonly #storage: Pick<RaftStorage, 'clusterId' | 'adoptCluster'>
  readonly #log: Logger
  /** The configuration that is in effect in the core. */
  configuration: Configuration = NO_CONFIGURATION
  /** Addresses in the settings that do not count, because the node was added with another one afterwards. */
  outdated: readonly Member[] = []
  /**
   * Whether this node adopts the cluster id that a leader sends. It does so only when it knows whether its own cluster
   * is bootstrapped (discover-cluster.ts). Before that, a node of another cluster could give it a wrong id.
   */
  acceptsClusterId = false
  /**
   * Another node has a newer configuration without this one, and there was no contact with a leader since (removal-check.ts).
   */
  isReportedRemoved = false
  isJustFounded: () => boolean = () => false
  /** See library/checks/second-cluster-guard.ts. */
  noteCaller: (caller: Caller) => void = () => undefined
  /** The newest version of the log that each member knows, as its last message said. */
  readonly #logVersions = new Map<NodeId, number>()
  /**
   * The version that all of these members know, as the last leader said. Followers do not talk to each other, so without
   * it a new leader would refuse newer kinds of entries for as long as another follower is down.
   */
  #vouched = { logVersion: 0, configuration: NO_CONFIGURATION }

  constructor(
    { id, members }: Pick<NodeSettings, 'id' | 'members'>,
    machine: Pick<StateMachine<unknown>, 'name' | 'kinds'>,
    storage: Pick<RaftStorage, 'clusterId' | 'adoptCluster'>,
    log: Logger,
  ) {
    this.id = id
    this.machine = machine.name
    this.kinds = entryKinds(machine.kinds)
    this.logVersion = Math.max(...this.kinds.values())
    this.#configured = members
    this.#storage = storage
    this.#log = log
  }

  /** A node has just been added. Its address is newer than the one in the settings. */
  added({ id, address }: Member): void {
    const configured = this.#configured.find((member) => member.id === id)
    if (configured === undefined || configured.address === address || id === this.id) return
    this.outdated = [...this.outdated.filter((member) => member.id !== id), configured]
    this.#log.warn(
      `Node ${id} is called at ${address} from now on, but PEERS says ${configured.address}. Correct PEERS on all nodes, because a node with a new disk relies on it.`,
    )
  }

  /**
   * Whether the address of a node in the settings counts, and not the one in the log. It usually does: so nodes can be moved
   * to other machines, and each may reach the others in its own way.
   */
  hasAddressOverride(id: NodeId): boolean {
    const [configured, outdated] = [this.#configured, this.outdated].map(
      (list) => list.find((member) => member.id === id)?.address,
    )
    return configured !== undefined && configured !== outdated
  }

  /** The address at which this node calls a member of the configuration. */
  addressOf({ id, address }: Member): string {
    const configured = this.#configured.find((member) => member.id === id)
    return configured !== undefined && this.hasAddressOverride(id) ? configured.address : address
  }

  clusterId(): string {
    return this.#storage.clusterId
  }

  isMember(id: NodeId): boolean {
    const { voters, learners } = this.configuration
    return [...this.#configured, ...voters, ...learners].some((member) => member.id === id)
  }

  noteLogVersion(id: NodeId, logVersion: number): void {
    this.#logVersions.set(id, logVersion)
  }

  noteCommonLogVersion(logVersion: number): void {
    this.#vouched = { logVersion, configuration: this.configuration }
  }

  /** The newest version of the log that every member knows. A member that was not heard is at least the oldest supported peer. */
  get commonLogVersion(): number {
    const { voters, learners } = this.configuration
    const { configuration, logVersion: vouched } = this.#vouched
    let common = this.logVersion
    for (const { id } of [...voters, ...learners]) {
      if (id === this.id) continue
      const assumed = Math.max(OLDEST_PEER.logVersion, isMember(configuration, id) ? vouched : 0)
      common = Math.min(common, this.#logVersions.get(id) ?? assumed)
    }
    return common
  }

  /** Whether every member can read entries of this kind. */
  allSupport(kind: string): boolean {
    const needed = this.kinds.get(kind) ?? Number.POSITIVE_INFINITY
    return needed <= OLDEST_PEER.logVersion || this.commonLogVersion >= needed
  }

  /** A leader sends its cluster id. */
  adoptCluster(clusterId: string): void {
    if (this.acceptsClusterId) this.join(clusterId)
  }

  /** Adopts the cluster id. Only the first id counts; it never changes. */
  join(clusterId: string): void {
    if (this.#storage.clusterId !== '') return
    this.#storage.adoptCluster(clusterId)
    this.#log.info({ clusterId }, `Node ${this.id} belongs to cluster ${clusterId}`)
  }
}
