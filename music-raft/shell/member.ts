import { randomUUID } from 'node:crypto'
import { type Clock, systemClock } from '../../common/clock.ts'
import type { FileSystem } from '../../common/disk/file-system.ts'
import { CodedError } from '../../common/errors.ts'
import type { Logger } from '../../common/process/logger.ts'
import type { LogFormatter } from '../../common/rpc/logging.ts'
import { decodeConfiguration, isMember } from '../raft/configuration.ts'
import type {
  Configuration,
  Entry,
  LogIndex,
  Member,
  Message,
  NodeId,
  Request,
  Term,
} from '../raft/messages.ts'
import { CONFIG, NOOP } from '../raft/messages.ts'
import { type Memory, RaftNode } from '../raft/node.ts'
import type { Options } from '../raft/options.ts'
import type { Input, RaftEvent, RequestId } from '../raft/ready.ts'
import type { Status } from '../raft/status.ts'
import { discoverCluster, NEW_CLUSTER } from './bootstrap.ts'
import { encodeEntry } from './entry-codec.ts'
import { Leadership, transferLeadership } from './leadership.ts'
import { ReadyLoop } from './loop.ts'
import { Membership } from './membership.ts'
import type { Observer } from './observer.ts'
import type { PositionInfo } from './peers/peer.ts'
import { Peers } from './peers/peers.ts'
import { type Completion, PendingRequests, Refused } from './pending-requests.ts'
import { Readiness } from './readiness.ts'
import { type Recording, recordedCore } from './recorded-core.ts'
import { absentAt, NO_MEMBER, NoMember } from './removal.ts'
import { type KnownPosition, NOTHING_KNOWN, RollbackDetector } from './rollback-detector.ts'
import type { StateMachine } from './state-machine.ts'
import { Compactor, growthFor } from './storage/compaction.ts'
import { type Disk, restartStateOf } from './storage/disk.ts'
import { DiskSpaceMonitor } from './storage/disk-space-monitor.ts'
import { type DiskLogPosition, type Identity, writeIdentityWhenRoom } from './storage/identity.ts'
import type { RaftStorage } from './storage/raft-storage.ts'

/** How a node behaves. */
export interface MemberSettings {
  readonly id: NodeId
  /** The configured addresses, this node's included. They override those in the log (membership.ts). */
  readonly members: readonly Member[]
  /** The members that a new cluster is bootstrapped with. Empty for a node that joins a running cluster. */
  readonly initialConfiguration: Configuration
  readonly tickMs: number
  readonly heartbeatTicks: number
  readonly electionTimeoutMinTicks: number
  readonly electionTimeoutMaxTicks: number
  /** The outcome of a request that has no answer after this time is unknown. */
  readonly requestTimeoutMs: number
  /** At most this many requests may be in flight. More are refused at once. */
  readonly maxRequests: number
  /** See storage/compaction.ts. */
  readonly maxLogBytes: number
  readonly snapshotEntries: number
  readonly snapshotIntervalMs: number
  /** How long a new cluster waits for nodes that do not answer (bootstrap.ts). */
  readonly bootstrapGraceMs?: number
}

export interface MemberOptions<Outcome> {
  readonly settings: MemberSettings
  readonly disk: Disk
  readonly machine: StateMachine<Outcome>
  readonly log: Logger
  readonly formatter: LogFormatter
  /** null: what happens is not recorded. */
  readonly recording?: Recording | null
  /** For tests: replaces parts of the real platform. */
  readonly platform?: Partial<Platform>
  fatal(error: unknown): void
}

/** What a node needs of the machine it runs on. */
export interface Platform {
  readonly clock: Clock
  /** A number from 0 up to, but not including, 1. */
  readonly random: () => number
  readonly uuid: () => string
  readonly connect: (...options: ConstructorParameters<typeof Peers>) => Peers
  /** undefined: the real one. */
  readonly fileSystem: FileSystem | undefined
  /** Options of the Raft core that have no setting. */
  readonly options: Partial<Options>
}

const systemPlatform: Platform = {
  clock: systemClock,
  random: Math.random,
  uuid: randomUUID,
  connect: (options) => new Peers(options),
  fileSystem: undefined,
  options: {},
}

