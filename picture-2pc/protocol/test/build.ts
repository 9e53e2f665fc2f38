import { Coordinator, type CoordinatorConfig } from '../coordinator.ts'
import type { CommitRecord, CoordinatorOutput, CoordinatorRecord } from '../coordinator-io.ts'
import type { LogPosition } from '../lineage.ts'
import type { DecisionMessage, DecisionRequest, Hello, Origin, VoteRequest } from '../messages.ts'
import { Participant, type ParticipantConfig } from '../participant.ts'
import type { ParticipantInput, ParticipantOutput } from '../participant-io.ts'
import type { ParticipantRecord, Prepared } from '../participant-records.ts'
import type { ParticipantSnapshot } from '../participant-state.ts'
import type { Picture } from '../pictures.ts'
import type { Staged } from '../resource.ts'

export const nodes = ['n1', 'n2', 'n3'] as const

/** Every node is in its first incarnation: `n1.1`, and `c.1` of the coordinator. */
export const firstIncarnations = nodes.map((name) => ({ name, incarnation: `${name}.1` }))

/** The transaction of this number, of the coordinator's first incarnation. */
export function origin(number: number, incarnation = 'c.1'): Origin {
  return { log: 'c.1', incarnation, number }
}

/** A position in the coordinator's log. */
export function logPosition(position: number, incarnation = 'c.1'): LogPosition {
  return { log: 'c.1', incarnation, position }
}

const ref = { transactionId: 'T1', coordinatorId: 'c', filename: 'a.png', origin: origin(1) }

/** A request to `n1` to delete `a.png`, as the first transaction. */
export function voteRequest(change: Partial<VoteRequest> = {}): VoteRequest {
  return {
    kind: 'VoteRequest',
    ...ref,
    operation: { kind: 'delete' },
    to: 'n1.1',
    participants: firstIncarnations,
    ...change,
  }
}

export const bytes = { size: 3, sha256: 'ab' }

export const upload = { kind: 'upload', ...bytes, uploadTime: 77 } as const

export const staged: Staged = { blob: 'new', ...bytes }

export function decision(
  kind: DecisionMessage['kind'],
  change: Partial<DecisionMessage> = {},
): DecisionMessage {
  return { kind, ...ref, by: logPosition(5), ...change }
}

/** What `n2`, in doubt about the first transaction, asks `n1`. */
export function decisionRequest(change: Partial<DecisionRequest> = {}): DecisionRequest {
  const { filename: _, ...identity } = ref
  return { ...identity, from: { name: 'n2', incarnation: 'n2.1' }, to: 'n1.1', ...change }
}

/** A Hello of the coordinator's second incarnation. It asks the participant to accept it in place of the first. */
export function hello(change: Partial<Hello> = {}): Hello {
  return {
    kind: 'Hello',
    coordinatorId: 'c',
    log: logPosition(6, 'c.2'),
    supersedes: 'c.1',
    known: null,
    unfinished: [],
    next: 1,
    ...change,
  }
}

export function picture(change: Partial<Picture> = {}): Picture {
  return { size: 9, sha256: 'cd', blob: 'old', likes: 4, uploadTime: 5, ...change }
}

export function prepared(change: Partial<Prepared> = {}): Prepared {
  const { kind: _kind, to: _to, ...request } = voteRequest()
  return { ...request, blob: null, preparedAt: 1_000, ...change }
}

export const hasPicture: ParticipantRecord = {
  type: 'upload',
  filename: 'a.png',
  picture: picture(),
}

export const prepare: ParticipantRecord = { type: 'prepare', transaction: prepared() }
export const commit: ParticipantRecord = { type: 'commit', transactionId: 'T1', position: 5 }
export const abort: ParticipantRecord = { type: 'abort', transactionId: 'T1' }

/** Backoff of the DecisionRequests: the first after 100 ms, at most 400 ms apart. */
export const decisionRequestTiming = { first: 100, most: 400 }

/** Its first incarnation has begun, and has accepted the coordinator's. */
export function begun(id: string): readonly ParticipantRecord[] {
  return [
    { type: 'start', incarnation: `${id}.1` },
    { type: 'accept', coordinatorId: 'c', logPosition: logPosition(1) },
  ]
}

/** `n1` in its first incarnation, with `a.png` on its disk unless told otherwise. */
export function participant(
  records: Iterable<ParticipantRecord> = [hasPicture],
  config: Partial<ParticipantConfig> = {},
  snapshot: ParticipantSnapshot | null = null,
): Participant {
  const full = {
    id: 'n1',
    coordinators: ['c'],
    peers: ['n2', 'n3'],
    maxPrepared: 100,
    decisionRequests: decisionRequestTiming,
    ...config,
  }
  const first = snapshot === null ? begun(full.id) : []
  return new Participant(full, 0, snapshot, [...first, ...records])
}

