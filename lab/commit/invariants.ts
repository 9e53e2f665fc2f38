import { agreement } from '../../picture-2pc/invariants/agreement.ts'
import { History } from '../../picture-2pc/invariants/history.ts'
import { noReversal } from '../../picture-2pc/invariants/no-reversal.ts'
import { unanimity } from '../../picture-2pc/invariants/unanimity.ts'
import type { Decision, TransactionId } from '../../picture-2pc/protocol/messages.ts'
import type { Name, ReportViolation } from '../world/process.ts'

const CHECKERS = { allOrNone: agreement, final: noReversal, oneNo: unanimity } as const

/**
 * Sees the disks and votes of all nodes. It uses the checkers of the simulation tests to find invariant violations. It
 * skips a transaction whose beginning it did not see: a transaction can be older than the recording of its cluster.
 */
export class CommitInvariants {
  /** Each transaction has its own, so that a decision does not make the checkers read thousands of others. */
  readonly #histories = new Map<TransactionId, History>()
  readonly #participants: readonly Name[]
  readonly #fail: ReportViolation
  readonly #violations = new Set<string>()

  constructor(participants: readonly Name[], fail: ReportViolation) {
    this.#participants = participants
    this.#fail = fail
  }

  begins(transactionId: TransactionId, filename: string): void {
    const participants = this.#participants
    const history = new History()
    this.#histories.set(transactionId, history)
    history.begin({ transactionId, filename, operation: { kind: 'delete' }, participants })
  }

  votedYes(transactionId: TransactionId, node: Name): void {
    this.#histories.get(transactionId)?.fact(transactionId).yes.add(node)
  }

  /** Call this when the decision is durable on the node, or when the node has sent it to others. */
  decided(transactionId: TransactionId, node: Name, decision: Decision): void {
    const history = this.#histories.get(transactionId)
    if (history === undefined) return
    history.decided(transactionId, node, decision)
    for (const [invariant, check] of Object.entries(CHECKERS)) {
      const wrong = check({ history })
      if (wrong === null || this.#violations.has(invariant)) continue
      this.#violations.add(invariant)
      this.#fail(invariant, wrong)
    }
  }
}
