import { strict as assert } from 'node:assert'
import type { AcceptedCoordinator } from './handshake.ts'
import { Lineage, type LineageSnapshot, type LogPosition } from './lineage.ts'
import type { Decision, Hello, HelloReply, NodeName, Origin, TransactionId } from './messages.ts'
import type { ParticipantRecord, Prepared } from './participant-records.ts'
import { type Picture, Pictures } from './pictures.ts'

type RecordOf<Type> = Extract<ParticipantRecord, { type: Type }>

/** Everything that a participant must know after a restart. This is what a checkpoint holds. */
export interface ParticipantSnapshot {
  readonly lineage: LineageSnapshot
  readonly pictures: readonly (readonly [string, Picture])[]
  readonly prepared: readonly Prepared[]
  readonly committed: readonly (readonly [TransactionId, Origin | null])[]
  /** A stored checkpoint may lack `committed`. Then one log position stands for both. */
  readonly coordinators: readonly (readonly [
    NodeName,
    LogPosition & Partial<AcceptedCoordinator>,
  ])[]
  readonly heuristicDecisions: readonly (readonly [TransactionId, Decision])[]
  readonly lacksPictures: boolean
  /** Missing in a stored checkpoint whose commits were not counted. */
  readonly history?: CommitHistory
}

/**
 * Every commit is on all participants. So of two disks with the same history id, the one with fewer commits is behind,
 * and no coordinator is needed to tell. A disk that is filled from another one takes over its history.
 */
export interface CommitHistory {
  /** The coordinator's log of the first commit, or the checksum of the backup that the cluster began with. '': neither. */
  readonly id: string
  readonly commits: number
}

/** So many earlier logs of a coordinator are remembered, the latest ones. Each start on an empty disk makes one. */
const MAX_FORMER_LOGS = 1_000

/**
 * At most this many commits of coordinators of the original system are remembered. Those coordinators never
 * say which transactions are finished.
 */
const MAX_UNFINISHED = 10_000

/**
 * What a participant knows from the records of its vote log. `apply` changes it with each record that is
 * written. After a restart `apply` gets the same records again, so the state is the same as before.
 */
export class ParticipantState {
  readonly lineage: Lineage
  readonly resource: Pictures
  readonly prepared = new Map<TransactionId, Prepared>()
  /**
   * Transactions that have committed here. Their commit may be resent, and other participants may ask about them,
   * until the coordinator says that they are finished.
   */
  readonly committed = new Map<TransactionId, Origin | null>()
  /** The one accepted incarnation of each coordinator. */
  readonly coordinators = new Map<NodeName, AcceptedCoordinator>()
  /** The operator's heuristic decisions. There are few of these, so none is ever forgotten. */
  readonly heuristicDecisions = new Map<TransactionId, Decision>()
  /** Whether this disk began empty, as the replacement of another one. */
  lacksPictures = false
  /** Null: unknown, because commits of this disk were not counted. */
  history: CommitHistory | null = { id: '', commits: 0 }
  /** The pictures of the prepared transactions. Each is locked by its transaction. */
  readonly locks = new Map<string, TransactionId>()

  /** `pictures`: those that were read already, and are not in the snapshot. */
  constructor(snapshot: ParticipantSnapshot | null, pictures = new Map<string, Picture>()) {
    this.resource = new Pictures(pictures)
    this.lineage = new Lineage(snapshot?.lineage ?? null)
    if (snapshot === null) return
    for (const [filename, picture] of snapshot.pictures) pictures.set(filename, picture)
    for (const [id, origin] of snapshot.committed) this.committed.set(id, origin)
    for (const [coordinator, logPosition] of snapshot.coordinators) {
      const { committed = logPosition } = logPosition
      this.coordinators.set(coordinator, { ...logPosition, committed })
    }
    for (const [id, decision] of snapshot.heuristicDecisions)
      this.heuristicDecisions.set(id, decision)
    this.lacksPictures = snapshot.lacksPictures ?? false
    this.history = snapshot.history ?? null
    for (const transaction of snapshot.prepared) this.#prepare(transaction)
  }

  get pictures(): ReadonlyMap<string, Picture> {
    return this.resource.byName
  }

  snapshot(): ParticipantSnapshot {
    return {
      lineage: this.lineage.snapshot(),
      pictures: [...this.pictures],
      prepared: [...this.prepared.values()],
      committed: [...this.committed],
      coordinators: [...this.coordinators],
      heuristicDecisions: [...this.heuristicDecisions],
      lacksPictures: this.lacksPictures,
      ...(this.history !== null && { history: this.history }),
    }
  }

