import type { Entry } from '../../music-raft/raft/messages.ts'
import type { RaftNode } from '../../music-raft/raft/node.ts'
import type { Coordinator } from '../../picture-2pc/protocol/coordinator.ts'
import type { CoordinatorRecord } from '../../picture-2pc/protocol/coordinator-io.ts'
import { COORDINATOR, CoordinatorDriver } from '../commit/coordinator-driver.ts'
import type { EffectLog } from '../commit/effect-loop.ts'
import type { CommitInvariants } from '../commit/invariants.ts'
import { shownRecords } from '../commit/transactions.ts'
import type { CommitMessage } from '../commit/types.ts'
import { Disk } from '../raft/disk.ts'
import type { Invariants } from '../raft/invariants.ts'
import { type LabRaftEvent, nameOf, RaftProcess, type RaftTypes } from '../raft/raft-process.ts'
import type { Host, Name, Process } from '../world/process.ts'
import { unchanged } from '../world/unchanged.ts'
import type { ReplicatedTypes, ReplicaView } from './types.ts'

/** The command of a Raft entry that holds a record of the decision log. */
export const RECORD = 'RECORD'

export interface ReplicaSetup {
  readonly id: number
  readonly nodes: readonly number[]
  readonly disks: readonly Disk[]
  readonly participants: readonly Name[]
  readonly cores: { readonly RaftNode: typeof RaftNode; readonly Coordinator: typeof Coordinator }
  readonly observer: CommitInvariants
  readonly invariants: Invariants
  /**
   * Switches on the known bug: a new leader takes over as the coordinator before it has read the decisions in its
   * log. It also ignores participants that know a later log position.
   */
  readonly isHasty: boolean
}

interface Tagged {
  readonly tag: string
  readonly record: CoordinatorRecord
}

export function replicaName(id: number): Name {
  return `c${id}`
}

/**
 * One of several coordinators that share a decision log by Raft. The Raft leader is the coordinator. It begins with the
 * records of the log, as a single coordinator does after a restart.
 */
export class ReplicaProcess implements Process<ReplicatedTypes> {
  readonly #setup: ReplicaSetup
  readonly #raft: RaftProcess
  #host: Host<ReplicatedTypes> | null = null
  #driver: CoordinatorDriver | null = null
  /** The records of all entries that were applied here. */
  #records: readonly CoordinatorRecord[] = []
  /** The callbacks that wait until their record is committed, which means that a majority of the disks have it. */
  #waiting = new Map<string, () => void>()
  #tags = 0
  #view: ReplicaView | null = null

  constructor(setup: ReplicaSetup) {
    this.#setup = setup
    const { id, nodes, disks, invariants, cores } = setup
    this.#raft = new RaftProcess({
      id,
      nodes,
      options: {},
      disk: disks[id - 1] ?? new Disk(),
      core: cores.RaftNode,
      invariants,
      disks,
      apply: (entry) => this.#apply(entry),
    })
  }

  start(host: Host<ReplicatedTypes>): void {
    this.#host = host
    const raftHost: Host<RaftTypes> = {
      now: () => host.now(),
      random: () => host.random(),
      after: (delay, run) => host.after(delay, run),
      send: (_to, message) => host.send(replicaName(message.to), message),
      emit: (event) => this.#observe(event),
    }
    this.#raft.start(raftHost)
  }

  die(): void {
    this.#raft.die()
    this.#host = null
    this.#driver = null
    this.#records = []
    this.#waiting = new Map()
  }

  wipe(): void {
    this.#raft.wipe()
  }

  ask(request: ReplicatedTypes['request']): void {
    if (request.kind === 'timeout') this.#raft.ask(request)
    if (request.kind === 'deleteAll') this.#driver?.deleteAll(request.filename)
  }

  receive(from: Name, message: ReplicatedTypes['message']): void {
    if ('type' in message) this.#raft.receive(nameOf(message.from), message)
    else this.#driver?.receive(from, this.#setup.isHasty ? overlooked(message) : message)
  }

  view(): ReplicaView {
    const raft = this.#raft.view()
    const isActive = this.#driver !== null
    const phase = this.#driver?.phase ?? 'idle'
    // A record that is durable survives a crash.
    const entries = this.#setup.disks[this.#setup.id - 1]?.entries ?? []
    const records =
      raft.log === this.#view?.raft.log
        ? this.#view.records
        : shownRecords(entries.flatMap((entry) => taggedOf(entry)?.record ?? []))
    this.#view = unchanged(this.#view, { kind: 'replica', raft, isActive, phase, records })
    return this.#view
  }

  #observe(event: LabRaftEvent): void {
    if (event.kind === 'electionTimeout') this.#host?.emit({ kind: 'missesLeader' })
    // Not at once: the first entry of its term must go to the disk before its own records.
    if (event.kind === 'becameLeader' && this.#setup.isHasty)
      this.#host?.after(0, () => this.#takeOver(event.term))
    if (event.kind === 'roleChanged' && event.role !== 'leader') this.#stepDown()
  }

  #apply(entry: Entry): void {
    const tagged = taggedOf(entry)
    if (tagged !== null) {
      const { tag, record } = tagged
      this.#records = [...this.#records, record]
      if (record.type === 'commit') {
        this.#setup.observer.decided(record.transactionId, COORDINATOR, 'commit')
      }
      this.#waiting.get(tag)?.()
      this.#waiting.delete(tag)
    }
    // Entries that earlier leaders committed come before the first entry of its own term. So it knows them all now.
    this.#takeOver(entry.term)
  }

  #takeOver(term: number): void {
    const host = this.#host
    const raft = this.#raft.view()
    if (host === null || this.#driver !== null || raft.role !== 'leader' || raft.term !== term)
      return
    const { participants, cores, observer, isHasty } = this.#setup
    const unread = isHasty ? this.#records.findIndex(({ type }) => type === 'commit') : -1
    const records = unread === -1 ? this.#records : this.#records.slice(0, unread)
    const log: EffectLog<CoordinatorRecord> = {
      force: (record, done) => this.#append(record, done),
      write: (record) => this.#append(record, () => undefined),
    }
    this.#driver = new CoordinatorDriver({
      core: cores.Coordinator,
      participants,
      observer,
      host,
      log,
      records,
      incarnation: `${replicaName(this.#setup.id)}.${term}`,
    })
    host.emit({
      kind: 'tookOffice',
      term,
      records: records.filter(({ type }) => type === 'commit' || type === 'end').length,
    })
  }

  #stepDown(): void {
    if (this.#driver === null) return
    this.#driver.close()
    this.#driver = null
    this.#waiting = new Map()
    this.#host?.emit({ kind: 'leftOffice' })
  }

  #append(record: CoordinatorRecord, done: () => void): void {
    this.#tags += 1
    const tag = `${this.#setup.id}.${this.#raft.view().term}.${this.#tags}`
    this.#waiting.set(tag, done)
    this.#raft.propose(RECORD, JSON.stringify({ tag, record } satisfies Tagged))
  }
}

function taggedOf({ command, data }: Entry): Tagged | null {
  return command === RECORD ? JSON.parse(new TextDecoder().decode(data)) : null
}

/** Removes the position in the shared log from a participant's handshake reply (`HelloReply`). */
function overlooked(message: CommitMessage): CommitMessage {
  if (message.kind !== 'HelloReply' || message.helloReply.accepted === null) return message
  const accepted = { ...message.helloReply.accepted, position: 0 }
  return { kind: 'HelloReply', helloReply: { ...message.helloReply, accepted } }
}
