import type { ServiceDefinition } from '@grpc/grpc-js'
import type { MethodDefinition } from '@grpc/proto-loader'
import { CodedError } from '../../../common/errors.ts'
import { loadFastMessage, loadService, type MethodName } from '../../../common/rpc/proto.ts'
import type { Senders } from '../../../common/tls/senders.ts'
import type { AppendBytes, AppendBytes__Output } from '../../../protos/types/raft/AppendBytes.ts'
import type { AppendReply, AppendReply__Output } from '../../../protos/types/raft/AppendReply.ts'
import type { Envelope__Output } from '../../../protos/types/raft/Envelope.ts'
import type { PositionArgs__Output } from '../../../protos/types/raft/PositionArgs.ts'
import type { RaftServiceDefinition } from '../../../protos/types/raft/RaftService.ts'
import type { SnapshotArgs } from '../../../protos/types/raft/SnapshotArgs.ts'
import type { SnapshotMetadata__Output } from '../../../protos/types/raft/SnapshotMetadata.ts'
import type { VoteArgs__Output } from '../../../protos/types/raft/VoteArgs.ts'
import { configurationOf, decodeConfiguration } from '../../raft/configuration.ts'
import type {
  AppendEntries,
  AppendEntriesResponse,
  Entry,
  InstallSnapshot,
  Message,
  NodeId,
  Request,
  RequestVote,
  Response,
  SnapshotMetadata,
} from '../../raft/messages.ts'
import { CONFIG } from '../../raft/messages.ts'
import { decodeEntry } from '../entry-codec.ts'
import type { EntryKinds } from '../entry-kinds.ts'
import { keptBytes } from '../kept-bytes.ts'
import { UNNAMED_MACHINE } from '../state-machine.ts'
import type { DiskLogPosition } from '../storage/identity.ts'

// Translates between the messages of the core and those of raft.proto. The core checks the numbers in them.

/** RaftService, but with each entry as its encoded bytes, which are also stored. */
export type RaftDefinition = {
  [M in MethodName<RaftServiceDefinition>]: M extends 'AppendEntries'
    ? MethodDefinition<AppendBytes, AppendReply, AppendBytes__Output, AppendReply__Output>
    : RaftServiceDefinition[M]
}

const service = loadService<RaftServiceDefinition>('raft.proto', 'raft.RaftService')
const append = loadFastMessage<AppendBytes, AppendBytes__Output>('raft.proto', 'raft.AppendBytes')
const appendReply = loadFastMessage<AppendReply, AppendReply__Output>(
  'raft.proto',
  'raft.AppendReply',
)

export const raftService = {
  packageDefinition: service.packageDefinition,
  definition: {
    ...service.definition,
    AppendEntries: {
      ...service.definition.AppendEntries,
      requestSerialize: append.serialize,
      requestDeserialize: deserializeAppend,
      responseSerialize: appendReply.serialize,
      responseDeserialize: appendReply.deserialize,
    },
  } as unknown as ServiceDefinition & RaftDefinition,
}

/** Bytes that are no message become an empty message. It is refused, because it has no envelope. */
function deserializeAppend(bytes: Buffer): AppendBytes__Output {
  try {
    return append.deserialize(bytes)
  } catch {
    return append.deserialize(Buffer.alloc(0))
  }
}

/** What a node says about itself in every message. */
export interface Sender {
  readonly id: NodeId
  /** The name of its state machine. */
  readonly machine: string
  /** The newest version of the log that it knows. */
  readonly logVersion: number
  /** The newest version that all members know. Absent: it does not know the members yet. */
  readonly commonLogVersion?: number
  /** '' while this node does not know it. */
  clusterId(): string
}

/** raft.Envelope. */
export interface WireEnvelope {
  readonly clusterId: string
  readonly from: number
  readonly to: number
  readonly sequence: number
  /** The newest version of the log that the sender knows. */
  readonly logVersion: number
  /** The newest version that all members know. 0: the sender does not say. */
  readonly commonLogVersion: number
  /** The name of the sender's state machine. */
  readonly machine: string
}

