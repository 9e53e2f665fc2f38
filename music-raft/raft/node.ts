import assert from 'node:assert/strict'
import { handleCompact, type SnapshotPoint, snapshotPoint } from './compaction.ts'
import { countOwnVote, electionTimeout, retire, suspectLeader } from './election.ts'
import { baselineOf, checkInvariants } from './invariants.ts'
import { flushLeader, handlePropose, idleLeaderTicks, tickLeader } from './leader.ts'
import type { RaftLog } from './log.ts'
import { commitTo } from './log-writes.ts'
import { handleChange } from './membership.ts'
import { type Entry, type NodeId, unreachable } from './messages.ts'
import { checkedOptions, type Options, type RequiredOptions, type RestartState } from './options.ts'
import { flushFollowerReads, handleRead, tickReads } from './read-index.ts'
import type { HardState, Input, Ready, Save } from './ready.ts'
import { receive } from './receive.ts'
import { endRecovery } from './recovery.ts'
import { advanceCommit, pauseReplication } from './replication.ts'
import { resetElectionTimer } from './role.ts'
import { hardStateOf, restartedState, type State } from './state.ts'
import { type Status, statusOf } from './status.ts'
import { abortTransferTo, handleTransfer } from './transfer.ts'

/** The log, for reading only. */
export type LogView = Pick<RaftLog, 'firstIndex' | 'lastIndex' | 'entry' | 'term'>

/** With a snapshot at `point`, this is all that a disk must hold. */
export interface Memory {
  readonly point: SnapshotPoint
  readonly hardState: HardState
  /** The entries after `point`. Some may have been acknowledged, though this node does not know that yet. */
  readonly entries: readonly Entry[]
}

/**
 * One node of a Raft cluster. The shell gives it inputs by `step`, and then does what `ready` returns, in that
 * order. The same inputs and the same random numbers always give the same result. After a failed assertion
 * the object cannot be used: the process must stop.
 */
export class RaftNode {
  readonly log: LogView
  readonly #state: State

