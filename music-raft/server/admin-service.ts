import type { Metadata, ServerWritableStream } from '@grpc/grpc-js'
import { CodedError } from '../../common/errors.ts'
import { matchesSecret } from '../../common/http/api-token.ts'
import { loadService } from '../../common/rpc/proto.ts'
import { type BoundService, bindService, type CallContext } from '../../common/rpc/server.ts'
import type { AdminServiceDefinition } from '../../protos/types/admin/AdminService.ts'
import type { Member as WireMember } from '../../protos/types/admin/Member.ts'
import type { WatchReply } from '../../protos/types/admin/WatchReply.ts'
import type { WatchRequest__Output } from '../../protos/types/admin/WatchRequest.ts'
import type { MembershipChange } from '../raft/ready.ts'
import type { ReplicatedNode } from '../shell/assembly.ts'
import { TRANSFER_ENDED } from '../shell/event-logger.ts'
import { checkAddress, checkNodeId } from '../shell/membership/add-and-remove.ts'
import { NoMember } from '../shell/membership/removal-check.ts'
import { REFUSAL_TEXT } from '../shell/requests/errors.ts'
import { Refused } from '../shell/requests/pending-requests.ts'
import type { StateSaver } from '../shell/storage/state-saver.ts'
import { orLastKnown } from './last-known.ts'
import { refuseLossySave } from './save-guard.ts'
import type { NodeStatus } from './status.ts'

const adminService = loadService<AdminServiceDefinition>('admin.proto', 'admin.AdminService')

export interface AdminServiceDependencies {
  /** undefined: everybody who can reach the port may change the cluster. */
  readonly token: string | undefined
  readonly node: ReplicatedNode
  /** The data directory. */
  readonly directory: string
  readonly saver: Pick<StateSaver, 'diskState' | 'save'>
  /** Resolves with what is damaged, or with ''. */
  verifyDisk(): Promise<string>
  freeRatio(): Promise<number>
  status(): NodeStatus
  describe(trailer: Metadata): void
  /** Sends the events of this node, or of all nodes, until the caller ends the call. */
  watch(call: ServerWritableStream<WatchRequest__Output, WatchReply>): Promise<void>
}

/**
 * AdminService. Only the leader can change the cluster. The other nodes refuse and name the leader in x-leader.
 */
export function bindAdminService(deps: AdminServiceDependencies): BoundService {
  const changing = async <T>(call: CallContext, work: () => Promise<T>): Promise<T> => {
    try {
      checkToken(deps.token, call)
      if (deps.node.member.isOutside) throw new NoMember()
      return await work()
    } catch (error) {
      throw adminError(error)
    } finally {
      deps.describe(call.trailer)
    }
  }
  const membership = (call: CallContext, change: () => MembershipChange) =>
    changing(call, async () => {
      const index = await deps.node.changeMembers(change())
      return { index, members: wireMembers(deps.status()) }
    })
  const stateOfDisk = orLastKnown(() => deps.saver.diskState(), 'in-use')
  /** Calls that come during a check share it. */
  let verifying: Promise<string> | null = null
  return bindService(adminService, {
    unary: {
      Status: async (_request, call) => {
        const [ratio, diskState] = await Promise.all([
          deps.freeRatio().catch(() => 1),
          stateOfDisk(),
        ])
        deps.describe(call.trailer)
        const status = deps.status()
        // A used-up quota does not show in the free space of the file system.
        const isFull = status.diskTrouble && !status.diskStalled
        const diskUsedPercent = isFull ? 100 : Math.floor(100 - 100 * ratio)
        return { ...wireStatus(status), diskUsedPercent, diskState }
      },
      SaveState: async ({ diskWasRead }, call) => {
        checkToken(deps.token, call)
        if (!diskWasRead && (await deps.saver.diskState()) === 'lost') {
          await refuseLossySave(deps.directory, deps.status())
        }
        return { folder: await deps.saver.save() }
      },
      VerifyDisk: async (_request, call) => {
        checkToken(deps.token, call)
        verifying ??= deps.verifyDisk().finally(() => {
          verifying = null
        })
        return { damage: await verifying }
      },
      AddLearner: (request, call) =>
        membership(call, () => {
          const member = { id: checkNodeId(request.id), address: checkAddress(request.address) }
          return { kind: 'addLearner', member }
        }),
      Promote: (request, call) =>
        membership(call, () => ({ kind: 'promote', id: checkNodeId(request.id) })),
      RemoveServer: (request, call) =>
        membership(call, () => ({ kind: 'remove', id: checkNodeId(request.id) })),
      TransferLeadership: (request, call) =>
        changing(call, async () => {
          const target = request.to === 0 ? null : checkNodeId(request.to, 'to')
          return { leaderId: (await deps.node.transferLeadership(target)) ?? 0 }
        }),
    },
    serverStream: { Watch: (_request, call) => deps.watch(call) },
  })
}

function checkToken(token: string | undefined, { metadata }: CallContext): void {
  if (token === undefined || matchesSecret(token, metadata.get('x-admin-token')[0])) return
  throw new CodedError('TOKEN_REQUIRED')
}

const NOT_TRANSFERRED: Partial<Record<Refused['reason'], string>> = TRANSFER_ENDED

function adminError(error: unknown): unknown {
  if (!(error instanceof Refused)) return error
  const { reason } = error
  const transfer = NOT_TRANSFERRED[reason]
  if (transfer !== undefined) return new CodedError('TRANSFER_FAILED', transfer)
  const why = reason === 'replaced' || reason === 'starting' ? undefined : REFUSAL_TEXT[reason]
  return why === undefined
    ? new CodedError('NOT_LEADER')
    : new CodedError('MEMBERSHIP_REFUSED', why)
}

function wireStatus(status: NodeStatus) {
  const { raft, disk } = status
  return {
    id: raft.id,
    role: raft.role,
    term: raft.currentTerm,
    votedFor: raft.votedFor ?? 0,
    leaderId: raft.leaderId ?? 0,
    commitIndex: raft.commitIndex,
    lastApplied: raft.lastApplied,
    firstLogIndex: raft.firstIndex,
    lastLogIndex: raft.lastIndex,
    snapshotIndex: raft.snapshot?.lastIncludedIndex ?? 0,
    members: wireMembers(status),
    queueLength: status.queueLength,
    stateHash: status.stateHash,
    cpuMicros: status.cpuMicros,
    residentBytes: status.residentBytes,
    diskTrouble: status.diskTrouble,
    clusterId: status.clusterId,
    logVersion: status.logVersion,
    noMember: status.noMember,
    lostWriteIndex: disk.lostWrite?.index ?? 0,
    lastLogTerm: disk.lastTerm,
    recovering: raft.recovering,
    diverged: status.diverged,
    notReadyBecause: status.notReadyBecause,
    historyLength: status.historyLength,
    version: status.version,
    certificateExpiresAt: status.certificateExpiresAt ?? 0,
    knownDisks: Object.entries(disk.heard).map(([id, known]) => {
      return { ...known, id: Number(id), replaced: [...known.replaced] }
    }),
    awaited: [...disk.awaited],
    predecessors: [...disk.predecessors],
  }
}

function wireMembers({ members }: NodeStatus): WireMember[] {
  return members.map(({ id, address, voter, matchIndex, state, lastContactMs }) => ({
    id,
    address,
    voter,
    matchIndex,
    state,
    lastContactMs,
  }))
}