/** The command of the log entry that sets the cluster id. */
export const CLUSTER = 'CLUSTER'

/** The commands that no client has sent. */
const INTERNAL_COMMANDS: ReadonlySet<string> = new Set([NOOP, CONFIG, CLUSTER])

/** A leader that stops waits this long for the next leader, which is usually elected in a few milliseconds. */
const NEXT_LEADER_MS = 1000
/** A leader with a full disk tries to transfer leadership this often. */
const STEP_DOWN_INTERVAL_MS = 5000
/**
 * After a snapshot, the last `snapshotEntries` / 10 entries stay in the log, for followers that are only a little
 * behind.
 */
const TRAILING_DIVISOR = 10

/**
 * A node of a cluster that replicates a state machine. All nodes apply the commands that the leader
 * took and a majority stored, in the same order.
 */
export class ClusterMember<Outcome> implements Observer {
  readonly leadership: Leadership
  readonly membership: Membership
  readonly peers: Peers
  readonly #settings: MemberSettings
  readonly #platform: Platform
  readonly #disk: Disk
  readonly #storage: RaftStorage
  readonly #machine: StateMachine<Outcome>
  readonly #observers: Observer[]
  readonly #log: Logger
  readonly #recording: Recording | null
  readonly #fatal: (error: unknown) => void
  readonly #requests: PendingRequests<Outcome>
  readonly #readiness: Readiness
  readonly #diskSpace: DiskSpaceMonitor
  readonly #startup = new AbortController()
  /** The last index on disk when the process started. Used until the core exists. */
  readonly #recoveredIndex: LogIndex
  /** The log had a command of a client when the process started. */
  readonly #recoveredWrites: boolean
  /** null until it is known whether the cluster is bootstrapped. */
  #rollbackDetector: RollbackDetector | null = null
  #loop: ReadyLoop<Outcome> | null = null
  #compactor: Compactor | null = null
  /** This node leads and has applied an entry of its term. */
  #isLeader = false
  #isProposingClusterId = false
  #readyListener: (ready: boolean) => void = () => undefined
  #isDraining = false
  #isHalted = false
  /** This node began with an empty disk, and another one remembers entries that it had acknowledged. */
  #hadEntries = false
  #nextStepDownAt = 0
  /** Entries up to here may be older than the settings. While a new disk is being filled, all may be. */
  #pastIndex: LogIndex = Number.POSITIVE_INFINITY

