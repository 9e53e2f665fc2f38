import { CodedError } from '../../common/errors.ts'
import type { LogIndex, NodeId, Request } from '../raft/messages.ts'
import type { Input } from '../raft/ready.ts'
import { INTERNAL_KINDS } from './entry-kinds.ts'
import type { DivergenceGuard } from './integrity/divergence.ts'
import type { LostWriteDetector } from './integrity/lost-writes.ts'
import {
  type KnownPosition,
  NOTHING_KNOWN,
  type StaleDiskDetector,
} from './integrity/stale-disk-detector.ts'
import type { LocalMember } from './local-member.ts'
import { absentAt } from './membership/removal-check.ts'
import type { Endpoint, PositionInfo } from './peers/network.ts'
import type { Proposer } from './requests/proposer.ts'
import type { Disk } from './storage/disk.ts'
import type { DiskSpaceMonitor } from './storage/disk-space-monitor.ts'
import type { DiskLogPosition } from './storage/identity.ts'

export interface EndpointDependencies {
  readonly member: LocalMember
  readonly disk: Disk
  readonly proposer: Pick<Proposer<unknown>, 'forwarded'>
  readonly rollback: StaleDiskDetector
  readonly lostWrites: Pick<LostWriteDetector, 'admits'>
  readonly diskSpace: Pick<DiskSpaceMonitor, 'isFull'>
  readonly check: Pick<DivergenceGuard, 'divergence'>
}

const NEED_A_DISK: ReadonlySet<Request['type']> = new Set(['RequestVote', 'TimeoutNow'])

/** What other nodes may ask of this one, and the checks that their messages pass before the core gets them. */
export class NodeEndpoint implements Endpoint {
  readonly forwarded: Endpoint['forwarded']
  readonly #deps: EndpointDependencies
  /** The last index on disk when the process started. */
  readonly #recoveredIndex: LogIndex
  /** The log had a command of a client when the process started. */
  readonly #recoveredWrites: boolean

  constructor(deps: EndpointDependencies) {
    this.#deps = deps
    this.forwarded = deps.proposer.forwarded.bind(deps.proposer)
    const { storage, found } = deps.disk
    const snapshotIndex = storage.snapshot.current?.lastIncludedIndex ?? 0
    this.#recoveredIndex = Math.max(found.entries.at(-1)?.index ?? 0, snapshotIndex)
    this.#recoveredWrites =
      snapshotIndex > 0 || found.entries.some(({ command }) => !INTERNAL_KINDS.has(command))
  }

  /**
   * Throws CodedError: STARTING while there is no core; DATA_DIR_LOST for a vote that it could not keep; STOPPING,
   * DISK_FULL, OVERLOADED or INVALID_ARGUMENT when the leader offers leadership and this node cannot take it.
   */
  receive(message: Request): void {
    if (message.type === 'TimeoutNow' && this.#deps.check.divergence !== null) {
      throw new CodedError('INVALID_ARGUMENT', 'a node that has diverged does not take leadership')
    }
    this.#admit(message)
  }

  #admit(message: Request): void {
    const { member, diskSpace, rollback } = this.#deps
    if (member.loop === null) throw new CodedError('STARTING')
    if (member.isDisplaced && NEED_A_DISK.has(message.type)) throw new CodedError('DATA_DIR_LOST')
    if (message.type === 'TimeoutNow') {
      if (member.isDraining) throw new CodedError('STOPPING')
      if (diskSpace.isFull) throw new CodedError('DISK_FULL')
      if (member.loop.isPaused) throw new CodedError('OVERLOADED')
    }
    rollback.afterCheck(message.from, () => this.submit({ kind: 'receive', message }))
  }

  submit(input: Input): void {
    const { member, lostWrites } = this.#deps
    if (member.loop === null || member.isEnded) return
    if (input.kind !== 'receive' || lostWrites.admits(input.message)) member.loop.submit(input)
    if (input.kind === 'unreachable' && input.peer === member.leadership.leaderId) this.#checkLink()
  }

  /**
   * A connection to the leader broke. Heartbeats come on one that the leader has opened, so they do not show whether the
   * requests of this node still reach it. A read does: the core repeats it until the leader answers.
   */
  #checkLink(): void {
    const { member } = this.#deps
    if (member.raft.unansweredTicks === 0) member.read().catch(() => undefined)
  }

  async position(
    from: NodeId,
    position: DiskLogPosition | null,
    clusterId: string,
  ): Promise<PositionInfo> {
    const { member } = this.#deps
    const own = member.membership.clusterId()
    const known = await this.#knownOf(from, position, own !== '' && clusterId === own)
    const lastIndex = member.loop === null ? this.#recoveredIndex : member.log.lastIndex
    const hasNoWrites = !this.#recoveredWrites && lastIndex === this.#recoveredIndex
    const { term } = member.leadership
    const answer = { clusterId: own, lastIndex, term, hasNoWrites, ...known }
    return { ...answer, absentAt: absentAt(member.raft, from) }
  }

  replaceSnapshot(): void {
    this.#deps.member.loop?.compactor.replaceDamaged()
  }

  /**
   * Makes this node a candidate, as if the leader had transferred leadership to it. So the others vote despite the
   * leader's lease. Throws like `receive`.
   */
  campaign(): void {
    const { id, currentTerm: term, leaderId, configuration } = this.#deps.member.raft
    const from = leaderId ?? configuration.voters.find((voter) => voter.id !== id)?.id
    if (from === undefined) return
    this.#admit({ type: 'TimeoutNow', from, to: id, term, sequence: 0, onRequest: true })
  }

  /** What a node has acknowledged. If its disk is empty now: on the last disk that is known here. */
  async #knownOf(
    id: NodeId,
    position: DiskLogPosition | null,
    isSameCluster: boolean,
  ): Promise<KnownPosition> {
    const { rollback } = this.#deps
    if (position !== null) return rollback.handlePosition(id, position, isSameCluster)
    const { term = 0, index = 0 } = rollback.positionOf(id) ?? {}
    return { ...NOTHING_KNOWN, knownTerm: term, knownIndex: index }
  }
}