/** The requests that share one stream for each kind. Every snapshot has a stream of its own. */
export type StreamedRequest = Exclude<Request, { type: 'InstallSnapshot' }>
export type StreamedKind = StreamedRequest['type']

/** The kind of RPC that a response belongs to. */
export const KIND_OF: { readonly [T in Response['type']]: Request['type'] } = {
  RequestVoteResponse: 'RequestVote',
  AppendEntriesResponse: 'AppendEntries',
  InstallSnapshotResponse: 'InstallSnapshot',
  ReadIndexResponse: 'ReadIndex',
}

/** The kind of response that comes back on each stream. */
const RESPONSE_TYPE = {
  RequestVote: 'RequestVoteResponse',
  AppendEntries: 'AppendEntriesResponse',
  ReadIndex: 'ReadIndexResponse',
  InstallSnapshot: 'InstallSnapshotResponse',
} as const

/** Any reply of raft.proto. */
export interface WireReply {
  readonly envelope?: Envelope__Output | null
}

export function isResponse(message: Message): message is Response {
  return Object.hasOwn(KIND_OF, message.type)
}

export function wireEnvelope(
  { to, sequence }: Pick<Message, 'to' | 'sequence'>,
  sender: Sender,
): WireEnvelope {
  const { id: from, logVersion, commonLogVersion = 0, machine } = sender
  return {
    clusterId: sender.clusterId(),
    from,
    to,
    sequence,
    logVersion,
    commonLogVersion,
    machine,
  }
}

export function writeRequest(message: StreamedRequest, sender: Sender): object {
  const envelope = wireEnvelope(message, sender)
  const { term } = message
  switch (message.type) {
    case 'AppendEntries':
      return {
        term,
        leaderId: message.from,
        prevLogIndex: message.prevLogIndex,
        prevLogTerm: message.prevLogTerm,
        entries: message.entries.map(({ encoded }) => encoded),
        leaderCommit: message.leaderCommit,
        envelope,
        recoveryNonce: message.recoveryNonce,
        recoveryBarrier: message.recoveryBarrier,
        logDigest: message.logDigest,
      }
    case 'RequestVote': {
      const { lastLogIndex, lastLogTerm, preVote, leadershipTransfer } = message
      const candidateId = message.from
      return { term, candidateId, lastLogIndex, lastLogTerm, envelope, preVote, leadershipTransfer }
    }
    case 'TimeoutNow':
    case 'ReadIndex':
      return { term, envelope }
    default:
      return message satisfies never
  }
}

/** A reply has the same fields in the core and in raft.proto. The encoder leaves out those of the core's envelope. */
export function writeReply(response: Response, sender: Sender): object {
  // Only this field is inverted on the wire.
  const knowsMembers = response.type === 'AppendEntriesResponse' && !response.mayLackMembers
  return { envelope: wireEnvelope(response, sender), knowsMembers, ...response }
}

export function readReply(
  kind: keyof typeof RESPONSE_TYPE,
  reply: WireReply,
  { from, to, sequence }: Envelope__Output,
): Response {
  if (kind !== 'AppendEntries') {
    const { envelope: _, ...fields } = reply
    return { type: RESPONSE_TYPE[kind], from, to, sequence, ...fields } as Response
  }
  // The fields are named, because a spread would lose the defaults of `loadFastMessage`.
  const fields = reply as AppendReply__Output
  return {
    type: 'AppendEntriesResponse',
    from,
    to,
    sequence,
    term: fields.term,
    success: fields.success,
    matchIndex: fields.matchIndex,
    conflictIndex: fields.conflictIndex,
    conflictTerm: fields.conflictTerm,
    recovering: fields.recovering,
    cutOff: fields.cutOff,
    hearsCandidate: fields.hearsCandidate,
    mayLackMembers: !fields.knowsMembers,
  } satisfies Required<AppendEntriesResponse>
}