  constructor(options: Pick<Options, RequiredOptions> & Partial<Options>, restart: RestartState) {
    this.#state = restartedState(checkedOptions(options), restart)
    this.log = this.#state.log
    const { committed } = restart
    if (committed !== undefined && this.log.term(committed.index) === committed.term) {
      commitTo(this.#state, committed.index)
    }
    resetElectionTimer(this.#state)
  }

  step(input: Input): void {
    const baseline = baselineOf(this.#state)
    dispatch(this.#state, input)
    checkInvariants(this.#state, baseline)
  }

  /** What the shell must do after the inputs since the last call. null: nothing. */
  ready(): Ready | null {
    const state = this.#state
    const baseline = baselineOf(state)
    if (state.role.kind === 'leader') flushLeader(state, state.role)
    flushFollowerReads(state)
    const save = this.#takeSave()
    const restore = takeRestore(state)
    const apply = takeCommitted(state)
    for (const read of state.reads.takeApplied(state.lastApplied)) {
      state.output.answers.push({ kind: 'read', ...read })
    }
    checkInvariants(state, baseline)
    const { sendNow, send, answers, releaseTo, events } = state.output.take()
    const pending = sendNow.length + send.length + apply.length + answers.length + events.length
    if (pending === 0 && save === null && restore === null && releaseTo === null) return null
    return { sendNow, save, send, restore, apply, answers, releaseTo, events }
  }

  status(): Status {
    return statusOf(this.#state)
  }

  /** The ticks that the core has counted so far. */
  get tick(): number {
    return this.#state.tick
  }

  /** This many ticks would change nothing here, if nothing else happens. */
  get idleTicks(): number {
    const { role, reads, electionDeadline, tick: now } = this.#state
    if (reads.size > 0 || reads.attempt?.kind === 'asked') return 0
    if (role.kind === 'leader') return idleLeaderTicks(this.#state, role)
    return Math.max(0, electionDeadline - now - 1)
  }

  /** The metadata of a snapshot that is taken now. null: none can be taken now. */
  snapshotPoint(): SnapshotPoint | null {
    return snapshotPoint(this.#state)
  }

  /** null: no snapshot can be taken now. */
  memory(): Memory | null {
    const state = this.#state
    const point = snapshotPoint(state)
    if (point === null) return null
    const all = Number.MAX_SAFE_INTEGER
    const entries = state.log.slice(point.lastIncludedIndex + 1, all, all)
    return { point, hardState: hardStateOf(state), entries }
  }

  /** The encoded bytes of the log in memory. */
  get logBytes(): number {
    return this.#state.log.bytes
  }

  #takeSave(): Save | null {
    const { saves, log, output } = this.#state
    const { installed: snapshot } = output
    const taken = saves.take(hardStateOf(this.#state), log.lastIndex, snapshot !== null)
    if (taken === null) return null
    const { id, hardState, truncateFrom, discardLog, entriesFrom } = taken
    const entries = log.slice(entriesFrom, Number.MAX_SAFE_INTEGER, Number.MAX_SAFE_INTEGER)
    return { id, hardState, snapshot, discardLog, truncateFrom, entries }
  }
}

function dispatch(state: State, input: Input): void {
  switch (input.kind) {
    case 'tick':
      for (let times = input.times ?? 1; times > 0; times -= 1) tick(state)
      break
    case 'receive':
      receive(state, input.message)
      break
    case 'propose':
      handlePropose(state, input.requestId, input.command, input.data)
      break
    case 'read':
      handleRead(state, input.requestId)
      break
    case 'changeMembership':
      handleChange(state, input.requestId, input.change)
      break
    case 'transfer':
      handleTransfer(state, input.requestId, input.target)
      break
    case 'handOver':
      if (state.role.kind === 'leader') state.role.handOver ??= input
      break
    case 'prefer':
      if (state.role.kind === 'leader') state.role.preferred = input.successors
      break
    case 'campaign':
      if (state.role.kind !== 'leader') electionTimeout(state)
      break
    case 'retire':
      retire(state)
      break
    case 'saved':
      saved(state, input.id)
      break
    case 'applied':
      applied(state, input.index)
      break
    case 'compact':
      handleCompact(state, input.snapshot)
      break
    case 'unreachable':
      abortTransferTo(state, input.peer)
      backOff(state, input.peer, 'replicate')
      break
    case 'peerDown':
      suspectLeader(state, input.peer, input.staggerTicks)
      break
    case 'snapshotUnavailable':
      backOff(state, input.peer, 'snapshot')
      break
    default:
      unreachable(input)
  }
}

function tick(state: State): void {
  state.tick += 1
  if (state.role.kind === 'leader') tickLeader(state, state.role)
  else if (state.tick >= state.electionDeadline) electionTimeout(state)
  tickReads(state)
}

function saved(state: State, id: number): void {
  state.saves.confirm(id)
  countOwnVote(state)
  if (state.role.kind === 'leader') advanceCommit(state, state.role)
  endRecovery(state)
}

function applied(state: State, index: number): void {
  assert(index >= state.applied, 'the applied index never falls')
  state.applied = index
}

/**
 * The state machine gets an installed snapshot when it is on disk and all earlier entries are applied. If
 * several snapshots arrive meanwhile, only the last one is restored.
 */
function takeRestore(state: State): Ready['restore'] {
  const { restore, saves } = state
  if (state.applied < state.lastApplied) return null
  if (restore === null || saves.savedIndex < restore.lastIncludedIndex) return null
  state.restore = null
  state.lastApplied = restore.lastIncludedIndex
  // The old log may be discarded only when the snapshot is on disk. Otherwise a crash would lose both.
  state.output.releaseTo = restore.lastIncludedIndex
  return restore
}

/**
 * Returns the next committed entries when all earlier ones are applied. So a slow state machine never gets too many
 * at once. Only entries on this node's disk are applied. Otherwise a snapshot could cover entries that the disk
 * does not have.
 */
function takeCommitted(state: State): Entry[] {
  const { log, saves, options, restore, lastApplied } = state
  if (restore !== null || state.applied < lastApplied) return []
  const upTo = Math.min(state.commitIndex, saves.savedIndex)
  const { maxApplyEntries, maxApplyBytes } = options
  const entries = log.slice(lastApplied + 1, maxApplyEntries, maxApplyBytes, upTo)
  state.lastApplied += entries.length
  return entries
}

/** Sends a follower no more entries until it answers again. */
function backOff(state: State, peer: NodeId, from: 'replicate' | 'snapshot'): void {
  const progress = state.role.kind === 'leader' ? state.role.progress.get(peer) : undefined
  if (progress?.mode.kind === from) pauseReplication(state, progress)
}
