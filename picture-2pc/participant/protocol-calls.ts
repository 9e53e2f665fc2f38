import type { Ack } from '../../protos/types/Ack.ts'
import type { DecisionArgs__Output } from '../../protos/types/DecisionArgs.ts'
import type { HelloArgs__Output } from '../../protos/types/HelloArgs.ts'
import type { HelloReply } from '../../protos/types/HelloReply.ts'
import type { VoteArgs__Output } from '../../protos/types/VoteArgs.ts'
import type { VoteReply } from '../../protos/types/VoteReply.ts'
import type { DecisionMessage, NodeName } from '../protocol/messages.ts'
import { decodeDecision, decodeHello, decodeVoteRequest, encodeHelloReply } from '../shell/wire.ts'
import { type Driver, expectReply } from './driver.ts'
import type { Staging } from './pictures/staging.ts'

export interface ProtocolDependencies {
  readonly node: NodeName
  /** All participants, because a coordinator of the original system does not name them. */
  readonly participants: readonly NodeName[]
  readonly driver: Driver
  readonly staging: Staging
}

/** The requests of two-phase commit, from an Exchange or as calls of their own. They reject with CodedError. */
export class ProtocolCalls {
  readonly #deps: ProtocolDependencies

  constructor(deps: ProtocolDependencies) {
    this.#deps = deps
  }

  async vote(args: VoteArgs__Output): Promise<VoteReply> {
    const { node, participants, driver, staging } = this.#deps
    // If a coordinator gathers no likes, each participant keeps its own.
    if (args.staged) args.staged.likes ??= 0
    const message = decodeVoteRequest(args, participants)
    const staged = staging.find(message.transactionId)
    const noRoom = staging.hadNoRoom(message.transactionId)
    const reply = await driver.call((callId) => ({
      kind: 'voteRequest',
      callId,
      message,
      staged,
      stagingFailure: noRoom ? 'DISK_FULL' : 'NOT_STAGED',
      wallTime: Date.now(),
    }))
    const { vote } = expectReply(reply, 'vote')
    if (!vote.granted) {
      const reason = vote.reason === 'DISK_FULL' ? driver.noSpace() : vote.reason
      return { voteGranted: false, nodeId: node, reason }
    }
    const { likes, position, replaces = false } = vote
    return { voteGranted: true, nodeId: node, likes, position, replaces }
  }

  async decide(kind: DecisionMessage['kind'], args: DecisionArgs__Output): Promise<Ack> {
    const message = decodeDecision(kind, args)
    const reply = await this.#deps.driver.call((callId) => ({ kind: 'decision', callId, message }))
    return { success: true, nodeId: this.#deps.node, position: expectReply(reply, 'ack').position }
  }

  async handshake(args: HelloArgs__Output): Promise<HelloReply> {
    const message = decodeHello(args)
    const reply = await this.#deps.driver.call((callId) => ({ kind: 'hello', callId, message }))
    return encodeHelloReply(expectReply(reply, 'helloReply').helloReply)
  }
}