  /** Changes the state as the record says. Returns the files that nothing needs any more after that. */
  apply(record: ParticipantRecord): readonly string[] {
    if (record.type === 'start') this.lineage.begin(record.incarnation)
    this.lineage.count()
    switch (record.type) {
      case 'start':
        return []
      case 'accept':
        this.#accept(record)
        this.lacksPictures ||= record.lacksPictures === true
        return []
      case 'prepare':
        this.#prepare(record.transaction)
        return []
      case 'commit':
        return this.#commit(record)
      case 'abort':
        return this.resource.abort(this.#release(record))
      case 'heuristicDecision':
        this.heuristicDecisions.set(record.transactionId, record.decision)
        return []
      default:
        return this.resource.apply(record)
    }
  }

  /** The accepted incarnation of a coordinator, and the last known position in its log. */
  logPositionOf(coordinatorId: NodeName): LogPosition | null {
    const known = this.coordinators.get(coordinatorId)
    return known === undefined
      ? null
      : { log: known.log, incarnation: known.incarnation, position: known.position }
  }

  /** The record with which this participant accepts the sender. */
  acceptanceOf({ coordinatorId, log, known, hasHistory }: Hello): RecordOf<'accept'> {
    const replaces = known !== null && known.log !== this.lineage.log && { replaces: known }
    // A recorded Hello may lack `hasHistory`. The first commit of the cluster may still be in doubt here.
    const lacksPictures = hasHistory
      ? this.history?.id === '' && this.prepared.size === 0
      : replaces && this.pictures.size === 0
    const lacks = lacksPictures && { lacksPictures }
    return { type: 'accept', coordinatorId, logPosition: log, ...replaces, ...lacks }
  }

  /** What this participant remembers of the sender. `position`: how much of its own log is durable. */
  replyTo({ coordinatorId, log }: Hello, position: number): HelloReply {
    const { committed = null, formerly: all = [] } = this.coordinators.get(coordinatorId) ?? {}
    const formerly = all.find((each) => each.log === log.log)
    return {
      accepted: this.logPositionOf(coordinatorId),
      ...(formerly && { formerly }),
      committed,
      log: { ...this.lineage.end, position },
      ...(committed === null && Boolean(this.history?.id) && { isFilled: true }),
    }
  }

  /** Forgets the commits that are finished everywhere, as the coordinator's Hello says. */
  forget({ log, next, unfinished }: Hello): void {
    const kept = new Set(unfinished)
    for (const [id, origin] of this.committed) {
      if (origin === null || origin.log !== log.log || kept.has(id)) continue
      // Hello says nothing about transactions that began after it was sent.
      if (origin.incarnation !== log.incarnation || origin.number < next) this.committed.delete(id)
    }
  }

  #prepare(transaction: Prepared): void {
    const { transactionId, filename } = transaction
    assert(!this.locks.has(filename), `${filename} is locked already`)
    assert(!this.prepared.has(transactionId), `${transactionId} is prepared already`)
    this.prepared.set(transactionId, transaction)
    this.locks.set(filename, transactionId)
  }

  #accept({ coordinatorId, logPosition, replaces }: RecordOf<'accept'>): void {
    const { committed = null, formerly: before = [] } = this.coordinators.get(coordinatorId) ?? {}
    const formerly = [...before, this.logPositionOf(coordinatorId) ?? logPosition]
      .filter(({ log }) => log !== logPosition.log)
      .slice(-MAX_FORMER_LOGS)
    this.coordinators.set(coordinatorId, {
      ...logPosition,
      committed,
      ...(replaces && { replaces }),
      ...(formerly.length > 0 && { formerly }),
    })
  }

  #commit(record: RecordOf<'commit'>): readonly string[] {
    const transaction = this.#release(record)
    const { transactionId, coordinatorId, origin } = transaction
    this.#remember(transactionId, origin)
    // A coordinator of the original system may leave participants out, so its commits do not count.
    if (this.history !== null && origin !== null) {
      this.history = { id: this.history.id || origin.log, commits: this.history.commits + 1 }
    }
    const accepted = this.coordinators.get(coordinatorId)
    if (accepted !== undefined && origin?.log === accepted.log) {
      const { log, incarnation } = accepted
      const known = { log, incarnation, position: Math.max(record.position, accepted.position) }
      const committed = record.by?.log === log ? record.by : known
      this.coordinators.set(coordinatorId, { ...accepted, ...known, committed })
    }
    return this.resource.commit(transaction)
  }

  /** The transaction is no longer in doubt. */
  #release({ type, transactionId }: RecordOf<'commit' | 'abort'>): Prepared {
    const transaction = this.prepared.get(transactionId)
    assert(transaction !== undefined, `${transactionId} ${type}s without being prepared`)
    const { filename } = transaction
    assert(
      this.locks.get(filename) === transactionId,
      'only its own transaction may release a lock',
    )
    this.locks.delete(filename)
    this.prepared.delete(transactionId)
    return transaction
  }

  #remember(transactionId: TransactionId, origin: Origin | null): void {
    this.committed.set(transactionId, origin)
    if (origin !== null || this.committed.size <= MAX_UNFINISHED) return
    for (const [oldest, from] of this.committed) {
      if (from !== null) continue
      this.committed.delete(oldest)
      return
    }
  }
}