/** Throws CodedError INVALID_ARGUMENT. */
export function readAppend(
  args: AppendBytes__Output,
  envelope: WireEnvelope,
  kinds: EntryKinds,
): AppendEntries {
  const { from, to, sequence } = envelope
  const { logDigest } = args
  return {
    type: 'AppendEntries',
    from,
    to,
    sequence,
    term: args.term,
    prevLogIndex: args.prevLogIndex,
    prevLogTerm: args.prevLogTerm,
    entries: args.entries.map((bytes) => readEntry(bytes, kinds)),
    leaderCommit: args.leaderCommit,
    recoveryNonce: args.recoveryNonce,
    recoveryBarrier: args.recoveryBarrier,
    ...(logDigest && { logDigest: { after: logDigest.after, sum: logDigest.sum } }),
  }
}

function readEntry(bytes: Buffer, kinds: EntryKinds): Entry {
  const entry = decodeEntry(keptBytes(bytes)) ?? invalid('an entry cannot be read')
  if (entry.command === CONFIG && decodeConfiguration(entry.data) === null) {
    return invalid('a configuration cannot be read')
  }
  if (kinds.has(entry.command)) return entry
  return invalid(`this node cannot read entries of the kind ${entry.command}: upgrade it`)
}

export function readVote(args: VoteArgs__Output, envelope: WireEnvelope): RequestVote {
  const { from, to, sequence } = envelope
  const { term, lastLogIndex, lastLogTerm, preVote, leadershipTransfer } = args
  const vote = { term, lastLogIndex, lastLogTerm, preVote, leadershipTransfer }
  return { type: 'RequestVote', from, to, sequence, ...vote }
}

/** null: the sender has an empty disk (discover-cluster.ts). */
export function readPosition({
  disk,
  term,
  lastIndex,
}: PositionArgs__Output): DiskLogPosition | null {
  return disk === '' && term === 0 ? null : { disk, term, index: lastIndex }
}

/** What a node is called in its certificate. */
export function certificateName(id: NodeId): string {
  return `raft-node${id}`
}

/** Which node sent a message of RaftService. A snapshot says it only in its first message. */
export const raftSenders: Senders = {
  of(_rpc, message) {
    const { envelope = null } = message as { readonly envelope?: Envelope__Output | null }
    return envelope === null ? [] : [certificateName(envelope.from)]
  },
  isNode: () => true, // no client's certificate has such a name
}

/**
 * Every message between nodes has an envelope. Throws CodedError INVALID_ARGUMENT if it is missing or wrong.
 */
export function checkEnvelope(envelope: Envelope__Output | null): WireEnvelope {
  if (envelope === null) return invalid('envelope is missing')
  const { clusterId, from, to, sequence, logVersion, commonLogVersion } = envelope
  const machine = envelope.machine || UNNAMED_MACHINE
  return [from, to, sequence, logVersion, commonLogVersion].every(isCount)
    ? { clusterId, from, to, sequence, logVersion, commonLogVersion, machine }
    : invalid('envelope is out of range')
}

function isCount(value: number): boolean {
  return Number.isSafeInteger(value) && value >= 0
}

export function invalid(detail: string): never {
  throw new CodedError('INVALID_ARGUMENT', detail)
}

/** The message that begins a snapshot. */
export function encodeSnapshotHeader(message: InstallSnapshot, sender: Sender): SnapshotArgs {
  const { lastIncludedIndex, lastIncludedTerm, configuration, size, checksum } = message.snapshot
  const { voters, learners } = configuration
  return {
    term: message.term,
    envelope: wireEnvelope(message, sender),
    snapshot: {
      lastIncludedIndex,
      lastIncludedTerm,
      size,
      checksum,
      configuration: { voters: [...voters], learners: [...learners] },
    },
  }
}

/** Throws CodedError INVALID_ARGUMENT. */
export function decodeSnapshotMetadata(wire: SnapshotMetadata__Output | null): SnapshotMetadata {
  if (wire === null || wire.configuration === null) return invalid('snapshot is incomplete')
  const { lastIncludedIndex, lastIncludedTerm, size, checksum, configuration } = wire
  const counts = [lastIncludedIndex, lastIncludedTerm, size, checksum]
  if (!counts.every(isCount)) return invalid('snapshot is out of range')
  return {
    lastIncludedIndex,
    lastIncludedTerm,
    size,
    checksum,
    configuration: configurationOf(configuration.voters, configuration.learners),
  }
}
