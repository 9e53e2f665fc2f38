import type { NamedAddress } from '../../common/process/config.ts'
import type { Logger } from '../../common/process/logger.ts'
import { createClient, type RpcClient } from '../../common/rpc/client.ts'
import type { LogFormatter } from '../../common/rpc/logging.ts'
import { callIds } from '../../common/rpc/multiplex-client.ts'
import type { DecisionServiceDefinition } from '../../protos/types/coordinator/DecisionService.ts'
import type { DecisionReply, DecisionRequest, NodeName } from '../protocol/messages.ts'
import type { Reply } from '../shell/event-stream/events.ts'
import { decisionService, decodeDecisionReply, encodeDecisionRequest } from '../shell/wire.ts'

const DEADLINE_MS = 2000

export interface DecisionClientsDependencies {
  readonly node: NodeName
  /** Whom it can ask. */
  readonly others: readonly NamedAddress[]
  readonly log: Logger
  readonly formatter: LogFormatter
  /** Called when a reply arrives. */
  answered(reply: Reply): void
}

/** The connections to the nodes that a participant in doubt can ask: coordinators and other participants. */
export class DecisionClients {
  readonly #clients: ReadonlyMap<NodeName, RpcClient<DecisionServiceDefinition>>
  readonly #answered: (reply: Reply) => void
  readonly #nextCallId = callIds()

  constructor({ node, others, log, formatter, answered }: DecisionClientsDependencies) {
    this.#answered = answered
    this.#clients = new Map(
      others.map(({ name, address }) => [
        name,
        createClient(decisionService, address, {
          log,
          node,
          peer: name,
          onlyPeer: true,
          formatter,
        }),
      ]),
    )
  }

  /** Asks for a decision. Rejects when the node cannot be reached or does not answer. */
  async ask(to: NodeName, decisionRequest: DecisionRequest): Promise<DecisionReply> {
    const client = this.#clients.get(to)
    if (client === undefined) throw new Error(`no address of ${to} is configured`)
    const callId = this.#nextCallId()
    const request = { ...encodeDecisionRequest(decisionRequest), callId }
    const reply = await client.unary('DecisionRequest', request, { deadlineMs: DEADLINE_MS })
    const { transactionId } = decisionRequest
    const type = `DecisionReply ${reply.decision}`
    this.#answered({ type, from: to, transactionId, number: callId })
    return decodeDecisionReply(reply)
  }

  close(): void {
    for (const client of this.#clients.values()) client.close()
  }
}
