import type { Metadata, ServerWritableStream } from '@grpc/grpc-js'
import type { FreeSpace } from '../../common/disk/free-space.ts'
import { CodedError } from '../../common/errors.ts'
import { matchesSecret } from '../../common/http/api-token.ts'
import { loadService } from '../../common/rpc/proto.ts'
import { type BoundService, bindService, type CallContext } from '../../common/rpc/server.ts'
import type { AdminServiceDefinition } from '../../protos/types/admin/AdminService.ts'
import type { Member as WireMember } from '../../protos/types/admin/Member.ts'
import type { WatchReply } from '../../protos/types/admin/WatchReply.ts'
import type { WatchRequest__Output } from '../../protos/types/admin/WatchRequest.ts'
import type { NodeId } from '../raft/messages.ts'
import type { MembershipChange, Refusal } from '../raft/ready.ts'
import type { ClusterMember } from '../shell/member.ts'
import { Refused } from '../shell/pending-requests.ts'
import { NoMember } from '../shell/removal.ts'
import type { AutoJoin } from './auto-join.ts'
import { TRANSFER_ENDED } from './events.ts'
import { QuorumProbe } from './quorum-probe.ts'
import type { StateSaver } from './state-saver.ts'
import type { NodeStatus } from './status.ts'

const adminService = loadService<AdminServiceDefinition>('admin.proto', 'admin.AdminService')

/** After a transfer, the response waits at most this long for the new leader. */
const ELECTION_MS = 3000

export interface AdminServiceDependencies {
  /** undefined: everybody who can reach the port may change the cluster. */
  readonly token: string | undefined
  readonly member: ClusterMember<unknown>
  readonly autoJoin: Pick<AutoJoin, 'hasMade'>
  readonly saver: Pick<StateSaver, 'diskState' | 'save'>
  /** Resolves with what is damaged, or with ''. */
  verifyDisk(): Promise<string>
  freeSpace(): Promise<FreeSpace>
  status(): NodeStatus
  describe(trailer: Metadata): void
  /** Sends the events of this node, or of all nodes, until the caller ends the call. */
  watch(call: ServerWritableStream<WatchRequest__Output, WatchReply>): Promise<void>
}

/**
 * AdminService. Only the leader can change the cluster. The other nodes refuse and name the leader in x-leader.
 */
export function bindAdminService(deps: AdminServiceDependencies): BoundService {
  const quorumProbe = new QuorumProbe(deps.member)
  deps.member.observe(quorumProbe)
  const changing = async <T>(call: CallContext, work: () => Promise<T>): Promise<T> => {
    try {
      checkToken(deps.token, call)
      if (deps.member.isOutside) throw new NoMember()
      return await work()
    } catch (error) {
      throw adminError(error)
    } finally {
      deps.describe(call.trailer)
    }
  }
  const membership = (call: CallContext, change: () => MembershipChange) =>
    changing(call, async () => {
      const requested = change()
      if (deps.member.leadership.role === 'leader' && deps.autoJoin.hasMade(requested)) {
        return { index: deps.member.raft.configurationIndex, members: wireMembers(deps.status()) }
      }
      await quorumProbe.before(requested)
      const { index } = await deps.member.request((requestId) => {
        return { kind: 'changeMembership', requestId, change: requested }
      })
      return { index, members: wireMembers(deps.status()) }
    })
  /** Calls that come during a check share it. */
  let verifying: Promise<string> | null = null
  return bindService(adminService, {
    unary: {
      Status: async (_request, call) => {
        const { ratio } = await deps.freeSpace().catch(() => ({ ratio: 1 }))
        const diskState = await deps.saver.diskState()
        deps.describe(call.trailer)
        const diskUsedPercent = Math.floor(100 - 100 * ratio)
        return { ...wireStatus(deps.status()), diskUsedPercent, diskState }
      },
      SaveState: async (_request, call) => {
        checkToken(deps.token, call)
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
          const member = { id: nodeId(request.id), address: addressOf(request.address) }
          return { kind: 'addLearner', member }
        }),
      Promote: (request, call) =>
        membership(call, () => ({ kind: 'promote', id: nodeId(request.id) })),
      RemoveServer: (request, call) =>
        membership(call, () => ({ kind: 'remove', id: nodeId(request.id) })),
      TransferLeadership: (request, call) =>
        changing(call, async () => {
          const target = request.to === 0 ? null : nodeId(request.to, 'to')
          await deps.member.request((requestId) => ({ kind: 'transfer', requestId, target }))
          const { leadership } = deps.member
          if (leadership.leaderId === null) await leadership.waitForNewLeader(ELECTION_MS)
          return { leaderId: leadership.leaderId ?? 0 }
        }),
    },
    serverStream: { Watch: (_request, call) => deps.watch(call) },
  })
}

function checkToken(token: string | undefined, { metadata }: CallContext): void {
  if (token === undefined || matchesSecret(token, metadata.get('x-admin-token')[0])) return
  throw new CodedError('TOKEN_REQUIRED')
}

function nodeId(id: number, field = 'id'): NodeId {
  if (Number.isSafeInteger(id) && id >= 1 && id <= 2 ** 31 - 1) return id
  throw new CodedError('INVALID_ARGUMENT', `${field} must be a node id from 1 to 2147483647`)
}

function addressOf(address: string): string {
  const [, port] = /^(?:\[[0-9A-Fa-f:.]+\]|[0-9A-Za-z._-]{1,253}):(\d{1,5})$/.exec(address) ?? []
  if (port !== undefined && Number(port) >= 1 && Number(port) <= 65_535) return address
  throw new CodedError('INVALID_ARGUMENT', 'address must be host:port of the peer port')
}

const REFUSAL_TEXT: Partial<Record<Refusal, string>> = {
  transferring: 'leadership is being handed over; try again in a moment',
  changePending: 'the previous change is not committed yet; try again in a moment',
  noOwnTermCommit: 'the leader was elected just now; try again in a moment',
  notCaughtUp: 'the node has not caught up with the log yet; try again later',
  tooFewAnswer:
    'too few of the nodes that would vote then are answering; start them, or first remove those that are down',
  unknownServer: 'there is no such member',
  alreadyMember: 'the node is a member already',
  notLearner: 'the node votes already',
  notVoter: 'the node does not vote',
  lastVoter: 'the node is the only one that votes',
  alreadyLeader: 'this node leads already',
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
