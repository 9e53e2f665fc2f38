import assert from 'node:assert/strict'
import { PICTURE_NODES } from '../../../test/support/situations.ts'
import type { Coordinator } from '../../protocol/coordinator.ts'
import type { CoordinatorInput, CoordinatorState } from '../../protocol/coordinator-io.ts'
import type { HelloReply, Operation } from '../../protocol/messages.ts'
import { Participant } from '../../protocol/participant.ts'
import type { ParticipantSnapshot } from '../../protocol/participant-state.ts'
import { recover } from '../handshake.ts'

export const [COORDINATOR = '', ...PARTICIPANTS] = PICTURE_NODES

/** The real cores of a cluster, joined by a network that delivers at once. The model asks them what a node accepts. */
export class Cores {
  readonly coordinator: Coordinator
  /** The participants that run, and that the coordinator can reach. */
  readonly participants = new Map<string, Participant>()
  /** The last answer of each participant to this process of the coordinator. */
  readonly helloReplies: Map<string, HelloReply>
  /** The participants that have stopped, because their disks were refused. */
  readonly refused = new Set<string>()
  #now = 0
  #hasCommitted = false

  constructor(
    coordinator: CoordinatorState | null,
    participants: Iterable<readonly [string, ParticipantSnapshot | null]>,
    helloReplies: Iterable<readonly [string, HelloReply]> = [],
  ) {
    this.coordinator = recover(COORDINATOR, PARTICIPANTS, coordinator)
    for (const [name, state] of participants)
      this.participants.set(name, participantCore(name, state))
    this.helloReplies = new Map(helloReplies)
    for (const [from, helloReply] of this.helloReplies)
      this.coordinator.step({ kind: 'helloReply', from, helloReply }, 0)
  }

  /** Starts a new incarnation of every node. */
  start(incarnation: string): void {
    for (const [name, core] of this.participants)
      core.step({ kind: 'start', incarnation: `${name} ${incarnation}` }, 0)
    this.coordinator.step({ kind: 'start', incarnation: `${COORDINATOR} ${incarnation}` }, 0)
    this.shakeHands()
  }

  shakeHands(): void {
    for (const from of PARTICIPANTS)
      this.coordinator.step({ kind: 'connection', from, trouble: '' }, 0)
    // The coordinator first asks all, and then has them accept it.
    for (let round = 0; round < 2; round += 1) {
      this.#now += 10
      this.#step({ kind: 'tick' })
    }
  }

  /** Runs a transaction, and says whether it has committed. */
  commit(filename: string, operation: Operation): boolean {
    this.#hasCommitted = false
    const transactionId = `${this.coordinator.snapshot().lineage.position} ${operation.kind} ${filename}`
    this.#step({ kind: 'begin', callId: 1, transactionId, filename, operation, requestKey: null })
    return this.#hasCommitted
  }

  stateOf(name: string): ParticipantSnapshot {
    const core = this.participants.get(name)
    assert(core !== undefined)
    return core.state.snapshot()
  }

  #step(first: CoordinatorInput): void {
    const inputs = [first]
    for (const input of inputs) {
      for (const output of this.coordinator.step(input, this.#now)) {
        if (output.kind === 'reply') this.#hasCommitted = output.outcome.decision === 'commit'
        if (output.kind === 'send') inputs.push(...this.#deliver(output))
      }
    }
  }

  *#deliver({
    to: from,
    message,
  }: Extract<
    ReturnType<Coordinator['step']>[number],
    { kind: 'send' }
  >): Generator<CoordinatorInput> {
    const core = this.refused.has(from) ? undefined : this.participants.get(from)
    if (core === undefined) return
    if (message.kind === 'Hello') {
      for (const output of core.step({ kind: 'hello', callId: 1, message }, 0)) {
        if (output.kind === 'outdated') this.refused.add(from)
        if (output.kind !== 'helloReply') continue
        this.helloReplies.set(from, output.helloReply)
        yield { kind: 'helloReply', from, helloReply: output.helloReply }
      }
      return
    }
    const { transactionId } = message
    if (message.kind !== 'VoteRequest') {
      for (const output of core.step({ kind: 'decision', callId: 1, message }, 0)) {
        if (output.kind === 'ack')
          yield { kind: 'ack', transactionId, from, position: output.position }
      }
      return
    }
    const { operation } = message
    const staged = operation.kind === 'upload' ? { ...operation, blob: operation.sha256 } : null
    for (const output of core.step(
      { kind: 'voteRequest', callId: 1, message, staged, wallTime: 0 },
      0,
    )) {
      if (output.kind !== 'vote') continue
      const { vote } = output
      yield vote.granted
        ? {
            kind: 'vote',
            transactionId,
            from,
            vote: { vote: 'commit', likes: vote.likes },
            position: vote.position,
          }
        : {
            kind: 'vote',
            transactionId,
            from,
            vote: { vote: 'abort', reason: vote.reason },
            position: 0,
          }
    }
  }
}

export function participantCore(id: string, state: ParticipantSnapshot | null): Participant {
  const decisionRequests = { first: 1, most: 1 }
  return new Participant(
    { id, coordinators: [COORDINATOR], peers: [], decisionRequests, maxPrepared: 1 },
    0,
    state,
  )
}
