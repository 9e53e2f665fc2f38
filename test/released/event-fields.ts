// The fields of the events that the releases sent. This file is only compiled: if an event loses a field, the compiler names
// it here. A release adds its new kinds and fields, and nothing is ever taken away.
import type { CommonEvent, Trace } from '../../common/sequence/trace.ts'
import type { AppliedWrite, RaftTraceEvent } from '../../music-raft/diagram/events.ts'
import type { RaftStreamEvent } from '../../music-raft/server/event-stream/types.ts'
import type { PictureTraceEvent } from '../../picture-2pc/diagram/events.ts'
import type { PictureStreamEvent } from '../../picture-2pc/shell/event-stream/types.ts'

/** The names of the fields, with a dot before the fields of a field or of its items. */
type Paths<T> = T extends readonly (infer Item)[]
  ? Paths<Item>
  : T extends object
    ? { [K in keyof T & string]-?: K extends 'story' ? K : K | `${K}.${Paths<T[K]>}` }[keyof T &
        string]
    : never

type FieldsByKind<Event extends { readonly kind: string }> = {
  readonly [Each in Event as Each['kind']]?: readonly Paths<
    Extract<Event, { kind: Each['kind'] }>
  >[]
}

export const HEADER: readonly (keyof (RaftStreamEvent | PictureStreamEvent))[] = [
  'node',
  'start',
  'sequence',
  'time',
  'kind',
]

const RAFT_STATE = [
  'state.clusterId',
  'state.commitIndex',
  'state.cutOff',
  'state.diskTrouble',
  'state.diverged',
  'state.firstIndex',
  'state.historyLength',
  'state.id',
  'state.lastApplied',
  'state.lastIndex',
  'state.leaderId',
  'state.leaderSince',
  'state.members.address',
  'state.members.id',
  'state.members.lastContactMs',
  'state.members.matchIndex',
  'state.members.state',
  'state.members.trouble',
  'state.members.voter',
  'state.membershipIndex',
  'state.notReadyBecause',
  'state.pendingRequests',
  'state.queueLength',
  'state.ready',
  'state.recovering',
  'state.role',
  'state.savedIndex',
  'state.snapshotIndex',
  'state.snapshotTerm',
  'state.term',
  'state.terms.from',
  'state.terms.term',
  'state.terms.to',
  'state.transferTarget',
  'state.votedFor',
] as const

export const RAFT_EVENTS: FieldsByKind<RaftStreamEvent> = {
  applied: ['commands', 'firstIndex', 'lastIndex'],
  becameLeader: ['index', 'term'],
  call: ['direction', 'peer', 'rpc'],
  committed: ['index', 'term'],
  compacted: ['firstIndex', 'index'],
  configChanged: [
    'committed',
    'configuration.learners.address',
    'configuration.learners.id',
    'configuration.voters.address',
    'configuration.voters.id',
    'index',
  ],
  dropped: ['count'],
  electionTimeout: ['term'],
  followerLostEntries: ['matchIndex', 'peer'],
  hello: ['missed', 'resumed', 'stream'],
  leaderChanged: ['leaderId', 'term'],
  leaderSuspected: ['leaderId', 'term'],
  message: ['direction', 'entries', 'from', 'number', 'preVote', 'success', 'term', 'to', 'type'],
  messages: ['counts.count', 'counts.direction', 'counts.peer', 'counts.type', 'spanMs'],
  peer: ['lastHeard', 'peer', 'reachable', 'reason', 'since'],
  peerState: ['peer', 'state'],
  recovered: ['id'],
  recovering: ['id'],
  roleChanged: ['leaderId', 'reason', 'role', 'term'],
  snapshot: [...RAFT_STATE, 'story'],
  snapshotInstalled: ['index', 'term'],
  status: [...RAFT_STATE],
  transferEnded: ['outcome', 'target'],
  transferStarted: ['target'],
  truncated: ['from'],
  voteCast: ['candidateId', 'granted', 'preVote', 'reason', 'term'],
  voteReceived: ['from', 'granted', 'preVote', 'term'],
}