  constructor(options: MemberOptions<Outcome>) {
    const { settings, disk, machine, log, formatter, fatal } = options
    const { id, members } = settings
    const platform = { ...systemPlatform, ...options.platform }
    const { clock } = platform
    const { storage, found } = disk
    this.#settings = settings
    this.#platform = platform
    this.#disk = disk
    this.#storage = storage
    this.#machine = machine
    this.#log = log
    this.#recording = options.recording ?? null
    this.#fatal = fatal
    const snapshotIndex = storage.snapshot.current?.lastIncludedIndex ?? 0
    this.#recoveredIndex = Math.max(found.entries.at(-1)?.index ?? 0, snapshotIndex)
    this.#recoveredWrites =
      snapshotIndex > 0 || found.entries.some(({ command }) => !INTERNAL_COMMANDS.has(command))

    this.leadership = new Leadership(found.hardState?.currentTerm ?? 0, clock)
    this.membership = new Membership(id, members, storage, log)
    this.peers = platform.connect({
      membership: this.membership,
      configured: members,
      hasAddressOverride: (id) => this.membership.hasAddressOverride(id),
      snapshot: storage.snapshot,
      log,
      formatter,
      keepaliveMs: settings.electionTimeoutMaxTicks * settings.tickMs,
    })
    this.peers.listen(this)
    this.#requests = new PendingRequests(settings.requestTimeoutMs, settings.maxRequests, clock)
    this.#readiness = new Readiness(this.leadership, this)
    this.#diskSpace = new DiskSpaceMonitor(
      storage,
      log,
      () => this.#stepDownIfLeader(),
      fatal,
      clock,
    )
    this.#observers = [this.leadership, this, this.#readiness]
  }

  /** Adds observers. Call it before `start`, so that they miss nothing. */
  observe(...observers: readonly Observer[]): void {
    this.#observers.push(...observers)
  }

  /** Starts. A node with an empty disk first asks the others whether the cluster is bootstrapped. */
  start(): void {
    this.#start().catch(this.#fatal)
  }

  /** From now on, `listener` is called several times a second. It gets whether the node is ready. */
  onReady(listener: (ready: boolean) => void): void {
    this.#readyListener = listener
  }

  /**
   * Puts a command into the log, if this node leads. Resolves with the outcome when the state machine
   * has applied the command. Rejects with Refused or CodedError.
   */
  propose(command: string, data: Uint8Array): Promise<Completion<Outcome>> {
    // No write is acknowledged before the cluster has an id. bootstrap.ts relies on that.
    if (this.membership.clusterId() === '') return Promise.reject(new Refused('starting', null))
    const run = () => this.request((requestId) => ({ kind: 'propose', requestId, command, data }))
    if (!this.#machine.canRead(command, data)) {
      return Promise.reject(new CodedError('INVALID_ARGUMENT', 'the command cannot be read'))
    }
    if (this.leadership.role !== 'leader') return run()
    return this.membership.allSupport(command)
      ? this.#diskSpace.admit(data.length, run)
      : Promise.reject(new CodedError('UPGRADE_UNFINISHED'))
  }

  /**
   * Resolves when a read of the state machine is linearizable. Rejects like `propose`. A read waits for the next
   * leader, unless there has been no leader for longer than an election takes.
   */
  async read(): Promise<void> {
    if (this.isOutside) throw new NoMember()
    if (this.leadership.leaderlessForMs > this.#electionTimeoutMs)
      throw new Refused('notLeader', null)
    await this.request((requestId) => ({ kind: 'read', requestId }))
  }

  /** Sends any other request to the core. Rejects with Refused or CodedError. */
  request(input: (requestId: RequestId) => Input): Promise<Completion<Outcome>> {
    const loop = this.#loop
    if (loop === null || this.#isHalted) return Promise.reject(new Refused('starting', null))
    return this.#requests.open(loop.submit, input)
  }

  /**
   * Gives a message to the core. Throws CodedError: STARTING while there is no core; STOPPING or DISK_FULL
   * when the leader offers leadership and this node cannot take it.
   */
  receive(message: Request): void {
    if (this.#loop === null) throw new CodedError('STARTING')
    if (message.type === 'TimeoutNow') {
      if (this.#isDraining) throw new CodedError('STOPPING')
      if (this.#diskSpace.isFull) throw new CodedError('DISK_FULL')
    }
    this.#rollbackDetector?.afterCheck(message.from, () =>
      this.submit({ kind: 'receive', message }),
    )
  }

  /**
   * What this node tells another one that starts. `position`: that node's log position. null: its disk is empty.
   * `clusterId`: its cluster, or '' if it does not know it.
   */
  async position(
    from: NodeId,
    position: DiskLogPosition | null,
    clusterId: string,
  ): Promise<PositionInfo> {
    const own = this.membership.clusterId()
    const isSameCluster = own !== '' && clusterId === own
    const known =
      position === null
        ? this.#knownOf(from)
        : await this.#rollbackDetector?.handlePosition(from, position, isSameCluster)
    const { lastIndex } = this
    const hasNoWrites = !this.#recoveredWrites && lastIndex === this.#recoveredIndex
    const { term } = this.leadership
    const answer = { clusterId: own, lastIndex, term, hasNoWrites, ...(known ?? NOTHING_KNOWN) }
    return { ...answer, absentAt: absentAt(this.raft, from) }
  }

  /** What a node had acknowledged on the last disk known to this one. */
  #knownOf(id: NodeId): KnownPosition {
    const { term = 0, index = 0 } = this.knownPositionOf(id) ?? {}
    return { isReplaced: false, knownTerm: term, knownIndex: index }
  }

  /**
   * For a node that begins with an empty disk: whether it is known to have had entries before. If not, it may just be
   * late or new. Both wait with their votes, so this only chooses the log message.
   */
  hadEntries(id: NodeId): boolean {
    return id === this.id ? this.#hadEntries : this.#knownOf(id).knownIndex > 0
  }

  /** The log position that another node has acknowledged, as far as this one knows. */
  knownPositionOf(id: NodeId): DiskLogPosition | undefined {
    return this.#rollbackDetector?.positionOf(id)
  }

  /** The same for all nodes, with the ids of their earlier disks. */
  get knownDisks(): Identity['heard'] {
    return this.#rollbackDetector?.heard ?? this.#disk.identity.heard
  }

  /**
   * Makes this node a candidate, as if the leader had transferred leadership to it. So the others vote despite the
   * leader's lease.
   */
  campaign(): void {
    const { id, currentTerm: term, leaderId, configuration } = this.raft
    const from = leaderId ?? configuration.voters.find((voter) => voter.id !== id)?.id
    if (from !== undefined) this.receive({ type: 'TimeoutNow', from, to: id, term, sequence: 0 })
  }

  submit(input: Input): void {
    this.#loop?.submit(input)
  }

  replaceSnapshot(): void {
    this.#compactor?.replaceDamaged()
  }

  get id(): NodeId {
    return this.#settings.id
  }

  get identity(): Identity {
    return this.#disk.identity
  }

  /** Changes the identity of the disk. It is written with the next round of gossip, by `saveIdentity`, or at the stop. */
  updateIdentity(fields: Partial<Identity>): void {
    this.#disk.identity = { ...this.#disk.identity, ...fields }
  }

  /** Never rejects. If the disk is full, a later call writes the changes. */
  async saveIdentity(): Promise<void> {
    await this.#rollbackDetector?.save()
  }

  get snapshot(): RaftStorage['snapshot'] {
    return this.#storage.snapshot
  }

  get lastIndex(): LogIndex {
    return this.#loop?.status.lastIndex ?? this.#recoveredIndex
  }

  /** The core's own state. */
  get raft(): Status {
    return this.#loop?.status ?? initialStatus(this.#settings)
  }

  get pendingRequests(): number {
    return this.#requests.size
  }

  get forcedWrites(): number {
    return this.#storage.forcedWrites
  }

  get logBytesOnDisk(): number {
    return this.#storage.sizeInBytes
  }

  /** How long the current write to the disk has taken. 0 if it only waits for free space. */
  get stalledForMs(): number {
    return this.#diskSpace.isFull ? 0 : (this.#loop?.savingForMs ?? 0)
  }

  get hasDiskTrouble(): boolean {
    return this.#diskSpace.isFull || this.stalledForMs > this.#electionTimeoutMs
  }

  get #electionTimeoutMs(): number {
    const { electionTimeoutMaxTicks, tickMs } = this.#settings
    return electionTimeoutMaxTicks * tickMs
  }

  /**
   * This node is no member of its cluster, and serves no client. A leader that removes itself goes on until that is
   * committed (§4.2.2).
   */
  get isOutside(): boolean {
    if (this.#loop === null || this.leadership.role === 'leader') return false
    const { configuration, isReportedRemoved } = this.membership
    return isReportedRemoved || !isMember(configuration, this.id)
  }

  /** The leader that clients are told. A node outside the cluster does not learn when that changes. */
  get currentLeader(): NodeId | null {
    return this.isOutside ? null : this.leadership.leaderId
  }

  /** Why this node is not ready. '' if it is. */
  get notReadyBecause(): string {
    if (this.#isDraining) return 'It is stopping.'
    if (this.#loop === null) return 'It does not know yet whether its cluster has begun.'
    if (this.isOutside) return NO_MEMBER
    if (this.#loop.isRestoring) return 'It is loading a snapshot from the leader.'
    // A node applies only what is on its own disk, so reads would have to wait for the disk.
    if (this.#loop.savingForMs > this.#electionTimeoutMs) {
      return 'Its disk has finished no write for a while.'
    }
    const { reason } = this.#readiness
    if (reason !== '') return reason
    return this.membership.clusterId() === '' ? 'Its cluster has no name yet.' : '' // see propose
  }

  /** The process stops soon: the node is no longer ready and does not campaign. Requests in flight go on. */
  drain(): void {
    this.#isDraining = true
    this.#loop?.submit({ kind: 'retire' })
  }

  /**
   * From now on the node acknowledges nothing and does not vote. So what this returns stays all that it has promised.
   * null: nothing has changed, because the node starts or restores a snapshot.
   */
  halt(): (Memory & { readonly identity: Identity }) | null {
    const memory = this.#loop?.halt() ?? null
    if (memory === null) return null
    this.#isHalted = true
    this.#isDraining = true
    this.#readyListener(false)
    this.#requests.rejectAll(new CodedError('STOPPING'))
    const cluster = this.membership.clusterId()
    return { ...memory, identity: { ...this.identity, cluster, heard: this.knownDisks } }
  }

  /** Before a leader stops, it transfers leadership to another node. */
  async transferLeadership(timeoutMs: number): Promise<void> {
    if (this.leadership.role !== 'leader' || this.#isHalted) return
    await transferLeadership(this, this.leadership, this.#platform.clock, timeoutMs)
    if (this.leadership.leaderId === null) await this.leadership.waitForNewLeader(NEXT_LEADER_MS)
  }

  async stop(): Promise<void> {
    this.#startup.abort()
    await this.#loop?.stop()
    await this.#rollbackDetector?.save()
    this.#requests.rejectAll(new CodedError('STOPPING'))
    this.peers.close()
    await this.#storage.close()
  }

  event(event: RaftEvent): void {
    if (event.kind === 'configChanged') this.#reconfigure(event.configuration)
    const mayLeave = event.kind === 'configChanged' || event.kind === 'roleChanged'
    if (mayLeave && this.isOutside) this.#readyListener(false)
    if (event.kind === 'recovered' && event.id === this.id) this.#pastIndex = this.lastIndex
    if (event.kind !== 'roleChanged' && event.kind !== 'leaderChanged') return
    if (event.leaderId !== null) this.peers.leaderIs(event.leaderId)
  }

  #reconfigure(configuration: Configuration): void {
    this.membership.configuration = configuration
    this.peers.reconfigure(configuration)
  }

  /**
   * The first leader sets the cluster id by a log entry. If two entries set it, the first one counts
   * on all nodes.
   */
  leadershipChanged(term: Term | null): void {
    this.#isLeader = term !== null
    this.#proposeClusterId()
  }

  /** Called until the cluster has an id, because a leader that is transferring leadership refuses new entries. */
  #proposeClusterId(): void {
    if (!this.#isLeader || this.#isProposingClusterId || this.membership.clusterId() !== '') return
    this.#isProposingClusterId = true
    const data = Buffer.from(this.#platform.uuid(), 'latin1')
    const onSettled = () => {
      this.#isProposingClusterId = false
    }
    const proposal = (requestId: RequestId): Input => {
      return { kind: 'propose', requestId, command: CLUSTER, data }
    }
    this.request(proposal).then(onSettled, onSettled)
  }

  ticked(): void {
    this.#proposeClusterId()
    if (this.isOutside) this.#requests.abandon(this.raft.commitIndex, new NoMember())
    else this.#readiness.probe()
    this.#readyListener(this.notReadyBecause === '')
    this.#diskSpace.check()
  }

  received(message: Message): void {
    this.#rollbackDetector?.received(message)
  }

  applied({ command, data, index }: Entry): void {
    if (command === CLUSTER) this.membership.join(Buffer.from(data).toString('latin1'))
    if (command === CONFIG && index > this.#pastIndex) this.#noteAdded(data)
  }

  /** Every node that is added begins as a learner. */
  #noteAdded(data: Uint8Array): void {
    const { membership } = this
    for (const learner of decodeConfiguration(data)?.learners ?? []) membership.added(learner)
    this.peers.reconfigure(membership.configuration)
    this.updateIdentity({ outdated: membership.outdated })
    void this.saveIdentity()
  }

  async #start(): Promise<void> {
    const disk = this.#disk
    if (!disk.identity.hasBegun && !(await this.#bootstrap())) return
    const settings = this.#settings
    const storage = this.#storage
    const machine = this.#machine
    const { clock, fileSystem } = this.#platform
    const core = this.#core()
    const status = core.status()
    this.membership.outdated = disk.identity.outdated
    if (!status.recovering) this.#pastIndex = status.lastIndex
    this.#reconfigure(status.configuration)
    const { peers } = this
    const rollbackDetector = new RollbackDetector({
      disk,
      fileSystem,
      peers,
      clock,
      status: () => core.status(),
      fatal: this.#fatal,
    })
    this.#rollbackDetector = rollbackDetector
    await rollbackDetector.checkAtStartup()
    if (this.#startup.signal.aborted) return
    const compactor = new Compactor({
      policy: {
        maxLogBytes: settings.maxLogBytes,
        entries: settings.snapshotEntries,
        growth: growthFor(settings.id),
        intervalMs: settings.snapshotIntervalMs,
      },
      core,
      storage,
      machine,
      log: this.#log,
      clock,
      onSnapshot: (snapshot) => this.submit({ kind: 'compact', snapshot }),
      fatal: this.#fatal,
    })
    const loop = new ReadyLoop({
      core,
      storage,
      machine,
      compactor,
      peers: this.peers,
      requests: this.#requests,
      observers: this.#observers,
      clock,
      tickMs: settings.tickMs,
      heartbeatTicks: settings.heartbeatTicks,
      fatal: this.#fatal,
    })
    this.#compactor = compactor
    this.#loop = loop
    this.membership.acceptsClusterId = true
    loop.start()
    const { currentTerm, lastIndex, recovering } = status
    const how = this.#hadEntries ? 'having lost its disk' : 'from an empty disk'
    this.#log.info(
      `Node ${settings.id} begins in term ${currentTerm} with a log up to ${lastIndex}${recovering ? `, ${how}: it votes when it has caught up` : ''}`,
    )
  }

  /** False: the process stops before the others have answered. */
  async #bootstrap(): Promise<boolean> {
    const { id, initialConfiguration, bootstrapGraceMs } = this.#settings
    const { clock, fileSystem } = this.#platform
    const { signal } = this.#startup
    const { voters } = initialConfiguration
    const joins = voters.length === 0
    const { clusterId, term, hadEntries } = joins
      ? NEW_CLUSTER
      : await discoverCluster(id, voters, this.peers, clock, this.#log, signal, bootstrapGraceMs)
    if (signal.aborted) return false
    this.#hadEntries = hadEntries
    // A node that joins may have been a member with this id before. It may not vote until it has caught up.
    const lostDisk = joins || clusterId !== ''
    if (clusterId !== '') this.membership.join(clusterId)
    if (!lostDisk) this.#disk.found.hardState = await this.#storage.bootstrap(id, term)
    const bootstrapped = { hasBegun: true, initialConfiguration, lostDisk }
    this.#disk.identity = { ...this.#disk.identity, ...bootstrapped }
    const options = { clock, fileSystem, signal }
    return writeIdentityWhenRoom(this.#disk.directory, this.#disk.identity, options)
  }

  #core(): RaftNode {
    const settings = this.#settings
    const options = {
      id: settings.id,
      random: this.#platform.random,
      encodeEntry,
      heartbeatTicks: settings.heartbeatTicks,
      electionTimeoutMinTicks: settings.electionTimeoutMinTicks,
      electionTimeoutMaxTicks: settings.electionTimeoutMaxTicks,
      trailingEntries: Math.floor(settings.snapshotEntries / TRAILING_DIVISOR),
      maxPendingReads: settings.maxRequests,
      maxLogBytes: settings.maxLogBytes,
      ...this.#platform.options,
    }
    const restart = restartStateOf(this.#disk, this.#log)
    if (this.#recording === null) return new RaftNode(options, restart)
    const time = { tickMs: settings.tickMs, clock: this.#platform.clock }
    return recordedCore(this.#recording, time, options, restart)
  }

  /** A leader whose disk is full transfers leadership to another node. */
  #stepDownIfLeader(): void {
    const { clock } = this.#platform
    if (this.leadership.role !== 'leader' || clock.now() < this.#nextStepDownAt) return
    this.#nextStepDownAt = clock.now() + STEP_DOWN_INTERVAL_MS
    void transferLeadership(this, this.leadership, clock, STEP_DOWN_INTERVAL_MS)
  }
}

/** The status while there is no core yet. */
function initialStatus({ id, initialConfiguration }: MemberSettings): Status {
  const placeholder = new RaftNode(
    { id, random: () => 0, encodeEntry },
    { hardState: null, snapshot: null, entries: [], initialConfiguration },
  )
  return placeholder.status()
}
