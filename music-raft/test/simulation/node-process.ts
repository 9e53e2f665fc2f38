import { AssertionError } from 'node:assert'
import { systemClock } from '../../../common/clock.ts'
import { writeIdentity } from '../../../common/disk/identity.ts'
import {
  CorruptLog,
  DiskFull,
  OlderCopy,
  StorageFailure,
} from '../../../common/disk/storage-errors.ts'
import { ConfigError } from '../../../common/process/config-error.ts'
import { MemoryDisk } from '../../../common/record-log/test/memory-disk.ts'
import type { ClockModel, ProcessIncarnation } from '../../../lab/world/incarnation.ts'
import { Machine } from '../../../lab/world/machine.ts'
import { Random } from '../../../lab/world/random.ts'
import type { NodeId } from '../../raft/messages.ts'
import { UNKNOWN_DISK } from '../../shell/integrity/stale-disk-detector.ts'
import type { NodeSettings } from '../../shell/settings.ts'
import { dataFolder } from '../../shell/storage/data-folder.ts'
import { emptyDisk } from '../../shell/storage/identity.ts'
import { RaftStorage } from '../../shell/storage/raft-storage.ts'
import type { Checks } from './checkers/all.ts'
import type { DiskOwner, Step } from './disk.ts'
import { NodeIncarnation } from './node-incarnation.ts'
import { addressOf, MAX_NODES, nameOf } from './plan.ts'
import type { Answer, Call } from './workload.ts'
import type { World } from './world.ts'

/** A process that ended itself is started again after so many milliseconds. */
const SUPERVISOR_MS = 500
/** A process that was asked to stop must be gone after so many milliseconds. */
const STOP_MS = 9_000
/** A crash is so many times more likely where names of files change. */
const NAME_CRASHES = 10
/** Longer than any timeout, shorter than the patience of the liveness phase. */
const LONGEST_STALL_MS = 15_000

/** A node: its disk, and its process while there is one. */
export class NodeProcess extends Machine implements DiskOwner {
  readonly id: NodeId
  readonly world: World
  readonly random: Random
  /** The same on all nodes, so that a node finds the data on another one's disk. */
  readonly directory = '/data'
  settings: NodeSettings
  /** The checkers of the history that its disk belongs to. */
  checks: Checks
  /** Its cluster has lost writes by an old disk. So it may say so, and end. */
  holdsLostWrites = false
  /** Why its last process has ended by itself. */
  lastError: unknown = null
  running: NodeIncarnation | null = null
  /** Bits on its disk have changed by themselves since it was last wiped. */
  isCorrupted = false
  /** Why it may not remember all it promised. */
  damage: 'rotten' | 'wiped' | 'other' | null = null
  /** After somebody put in another disk: the process that knows what this node has promised. */
  witness: NodeIncarnation | null = null
  /** Its disk knows the name of its cluster, and all that it promised. */
  isBootstrapped = false
  /** Its machine is broken and never comes back. null: it is not. Else the time when it broke. */
  goneSince: number | null = null
  /** Operations take so many times as long. */
  slowness = 1
  hang: Promise<void> | null = null
  #endHang: () => void = () => undefined
  /** What each operation takes while the disk crawls. 0: it does not. */
  #crawlMs = 0
  #disk = new MemoryDisk()
  #roomLeft = Number.POSITIVE_INFINITY
  #hasFailed = false
  /** Its disk has been full while this process ran. */
  #wasFull = false

  constructor(world: World, id: NodeId, joins: boolean) {
    super(world.scheduler)
    this.world = world
    this.id = id
    this.random = new Random(world.plan.seed, `node ${id}`)
    this.settings = settingsOf(world, id, joins)
    this.checks = world.checks
  }

  /** Whether it may lack what it promised. */
  get isDamaged(): boolean {
    return this.damage !== null || !this.isBootstrapped || this.goneSince !== null
  }

  /** null unless it takes part in the cluster, or is about to. */
  get server() {
    const member = this.running?.replicated?.member ?? null
    return member?.isEnded ? null : member
  }