const PICTURE_STATE = [
  'state.committing',
  'state.cutOff',
  'state.diskFull',
  'state.forcedWrites',
  'state.locks.coordinator',
  'state.locks.filename',
  'state.locks.operation',
  'state.locks.preparedAt',
  'state.locks.transactionId',
  'state.locksTotal',
  'state.open',
  'state.participants.connected',
  'state.participants.node',
  'state.pictures',
  'state.role',
  'state.space',
  'state.stopping',
  'state.transactions.beganAt',
  'state.transactions.decidedAt',
  'state.transactions.decision',
  'state.transactions.filename',
  'state.transactions.operation',
  'state.transactions.participants.acknowledgedAt',
  'state.transactions.participants.lastFailure',
  'state.transactions.participants.node',
  'state.transactions.participants.reason',
  'state.transactions.participants.vote',
  'state.transactions.participants.votedAt',
  'state.transactions.transactionId',
] as const

export const PICTURE_EVENTS: FieldsByKind<PictureStreamEvent> = {
  acknowledged: ['from', 'transactionId'],
  began: ['filename', 'operation', 'transactionId'],
  contradicted: ['decision', 'filename', 'transactionId'],
  decided: ['asked', 'by', 'decision', 'filename', 'transactionId'],
  deliveryFailed: ['from', 'reason', 'transactionId'],
  dropped: ['count'],
  forced: ['count', 'records.transactionId', 'records.type', 'tookMs'],
  forgotten: ['complete', 'transactionId'],
  hello: ['missed', 'resumed', 'stream'],
  lacksPictures: [],
  message: ['direction', 'from', 'number', 'to', 'transactionId', 'type'],
  peer: ['lastHeard', 'peer', 'reachable', 'reason', 'since'],
  prepared: ['filename', 'transactionId'],
  snapshot: [...PICTURE_STATE, 'story'],
  status: [...PICTURE_STATE],
  stillInDoubt: ['filename', 'retryInMs', 'transactionId'],
  voted: ['from', 'transactionId', 'vote.likes', 'vote.reason', 'vote.replaces', 'vote.vote'],
}

export const TRACE: readonly Paths<Trace>[] = [
  'events.node',
  'events.time',
  'laterNotKept',
  'nodes.absence',
  'nodes.aheadMs',
  'nodes.node',
  'nodes.startedAt',
  'oldLeaders',
  'sampled',
  'subject',
  'which',
]

export const APPLIED_WRITE: readonly Paths<AppliedWrite>[] = [
  'command',
  'fromSession',
  'index',
  'operation',
  'text',
  'time',
]

export const COMMON_TRACE_EVENTS: FieldsByKind<CommonEvent> = {
  fault: ['fault', 'forMs', 'from', 'toldBy'],
  gap: ['count'],
}

export const RAFT_TRACE_EVENTS: FieldsByKind<RaftTraceEvent> = {
  answered: ['call', 'code'],
  appended: ['call', 'command', 'index', 'operation', 'term'],
  applied: ['command', 'fromSession', 'index', 'operation', 'term', 'text'],
  called: ['call', 'rpc', 'text'],
  forwarded: ['attempt', 'call', 'code', 'direction', 'index', 'peer', 'rpc', 'term'],
  forwardFailed: ['attempt', 'call', 'code', 'peer'],
  message: [
    'conflictIndex',
    'conflictTerm',
    'direction',
    'entries',
    'from',
    'lastIncludedIndex',
    'lastLogIndex',
    'lastLogTerm',
    'leaderCommit',
    'matchIndex',
    'number',
    'preVote',
    'prevLogIndex',
    'prevLogTerm',
    'readIndex',
    'snapshot.lastIncludedIndex',
    'snapshot.lastIncludedTerm',
    'success',
    'term',
    'to',
    'type',
  ],
  roleChanged: ['wasLeader'],
  stored: ['firstIndex', 'index', 'term'],
}

export const PICTURE_TRACE_EVENTS: FieldsByKind<PictureTraceEvent> = {
  answered: ['outcome', 'transactionId'],
  message: ['filename', 'operation', 'reason'],
}
