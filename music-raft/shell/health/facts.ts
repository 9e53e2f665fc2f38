import { isVoter } from '../../raft/configuration.ts'
import type { LogIndex } from '../../raft/messages.ts'
import { quorum } from '../../raft/quorum.ts'
import type { Status } from '../../raft/status.ts'
import { electionTimeoutMs, type NodeSettings, type Timing } from '../settings.ts'
import { Arrivals } from './arrivals.ts'

// The health policy asks two questions: can this node serve (overdue.ts), and would another leader do better
// (hand-over.ts)? Both are pure functions of the facts that this file collects. Times are ticks of the core, which
// leave out a pause of the process. This code also runs in the lab.

export type HealthSettings = Timing & Pick<NodeSettings, 'requestTimeoutMs'>

/** A shorter request timeout does not make a node under load count as broken. */
const MIN_DEADLINE_MS = 5000
/** Both ends of a wait are rounded to ticks, and a request that times out must count as overdue. */
const ROUNDING_TICKS = 2
const MAX_BACKOFF_MS = 60_000

export function deadlineMs(settings: HealthSettings): number {
  return Math.max(MIN_DEADLINE_MS, settings.requestTimeoutMs, electionTimeoutMs(settings))
}

export interface Facts {
  readonly raft: Status
  readonly timing: Timing
  /** The one deadline. Work that has waited this long under the present leader is overdue. */
  readonly deadlineTicks: number
  /** The deadline, doubled for each term in a row in which no work was served. */
  readonly backoffTicks: number
  /** The entries up to here are past their deadline. */
  readonly dueIndex: LogIndex
  /** How long the oldest read has waited under the present leader. */
  readonly readTicks: number
  /** For how long entries have waited, while none was committed within the deadline after it reached this node's disk. */
  readonly uncommittedTicks: number
  /** How long the oldest entry has waited for this node's disk, if others had committed it within an election timeout. */
  readonly unsavedTicks: number
  /** This node has seen two changes of the leader within the longest backoff. */
  readonly isUnsettled: boolean
}

/** Remembers what a single status of the core does not show: since when something has waited. */
export class FactCollector {
  readonly #timing: Timing
  readonly #deadlineTicks: number
  #backoffTicks: number
  #wasServed = true
  #last: Status | null = null
  #leaderSinceTick = 0
  /** The ticks at which it learned of its last three leaders. */
  #leaderTicks: readonly number[] = []
  /** When this node learned of each entry. */
  readonly #known: Arrivals
  /** When each entry reached this node's disk. */
  readonly #saved: Arrivals
  #committedTick = 0
  /** The entries up to `index` were committed promptly, but are not on this disk. The newest arrived at `tick`. */
  #unsaved: { readonly tick: number; readonly index: LogIndex }[] = []

  constructor(settings: HealthSettings) {
    this.#timing = settings
    this.#deadlineTicks = Math.floor(deadlineMs(settings) / settings.tickMs) - ROUNDING_TICKS
    this.#backoffTicks = this.#deadlineTicks
    this.#known = new Arrivals(this.#deadlineTicks)
    this.#saved = new Arrivals(this.#deadlineTicks)
  }

  /** Call it at each tick at which there is work. */
  collect(raft: Status): Facts {
    const { tick, commitIndex } = raft
    const last = this.#last ?? raft
    this.#last = raft
    if (raft.currentTerm !== last.currentTerm) this.#beginTerm()
    if (raft.currentTerm !== last.currentTerm || raft.leaderId !== last.leaderId) {
      this.#leaderSinceTick = tick
      if (raft.leaderId !== null) this.#leaderTicks = [...this.#leaderTicks.slice(-2), tick]
      this.#committedTick = tick
      this.#known.clear()
      this.#saved.clear()
      this.#unsaved = []
    }
    this.#known.note(Math.max(raft.lastIndex, raft.leaderCommit), tick)
    this.#saved.note(raft.savedIndex, tick)
    this.#noteUnsaved(raft, last.commitIndex)
    // The followers are timed from when this node's own disk had an entry. If all disks are slow, no other leader would
    // commit sooner.
    const wasIdle = last.commitIndex >= last.savedIndex
    if (wasIdle || commitIndex > Math.max(last.commitIndex, this.#saved.dueIndex)) {
      this.#committedTick = tick
    }
    this.#wasServed ||= isServed(raft)
    if (this.#wasServed) this.#backoffTicks = this.#deadlineTicks
    return {
      raft,
      timing: this.#timing,
      deadlineTicks: this.#deadlineTicks,
      backoffTicks: this.#backoffTicks,
      dueIndex: this.#known.dueIndex,
      readTicks: Math.min(raft.readTicks, tick - this.#leaderSinceTick),
      uncommittedTicks: commitIndex < raft.savedIndex ? tick - this.#committedTick : 0,
      unsavedTicks: tick - (this.#unsaved[0]?.tick ?? tick),
      isUnsettled: this.#isUnsettled(tick),
    }
  }

  #isUnsettled(tick: number): boolean {
    const [, second = 0, third] = this.#leaderTicks
    return third !== undefined && (tick - second) * this.#timing.tickMs < MAX_BACKOFF_MS
  }

  #beginTerm(): void {
    const maxTicks = Math.max(this.#deadlineTicks, MAX_BACKOFF_MS / this.#timing.tickMs)
    if (!this.#wasServed) this.#backoffTicks = Math.min(2 * this.#backoffTicks, maxTicks)
    this.#wasServed = false
  }

  #noteUnsaved({ tick, commitIndex, savedIndex }: Status, lastCommitIndex: LogIndex): void {
    while ((this.#unsaved[0]?.index ?? Number.POSITIVE_INFINITY) <= savedIndex)
      this.#unsaved.shift()
    const isNew = commitIndex > Math.max(lastCommitIndex, savedIndex, this.#known.dueIndex)
    if (!isNew || this.#unsaved.length >= this.#deadlineTicks) return
    const arrived = this.#known.tickOf(commitIndex) ?? tick
    if (tick - arrived > this.#timing.electionTimeoutMinTicks) return
    this.#unsaved.push({ tick: arrived, index: commitIndex })
  }
}

/**
 * Every node probes each new leader with a read (readiness.ts), so there is work also without clients. A leader's own
 * read proves little while no majority reaches it.
 */
function isServed(raft: Status): boolean {
  const asking = raft.peers.filter(
    ({ id, hasAsked }) => hasAsked && isVoter(raft.configuration, id),
  )
  return raft.readIndex !== null && (raft.role !== 'leader' || isMajority(raft, asking.length + 1))
}

export function isMajority({ configuration }: Status, count: number): boolean {
  return count >= quorum(configuration.voters.length)
}
