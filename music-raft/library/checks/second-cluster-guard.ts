import { join } from 'node:path'
import { sleep } from '../../../common/clock.ts'
import { readIfExists, replaceFile } from '../../../common/disk/durable-file.ts'
import type { FileSystem } from '../../../common/disk/file-system.ts'
import { CodedError } from '../../../common/errors.ts'
import { ConfigError } from '../../../common/process/config-error.ts'
import type { Logger } from '../../../common/process/logger.ts'
import { voterIds } from '../../raft/configuration.ts'
import type { Configuration, NodeId } from '../../raft/messages.ts'
import type { LocalMember } from '../../shell/local-member.ts'
import type { Observer } from '../../shell/observer.ts'
import type { Caller } from '../../shell/peers/membership-check.ts'
import type { Platform } from '../../shell/platform.ts'
import { electionTimeoutMs, type NodeSettings } from '../../shell/settings.ts'
import type { Identity } from '../../shell/storage/identity.ts'

/** The longest time between two attempts to connect to a peer (common/rpc/client.ts), with its jitter. */
const RECONNECT_MS = 1200
const POLL_MS = 20
/** Nodes that start together find out within this time that their cluster is new. */
const FIRST_CAMPAIGN_MS = 250
/** The others refuse a pre-vote while they still wait for a call. */
const CAMPAIGN_INTERVAL_MS = 100
const CAMPAIGNS = 20
/** Holds why a node that bootstrapped alone has stopped. It is a file of its own, so that an operator can delete it. */
const SECOND_CLUSTER_FILE = 'second-cluster'

export interface SecondClusterGuardDependencies {
  readonly member: LocalMember
  readonly settings: NodeSettings
  readonly disk: { readonly identity: Identity; readonly directory: string }
  readonly platform: Pick<Platform, 'clock' | 'disk'>
  readonly log: Pick<Logger, 'warn'>
  fatal(error: unknown): void
}

/**
 * Keeps a node from bootstrapping a second cluster. A node with an empty disk asks the members in its settings whether the
 * cluster has begun (discover-cluster.ts). But the members may have changed: if one node has grown to three, its settings name
 * nobody to ask. The others know its address, though, and call it. So it waits for such a call before it bootstraps a
 * cluster. If the call comes later, a node that bootstrapped alone stops, and does not start again. A cluster of several never stops: one
 * stray node could end it.
 */
export class SecondClusterGuard implements Observer {
  readonly #deps: SecondClusterGuardDependencies
  /** Until then a node that has found nobody with a cluster waits for a call. null: it does not listen yet. */
  #waitsUntil: number | null = null
  /** The cluster of a leader that has called, and that the settings do not name. */
  #leadersCluster = ''
  #hasWarned = false
  #stopping: Promise<void> | null = null
  #nextCampaignAt = Number.POSITIVE_INFINITY

  constructor(deps: SecondClusterGuardDependencies) {
    this.#deps = deps
  }

  /** '': no such leader has called. */
  get leadersCluster(): string {
    return this.#leadersCluster
  }