  protected override clock(): ClockModel {
    const { drift, turn } = this.world.plan.cluster
    const rate = 1 + this.random.between(-drift, drift)
    const { ids, ms } = this.world.plan.late
    const late = ids.includes(this.id) ? ms : 0
    if (late > 0) this.world.count('starts with late timers')
    return { rate, offset: this.random.below(1_000_000), turn, late }
  }

  override start(): void {
    if (this.goneSince === null) super.start()
  }

  /** The machine breaks for good. */
  break(): void {
    this.goneSince = this.world.scheduler.now
    this.crash('power')
  }

  protected override boot(life: ProcessIncarnation): void {
    this.world.trace(() => `n${this.id} starts`)
    this.#disk.limit = this.#roomLeft
    this.#hasFailed = false
    this.#wasFull = this.#roomLeft < Number.POSITIVE_INFINITY
    this.running = new NodeIncarnation(this, life, this.#disk)
    this.running.disk.onFailure = () => {
      this.#hasFailed = true
      this.world.count('failed writes')
    }
    this.running.begin()
  }

  protected override run(work: () => void): void {
    try {
      work()
    } catch (error) {
      this.stops(error)
    }
  }

  protected override forget(): void {
    this.running = null
  }

  /** The process is killed, or the whole machine loses power. */
  override crash(how: 'process' | 'power' = 'process'): void {
    if (!this.isUp) return
    this.world.trace(() => `n${this.id} dies (${how})`)
    super.crash()
    const share = this.random.pick([0, 0.5, 1])
    const some = () => this.random.chance(share)
    // A file system that takes no more changes needs a restart of the machine.
    const isRestarted = how === 'power' || this.#disk.isReadOnly
    this.#disk = isRestarted ? this.#disk.crash(some) : this.#disk.kill(some)
    this.checks.stopped(this.id)
    if (how === 'process') this.world.hints.died(this)
    this.world.restartLater(this)
  }

  /** SIGTERM: it hands leadership over, finishes what it does, and ends. */
  stop(): void {
    const { incarnation: life, running } = this
    if (life === null || !running?.service || !running.replicated) return
    this.world.trace(() => `n${this.id} is asked to stop`)
    const gone = () => {
      if (!life.isOver) this.crash()
    }
    const { service, replicated } = running
    // A failure on the way ends the process too.
    const stopping = () => service.stop().then(() => replicated.stopped.then(gone, () => undefined))
    life.enter(() => this.world.scheduler.runs(stopping()))
    this.world.scheduler.after(STOP_MS, gone)
  }

  /** An error ended the process. Only a failing disk may do that: everything else is a bug. */
  stops(error: unknown): void {
    const { world } = this
    const what = error instanceof Error ? (error.stack ?? error.message) : String(error)
    world.trace(() => `n${this.id} stops: ${what.split('\n')[0]}`)
    this.lastError = error
    const atStart = this.running?.replicated == null
    const mayFill = this.#wasFull
    const corrupt = error instanceof CorruptLog || error instanceof ConfigError
    const isOther =
      this.damage === 'other' && (error instanceof OlderCopy || error instanceof ConfigError)
    const isRotten = corrupt && atStart && this.isCorrupted
    const expected =
      !(error instanceof AssertionError) &&
      (isOther ||
        (corrupt && this.isCorrupted) ||
        ((error instanceof CorruptLog || error instanceof OlderCopy) && this.holdsLostWrites) ||
        (error instanceof StorageFailure && (this.#hasFailed || mayFill)) ||
        (error instanceof DiskFull && mayFill))
    if (!expected) world.fail(`n${this.id} stopped: ${what}`)
    world.count('stops by itself')
    this.crash()
    if (isOther && !atStart) world.count('old disks refused')
    if (isOther && error instanceof ConfigError) world.count('foreign disks refused')
    else if (isRotten) world.count('rot found')
    if (isOther || isRotten) this.wipe()
  }

  /** What somebody could copy now: all that is durable. */
  copyDisk(): MemoryDisk {
    return this.#disk.crash()
  }

  /** Whether that node remembers how far this one has confirmed the log. */
  isKnownTo({ running, server }: NodeProcess): boolean {
    const own = this.running?.replicated?.disk.identity.disk
    const known = running?.replicated?.status().disk.heard[this.id]
    if (known === undefined || ![own, UNKNOWN_DISK].includes(known.disk)) return false
    return known.term === server?.raft.currentTerm
  }

  /** Makes it the only member of a cluster that awaits the others, as the recovery of a lost majority does. */
  async recover(awaited: readonly NodeId[]): Promise<void> {
    const { id, world } = this
    const fileSystem = this.#disk
    const directory = await dataFolder(this.directory, fileSystem)
    const { segmentBytes } = world.plan.disk
    const { storage } = await RaftStorage.open({ directory, fileSystem, segmentBytes })
    await storage.bootstrap(id, 0)
    await storage.close()
    const { name } = world.workload.machine(systemClock)
    const recovered = { cluster: 'recovered', disk: 'recovered', hasBegun: true, awaited }
    const initialConfiguration = world.configuration
    const identity = { ...emptyDisk(id, name), ...recovered, initialConfiguration }
    await writeIdentity(directory, identity, fileSystem)
  }

  /** Somebody puts in this disk, and nobody who knows better is there. Only while it is down. */
  putBack(copy: MemoryDisk): void {
    this.#disk = copy
  }

  /** Somebody puts in a copy of an earlier disk of this node, or of another node's. */
  swapDisk(copy: MemoryDisk, leader: NodeProcess | null): void {
    this.crash('process')
    this.world.trace(() => `n${this.id} gets ${leader === null ? 'a foreign' : 'an old'} disk`)
    // Nothing that the old process has sent arrives any more.
    for (const { id } of this.world.nodes) this.world.network.cut(nameOf(this.id), nameOf(id), 0)
    this.#disk = copy
    this.damage = 'other'
    this.witness = leader?.running ?? null
    this.checks.wiped(this.id)
    this.start()
  }

  get hasWitness(): boolean {
    return this.witness?.life.isOver === false && this.witness.node.isRunning
  }

  /** It takes part with the disk that was put in, because nothing was promised after the copy was made. */
  accepted(): void {
    this.world.count('other disks accepted')
    this.damage = null
    this.witness = null
  }

  /** Somebody puts an empty disk in. Only while it is down. */
  wipe(): void {
    this.world.trace(() => `n${this.id} gets an empty disk`)
    this.#disk = new MemoryDisk()
    this.isCorrupted = false
    this.damage = 'wiped'
    this.witness = null
    this.isBootstrapped = false
    this.checks.wiped(this.id)
    // The first members may be gone, so the new disk is told to join the cluster as it is now.
    if (this.world.hasChanged) this.join()
  }

  /** It joins a running cluster. */
  join(): void {
    this.settings = settingsOf(this.world, this.id, true)
  }

  /** Flips bits in one sector of one file. False: there is nothing to damage. */
  corrupt(): boolean {
    const path = this.random.any(this.#disk.paths)
    const held = path === undefined ? null : this.#disk.bytes(path)
    if (path === undefined || held === null || held.length === 0) return false
    const bytes = Buffer.from(held)
    const at = this.random.below(bytes.length)
    const end = Math.min(bytes.length, at - (at % 512) + 512)
    const flips = 1 + this.random.below(20)
    for (let flip = 0; flip < flips; flip += 1) {
      const place = at + this.random.below(end - at)
      bytes[place] = (bytes[place] ?? 0) ^ (1 << this.random.below(8))
    }
    this.#disk.put(path, bytes)
    this.isCorrupted = true
    this.damage = 'rotten'
    this.world.trace(() => `n${this.id} ${path} rots at ${at}`)
    return true
  }

  /** Leaves so many bytes on the disk. */
  fill(room: number): void {
    const used = this.#disk.paths.reduce((sum, path) => sum + this.#disk.bytes(path).length, 0)
    this.#roomLeft = used + room
    this.#wasFull = true
    this.#disk.limit = this.#roomLeft
  }

  empty(): void {
    this.#roomLeft = Number.POSITIVE_INFINITY
    this.#disk.limit = this.#roomLeft
  }

  /** No change of the disk ends until `healDisk`. */
  hangDisk(): void {
    this.hang ??= new Promise((resolve) => {
      this.#endHang = resolve
    })
  }

  crawl(latencyMs: number): void {
    this.#crawlMs = latencyMs
  }

  healDisk(): void {
    this.#crawlMs = 0
    this.hang = null
    this.#endHang()
  }

  get appendsAtOnce(): boolean {
    return this.world.plan.disk.appendsAtOnce
  }

  latency(): number {
    if (this.#crawlMs > 0) return this.#crawlMs
    const { latency, appendsAtOnce } = this.world.plan.disk
    // A write waits on a timer. So where timers stay late, a repaired disk would stay too slow for the clients' retries.
    if (this.world.isHealed && this.world.plan.late.ids.includes(this.id)) return 0
    if (this.world.isHealed) return appendsAtOnce ? 0.1 : 0.5
    return Math.min(this.random.between(...latency) * this.slowness, LONGEST_STALL_MS)
  }

  dies(step: Step): 'before' | 'within' | 'after' | null {
    const { crashAtStep } = this.world.plan.disk
    const probability = step === 'name' ? crashAtStep * NAME_CRASHES : crashAtStep
    if (this.world.isHealed || !this.random.chance(probability)) return null
    return this.random.pick(['before', 'within', 'after'])
  }

  dieAtStep(torn: boolean): void {
    this.world.count('crashes at a step')
    try {
      this.crash(torn ? 'power' : 'process')
    } catch (error) {
      // The caller is the process that has just died, and its errors count for nothing.
      this.world.fail(`The simulation could not crash n${this.id}: ${String(error)}`)
    }
  }

  /** A client's call. */
  serve(call: Call, timeoutMs: number, answer: (answer: Answer) => void): void {
    const { running } = this
    if (running === null) return answer({ kind: 'refused' })
    const { life } = running
    const serve = async () => {
      const given = (await running.service?.serve(call, timeoutMs)) ?? { kind: 'refused' as const }
      life.enter(() => answer(given))
    }
    life.enter(() => this.world.scheduler.runs(serve()))
  }

  /** Starts again soon after it stopped by itself. */
  static readonly restartAfter = SUPERVISOR_MS
}

function settingsOf(world: World, id: NodeId, joins: boolean): NodeSettings {
  const { cluster, isRecovered } = world.plan
  const ids = Array.from({ length: joins ? MAX_NODES : cluster.voters }, (_, i) => i + 1)
  const members = ids.map((each) => ({ id: each, address: addressOf(each) }))
  const [least, most] = cluster.electionTicks
  const { settings } = world.workload
  return {
    ...settings,
    id,
    members,
    initialConfiguration: { voters: joins ? [] : members, learners: [] },
    tickMs: cluster.tickMs,
    heartbeatTicks: cluster.heartbeatTicks,
    electionTimeoutMinTicks: least,
    electionTimeoutMaxTicks: most,
    requestTimeoutMs: cluster.requestTimeoutMs,
    maxRequests: 10_000,
    snapshotEntries: cluster.snapshotEntries,
    snapshotIntervalMs: cluster.snapshotIntervalMs,
    maxLogBytes: cluster.maxLogBytes,
    // A majority of empty disks that does not reach the recovered node would begin another cluster (discover-cluster.ts).
    bootstrapGraceMs: isRecovered ? Number.POSITIVE_INFINITY : 0,
    fastFailover: false, // see failure-hints.ts
    core: { ...settings?.core, ...cluster.options, trailingEntries: cluster.trailingEntries },
  }
}