/** The same on the same disk, in its second incarnation. */
export function restarted(records: Iterable<ParticipantRecord> = [hasPicture]): Participant {
  return participant([...records, { type: 'start', incarnation: 'n1.2' }])
}

/** Hands a request to vote to a participant; the call's id is 1. */
export function vote(
  to: Participant,
  message: VoteRequest,
  bytes: Staged | null = null,
): readonly ParticipantOutput[] {
  const call = { kind: 'voteRequest', callId: 1, message, staged: bytes, wallTime: 1_000 } as const
  return to.step(call, 0)
}

/** Hands a decision to a participant; the call's id is 2. */
export function decide(to: Participant, message: DecisionMessage): readonly ParticipantOutput[] {
  return to.step({ kind: 'decision', callId: 2, message }, 0)
}

/** Asks a participant; the call's id is 3. */
export function ask(to: Participant, asked: DecisionRequest): readonly ParticipantOutput[] {
  return to.step({ kind: 'decisionRequest', callId: 3, decisionRequest: asked }, 0)
}

/** Sends Hello to a participant; the call's id is 4. */
export function handshake(to: Participant, message: Hello): readonly ParticipantOutput[] {
  return to.step({ kind: 'hello', callId: 4, message }, 0)
}

export function answered(
  from: string,
  answer: Extract<ParticipantInput, { kind: 'answered' }>['answer'],
): ParticipantInput {
  return { kind: 'answered', transactionId: 'T1', from, answer, by: null }
}

/**
 * Vote timeout 1000 ms, ack timeout 500 ms, backoff from 50 to 200 ms. Its incarnation is recorded and all
 * participants have accepted it, unless told otherwise.
 */
export function coordinator(
  records: readonly CoordinatorRecord[] = [],
  config: Partial<CoordinatorConfig> = {},
  accepting: readonly string[] = nodes,
): Coordinator {
  const full = {
    id: 'c',
    participants: nodes,
    voteTimeout: 1_000,
    maxOpen: 100,
    delivery: { ackTimeout: 500, first: 50, most: 200 },
    forgetEvery: 1_000,
    ...config,
  }
  const node = new Coordinator(full, 0, null, records)
  const incarnation = records.length === 0 ? 'c.1' : 'c.2'
  node.step({ kind: 'start', incarnation }, 0)
  for (const name of accepting) helloReply(node, name, logPosition(records.length + 1, incarnation))
  return node
}

/** A participant in its first incarnation answers Hello. */
export function helloReply(
  of: Coordinator,
  from: string,
  accepted: LogPosition | null,
  incarnation = `${from}.1`,
): readonly CoordinatorOutput[] {
  const log = { log: `${from}.1`, incarnation, position: 10 }
  const helloReply = { accepted: accepted, committed: accepted, log }
  return of.step({ kind: 'helloReply', from, helloReply }, 0)
}

/** Begins the deletion of `a.png` as `id`. */
export function begin(of: Coordinator, id = 'T1', now = 0): readonly CoordinatorOutput[] {
  const operation = { kind: 'delete' } as const
  const rest = { transactionId: id, filename: 'a.png', operation, requestKey: null }
  return of.step({ kind: 'begin', callId: 1, ...rest }, now)
}

/** Each participant votes yes. Returns the outputs after the last vote. */
export function allYes(of: Coordinator, id = 'T1', now = 0): readonly CoordinatorOutput[] {
  let owed: readonly CoordinatorOutput[] = []
  for (const from of nodes) {
    owed = of.step({ kind: 'vote', transactionId: id, from, vote: yes, position: 11 }, now)
  }
  return owed
}

/** An Ack from each participant. */
export function allAck(of: Coordinator, id = 'T1'): readonly CoordinatorOutput[] {
  let owed: readonly CoordinatorOutput[] = []
  for (const from of nodes) {
    owed = of.step({ kind: 'ack', transactionId: id, from, position: 12 }, 0)
  }
  return owed
}

export const yes = { vote: 'commit', likes: 4 } as const
export const noFound = { vote: 'abort', reason: 'PICTURE_NOT_FOUND' } as const

export function commitRecord(change: Partial<CommitRecord> = {}): CommitRecord {
  return {
    type: 'commit',
    transactionId: 'T1',
    origin: origin(1),
    filename: 'a.png',
    operation: { kind: 'delete' },
    participants: nodes,
    likes: 4,
    requestKey: null,
    positions: [11, 11, 11],
    ...change,
  }
}

/** Leaves out the events, which are for people only. */
export function effects<O extends { readonly kind: string }>(
  owed: readonly O[],
): readonly Exclude<O, { kind: 'event' }>[] {
  return owed.filter((output): output is Exclude<O, { kind: 'event' }> => output.kind !== 'event')
}
