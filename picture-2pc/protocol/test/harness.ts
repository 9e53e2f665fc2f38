import { Coordinator } from '../coordinator.ts'
import type { CoordinatorInput, CoordinatorOutput, CoordinatorRecord } from '../coordinator-io.ts'
import type { DecisionMessage, Hello, VoteRequest } from '../messages.ts'
import { Participant } from '../participant.ts'
import type { ParticipantInput, ParticipantOutput } from '../participant-io.ts'
import type { ParticipantRecord } from '../participant-records.ts'
import type { ParticipantSnapshot } from '../participant-state.ts'
import { hasPicture, nodes } from './build.ts'

let incarnations = 0

function nextIncarnation(): string {
  incarnations += 1
  return `incarnation ${incarnations}`
}

/** A participant that runs on a disk: the records that it has written. */
export class TestParticipant {
  readonly core: Participant
  /** It has found out that its disk is stale. */
  isOutdated = false
  readonly disk: ParticipantRecord[]
  #now = 0

  constructor(
    name: string,
    disk: ParticipantRecord[],
    snapshot: ParticipantSnapshot | null = null,
  ) {
    this.disk = disk
    const peers = nodes.filter((each) => each !== name)
    const config = { id: name, coordinators: ['c'], peers, maxPrepared: 9 }
    this.core = new Participant(
      { ...config, decisionRequests: { first: 1, most: 1 } },
      0,
      snapshot,
      [...disk],
    )
    this.step({ kind: 'start', incarnation: nextIncarnation() })
  }

  step(input: ParticipantInput): readonly ParticipantOutput[] {
    if (input.kind === 'tick') this.#now += 10
    const outputs = this.core.step(input, this.#now)
    for (const output of outputs) {
      if (output.kind === 'force' || output.kind === 'write') this.disk.push(output.record)
      if (output.kind === 'outdated') this.isOutdated = true
    }
    return outputs
  }
}

/** Participants that answer at once, each with a picture. */
export function stores(): Map<string, TestParticipant> {
  return new Map(nodes.map((name) => [name, new TestParticipant(name, [hasPicture])]))
}

/** A coordinator that runs on a disk, and talks to the participants at once. */
export class TestCoordinator {
  readonly core: Coordinator
  readonly disk: CoordinatorRecord[]
  /** What its clients were told. */
  readonly told: string[] = []
  /** Votes that are still in flight, if this is not null. */
  late: CoordinatorInput[] | null = null
  readonly #stores: ReadonlyMap<string, TestParticipant>
  readonly #inbox: CoordinatorInput[] = []
  #now = 0

  constructor(participants: ReadonlyMap<string, TestParticipant>, disk: CoordinatorRecord[] = []) {
    this.disk = disk
    this.#stores = participants
    const timing = { ackTimeout: 100, first: 1, most: 1 }
    const config = { id: 'c', participants: nodes, voteTimeout: 1000, maxOpen: 9, forgetEvery: 99 }
    this.core = new Coordinator({ ...config, delivery: timing }, 0, null, [...disk])
    this.step({ kind: 'start', incarnation: nextIncarnation() })
    this.wait(20)
  }

  begin(transactionId: string, kind: 'like' | 'delete' = 'like'): void {
    const rest = { callId: 1, filename: 'a.png', operation: { kind }, requestKey: null } as const
    this.step({ kind: 'begin', transactionId, ...rest })
    this.wait(20)
  }

  /** The connection to a participant is new, because that has restarted. */
  meet(from: string): void {
    this.step({ kind: 'connection', from, trouble: '' })
    this.wait(20)
  }

  /** Gives the core an input, and everything that follows from it. */
  step(input: CoordinatorInput): void {
    this.#inbox.push(input)
    if (this.#inbox.length > 1) return
    for (let next = this.#inbox[0]; next !== undefined; next = this.#inbox[0]) {
      for (const output of this.core.step(next, this.#now)) this.#perform(output)
      this.#inbox.shift()
    }
  }

  /** Time passes, in milliseconds. */
  wait(time: number): void {
    for (const end = this.#now + time; this.#now < end; this.#now += 5) this.step({ kind: 'tick' })
  }

  #perform(output: CoordinatorOutput): void {
    if (output.kind === 'force' || output.kind === 'write') this.disk.push(output.record)
    if (output.kind === 'reply') this.told.push(output.outcome.decision)
    if (output.kind === 'refuse') this.told.push(output.reason)
    if (output.kind !== 'send') return
    const input = this.#ask(output.to, output.message)
    if (input?.kind === 'vote' && this.late !== null) this.late.push(input)
    else if (input !== null) this.step(input)
  }

  #ask(from: string, message: Hello | VoteRequest | DecisionMessage): CoordinatorInput | null {
    const store = this.#stores.get(from)
    if (store === undefined || store.isOutdated) return null
    return deliver(store, from, message)
  }
}

/** Hands a message to a participant. Returns what its coordinator then gets. */
export function deliver(
  store: TestParticipant,
  from: string,
  message: Hello | VoteRequest | DecisionMessage,
): CoordinatorInput | null {
  const call = { callId: 1, message }
  if (message.kind === 'Hello') {
    const reply = store.step({ kind: 'hello', ...call, message }).at(-1)
    return reply?.kind === 'helloReply'
      ? { kind: 'helloReply', from, helloReply: reply.helloReply, known: message.known }
      : null
  }
  const { transactionId } = message
  if (message.kind === 'VoteRequest') {
    const rest = { staged: null, wallTime: 0 }
    const reply = store.step({ kind: 'voteRequest', ...call, message, ...rest }).at(-1)
    if (reply?.kind !== 'vote') return null
    const { vote } = reply
    const position = vote.granted ? vote.position : 0
    const counted = vote.granted
      ? ({ vote: 'commit', likes: 0 } as const)
      : ({ vote: 'abort', reason: vote.reason } as const)
    return { kind: 'vote', transactionId, from, vote: counted, position }
  }
  const reply = store.step({ kind: 'decision', ...call, message }).at(-1)
  if (reply?.kind === 'ack') return { kind: 'ack', transactionId, from, position: reply.position }
  const fenced = reply?.kind === 'refuse' && reply.reason === 'COORDINATOR_FENCED'
  return fenced ? { kind: 'connection', from, trouble: 'fenced' } : null
}