  /** Throws CodedError WRONG_CLUSTER if the node stops because of this caller. */
  called({ id, clusterId, isLeader }: Caller): void {
    const { member, settings, disk, log } = this.#deps
    const { clock } = this.#deps.platform
    if (clusterId === member.membership.clusterId()) return
    if (disk.identity.hasBegun) {
      if (!this.#hasBootstrappedAlone()) return
      this.#stopping ??= this.#stopForGood(secondClusterText(member.id, id, clusterId))
      throw new CodedError(
        'WRONG_CLUSTER',
        `node ${member.id} has bootstrapped a cluster of its own`,
      )
    }
    if (settings.members.some((each) => each.id === id)) return
    if (isLeader) this.#leadersCluster ||= clusterId
    // A node without a leader calls at each election. It may be left over from an abandoned cluster, so it is not followed.
    this.#waitsUntil = clock.now() + electionTimeoutMs(settings) + RECONNECT_MS
    if (this.#hasWarned) return
    this.#hasWarned = true
    log.warn(
      `Node ${member.id} has an empty disk, and got a call from Node ${id} of cluster ${clusterId}. Node ${id} is not in PEERS. Node ${member.id} bootstraps no cluster, and waits for the leader of that cluster.`,
    )
  }

  /** The node has an empty disk, and listens from now on. */
  begin(): void {
    const { settings } = this.#deps
    const { clock } = this.#deps.platform
    // Peers that answer are some evidence. A node without any also waits for the election that its loss may have caused.
    const isAlone = settings.members.length === 1
    const firstCallMs = isAlone
      ? electionTimeoutMs(settings)
      : settings.heartbeatTicks * settings.tickMs
    this.#waitsUntil ??= clock.now() + firstCallMs + RECONNECT_MS
  }

  /** The members in the settings know of no cluster. Resolves when a leader has called, or has had the time to. */
  async waitForCall(signal: AbortSignal): Promise<void> {
    const { settings } = this.#deps
    const { clock } = this.#deps.platform
    const foundAt = clock.now()
    while (
      this.#leadersCluster === '' &&
      clock.now() < (this.#waitsUntil ?? 0) &&
      !signal.aborted
    ) {
      await sleep(clock, POLL_MS, signal)
    }
    // A new cluster has no leader to wait for, so its first member campaigns at once. The others keep their timeouts.
    const isFirst = settings.members.every(({ id }) => id >= settings.id)
    if (isFirst && this.#leadersCluster === '') this.#nextCampaignAt = foundAt + FIRST_CAMPAIGN_MS
  }

  started(): void {
    this.#campaign(CAMPAIGNS)
  }

  /** Only the pre-vote is repeated, which disturbs nobody. */
  #campaign(times: number): void {
    const { member } = this.#deps
    const { clock } = this.#deps.platform
    if (this.#nextCampaignAt === Number.POSITIVE_INFINITY || times === 0) return
    clock.after(Math.max(0, this.#nextCampaignAt - clock.now()), () => {
      if (member.isEnded || member.leadership.term > 0) return
      member.loop?.submit({ kind: 'campaign' })
      this.#nextCampaignAt = clock.now() + CAMPAIGN_INTERVAL_MS
      this.#campaign(times - 1)
    })
  }

  async #stopForGood(why: string): Promise<void> {
    const { member, disk, platform, log, fatal } = this.#deps
    member.loop?.abort() // it acknowledges nothing while the file is written
    const path = join(disk.directory, SECOND_CLUSTER_FILE)
    await replaceFile(path, Buffer.from(why), platform.disk.fileSystem).catch((err: unknown) =>
      log.warn({ err }, `Node ${member.id} will not remember at its next start why it has stopped`),
    )
    fatal(new ConfigError([why]))
  }

  #hasBootstrappedAlone(): boolean {
    const { member, disk } = this.#deps
    const { initialConfiguration, lostDisk } = disk.identity
    const isAlone = (configuration: Configuration) =>
      configuration.learners.length === 0 && voterIds(configuration).join() === `${member.id}`
    return (
      !lostDisk &&
      !isRestored(disk.identity) &&
      isAlone(initialConfiguration) &&
      isAlone(member.membership.configuration)
    )
  }
}

/** The id of a disk that was filled from a backup. Its node has not bootstrapped its cluster by itself. */
export function restoredDiskId(cluster: string, id: NodeId): string {
  return `${cluster.slice(0, 8)}-${id}`
}

function isRestored({ disk, cluster, nodeId }: Identity): boolean {
  return disk === restoredDiskId(cluster, nodeId)
}

/** Rejects with ConfigError if the node of this data folder has stopped after bootstrapping a second cluster. */
export async function checkNoSecondCluster(
  directory: string,
  fileSystem?: FileSystem,
): Promise<void> {
  const path = join(directory, SECOND_CLUSTER_FILE)
  const why = await readIfExists(path, fileSystem)
  if (why === null) return
  throw new ConfigError([
    Buffer.from(why).toString(),
    'To read the writes that only this node has:',
    `  1. Delete ${path}`,
    '  2. Start this node at an address that the other cluster does not know.',
  ])
}

function secondClusterText(self: NodeId, caller: NodeId, clusterId: string): string {
  return [
    `Node ${self} has bootstrapped a cluster of its own. But Node ${caller} counts Node ${self} as a member of another cluster, ${clusterId}.`,
    'To join the other cluster:',
    '  1. Keep the DATA_DIR of this node. No other node has the writes that this node has acknowledged.',
    '  2. Start this node with a new, empty DATA_DIR, and with all members in PEERS.',
  ].join('\n')
}
