import type { LogIndex, LogPosition, NodeId } from '../raft/messages.ts'
import type { Status } from '../raft/status.ts'
import { deadlineMs, type Facts, type HealthSettings } from './health/facts.ts'
import { type FollowerTrouble, troubleOf } from './health/overdue.ts'
import type { Readiness } from './health/readiness.ts'
import type { LocalMember } from './local-member.ts'
import type { StateMachine } from './state-machine.ts'
import type { DiskSpaceMonitor } from './storage/disk-space-monitor.ts'
import type { Identity } from './storage/identity.ts'
import type { IdentityFile } from './storage/identity-file.ts'
import type { RaftStorage } from './storage/raft-storage.ts'

export interface MemberStatus {
  readonly id: NodeId
  readonly address: string
  readonly voter: boolean
  /** Its last durable entry, as far as the leader knows. 0 on nodes other than the leader. */
  readonly matchIndex: LogIndex
  /** probe, replicate or snapshot. '' if it is not known. */
  readonly state: string
  /** The time since its last response to the leader. -1: there was none, or this node is not the leader. */
  readonly lastContactMs: number
  /** Absent: there is none, or this node is not the leader. */
  readonly trouble?: FollowerTrouble
}

/** What a node says about itself, whatever its state machine is. */
export interface ReplicaStatus {
  readonly raft: Status
  readonly members: readonly MemberStatus[]
  readonly stateHash: string
  readonly clusterId: string
  /** The newest version of the log that this node knows. */
  readonly logVersion: number
  readonly diskTrouble: boolean
  /** How long the current write to the disk has taken. 0 if it only waits for free space. */
  readonly stalledForMs: number
  /** That write is overdue. */
  readonly diskStalled: boolean
  readonly diverged: boolean
  /** It was removed, or has not learned yet that it was added. */
  readonly noMember: boolean
  readonly ready: boolean
  readonly notReadyBecause: string
  readonly pendingRequests: number
  readonly forcedWrites: number
  readonly logBytesOnDisk: number
  readonly disk: DiskStatus
}

/** What `doctor` and `repair` need to know about the disk of a running node. See storage/identity.ts. */
export interface DiskStatus {
  /** The term of the last entry in the log. */
  readonly lastTerm: number
  readonly heard: Identity['heard']
  readonly awaited: readonly NodeId[]
  readonly predecessors: readonly string[]
  readonly lostWrite: LogPosition | null
}

export interface StatusSources {
  readonly settings: HealthSettings
  readonly member: LocalMember
  readonly machine: Pick<StateMachine<unknown>, 'stateHash'>
  readonly storage: RaftStorage
  readonly identity: IdentityFile
  readonly readiness: Pick<Readiness, 'reason'>
  readonly diskSpace: Pick<DiskSpaceMonitor, 'isFull'>
}

export function replicaStatus(sources: StatusSources): ReplicaStatus {
  const { settings, member, machine, storage, identity, readiness, diskSpace } = sources
  const noMember = member.isOutside
  const facts = member.facts()
  const raft = noMember ? { ...facts.raft, leaderId: null } : facts.raft
  const { heard, awaited = [], predecessors = [], lostWrite = null, diverged } = identity.current
  const lastTerm = raft.terms.at(-1)?.term ?? raft.snapshot?.lastIncludedTerm ?? 0
  const stalledForMs = diskSpace.isFull ? 0 : (member.loop?.savingForMs ?? 0)
  const diskStalled = stalledForMs > deadlineMs(settings)
  const { reason } = readiness
  return {
    raft,
    members: membersOf(facts),
    stateHash: machine.stateHash(),
    clusterId: member.membership.clusterId(),
    logVersion: member.membership.logVersion,
    diskTrouble: diskSpace.isFull || diskStalled,
    stalledForMs,
    diskStalled,
    diverged: diverged === true,
    noMember,
    ready: reason === '',
    notReadyBecause: reason,
    pendingRequests: member.requests.size,
    forcedWrites: storage.forcedWrites,
    logBytesOnDisk: storage.sizeInBytes,
    disk: { lastTerm, heard, awaited, predecessors, lostWrite },
  }
}

/** The members of the cluster. On the leader, with the replication progress of each. */
function membersOf(facts: Facts): MemberStatus[] {
  const { raft, timing } = facts
  const { voters, learners } = raft.configuration
  const member = (voter: boolean) => (each: { id: NodeId; address: string }) => {
    const own = each.id === raft.id && raft.role === 'leader'
    const peer = raft.peers.find(({ id }) => id === each.id)
    const silentTicks = own ? 0 : (peer?.silentTicks ?? null)
    const trouble = peer && troubleOf(peer, facts)
    return {
      id: each.id,
      address: each.address,
      voter,
      matchIndex: own ? raft.savedIndex : (peer?.matchIndex ?? 0),
      state: peer?.state ?? '',
      lastContactMs: silentTicks === null ? -1 : silentTicks * timing.tickMs,
      ...(trouble && { trouble }),
    }
  }
  return [...voters.map(member(true)), ...learners.map(member(false))].sort((a, b) => a.id - b.id)
}
