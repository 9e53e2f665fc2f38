import type { Outcome } from '../protocol/coordinator-io.ts'
import type {
  Decision,
  DecisionAnswer,
  Hello,
  NodeName,
  Operation,
  Origin,
  TransactionId,
} from '../protocol/messages.ts'

/** What an observer who sees all disks and all messages knows of one transaction. */
export interface Fact {
  readonly transactionId: TransactionId
  readonly filename: string
  readonly operation: Operation
  readonly participants: readonly NodeName[]
  /** Who voted yes. */
  readonly yes: Set<NodeName>
  /** Decisions that are durable or were sent to anybody, by node. More than one is a reversal. */
  readonly decisions: Map<NodeName, Set<Decision>>
  origin: Origin | null
  /** Acknowledgements that reached the coordinator. */
  readonly acknowledged: Set<NodeName>
  /** What the client was told. */
  outcome: Outcome | null
}

/** What an observer has seen so far. */
export class History {
  readonly facts = new Map<TransactionId, Fact>()
  /** Transactions in the order in which their commit records became durable at the coordinator. */
  readonly commits: TransactionId[] = []
  /** Answers that were not true when they were given. */
  readonly lies: string[] = []
  /** How often things happened. A run in which nothing goes wrong proves nothing. */
  readonly counts = new Map<string, number>()
  readonly #likes = new Map<NodeName, { sent: number; done: number }>()

  begin(fact: Pick<Fact, 'transactionId' | 'filename' | 'operation' | 'participants'>): void {
    const nothing = { yes: new Set<NodeName>(), acknowledged: new Set<NodeName>(), outcome: null }
    this.facts.set(fact.transactionId, { ...fact, ...nothing, decisions: new Map(), origin: null })
    this.count('transactions')
  }

  fact(id: TransactionId): Fact {
    const fact = this.facts.get(id)
    if (fact === undefined) throw new Error(`nobody began ${id}`)
    return fact
  }

  decided(id: TransactionId, node: NodeName, decision: Decision): void {
    const { decisions } = this.fact(id)
    const known = decisions.get(node) ?? new Set()
    decisions.set(node, known.add(decision))
  }

  /**
   * Somebody who asked for a decision was told one. An answer that comes when the asker has the decision on
   * disk already does not count: the coordinator may have forgotten the commit by then, and answers
   * "abort" for what it does not know.
   */
  answered(id: TransactionId, node: NodeName, asker: NodeName, answer: DecisionAnswer): void {
    const settles = answer === 'commit' || answer === 'abort'
    if (settles && !this.fact(id).decisions.has(asker)) this.decided(id, node, answer)
  }

  /** Likes of the picture that nothing else changes. */
  likes(node: NodeName): { sent: number; done: number } {
    const likes = this.#likes.get(node) ?? { sent: 0, done: 0 }
    this.#likes.set(node, likes)
    return likes
  }

  /** The coordinator says that all transactions before this message are finished, except those it names. */
  calledFinished({ log, next, unfinished }: Hello): void {
    for (const { transactionId, origin, decisions, participants } of this.facts.values()) {
      if (origin === null || origin.log !== log.log || unfinished.includes(transactionId)) continue
      if (origin.incarnation === log.incarnation && origin.number >= next) continue
      if (![...decisions.values()].some((made) => made.has('commit'))) continue
      const waiting = participants.find((node) => !decisions.has(node))
      if (waiting !== undefined) {
        this.lies.push(`${transactionId} was called finished, but ${waiting} has not committed it`)
      }
    }
  }

  /** The coordinator has settled what it will tell its client. */
  settled(outcome: Outcome): void {
    const { participants, acknowledged } = this.fact(outcome.transactionId)
    participants.forEach((node, index) => {
      const detail = acknowledged.has(node) ? 'ACK' : 'FAILED'
      if (outcome.details[index] !== detail) {
        this.lies.push(`${outcome.transactionId}: ${outcome.details[index]} of ${node}: ${detail}`)
      }
    })
  }

  /** The client receives it. */
  replied(outcome: Outcome): void {
    const fact = this.fact(outcome.transactionId)
    fact.outcome = outcome
    this.count(outcome.decision)
    fact.participants.forEach((node, index) => {
      // An abort may be acknowledged before it is durable, because without a record it is an abort too.
      const decided = fact.decisions.get(node)?.has('commit') === true
      if (outcome.details[index] === 'ACK' && outcome.decision === 'commit' && !decided) {
        this.lies.push(`${fact.transactionId}: ACK of ${node}, which has not committed`)
      }
    })
  }

  count(what: string): void {
    this.counts.set(what, (this.counts.get(what) ?? 0) + 1)
  }
}
