import type { Fail } from '../../../invariants/checker.ts'
import { check } from '../../linearizability/check.ts'
import type { Model, Operation } from '../../linearizability/history.ts'

/** A history that needs more steps of the model is left undecided, and counted. */
const BUDGET = 100_000

/**
 * All clients saw what a single copy on one machine would have shown them. Returns false if that took too many steps to
 * decide.
 */
export function checkLinearizability<I, O>(
  model: Model<unknown, I, O>,
  history: readonly Operation<I, O>[],
  fail: Fail,
): boolean {
  const verdict = check(model, history, BUDGET)
  if (verdict.kind === 'violation') {
    const { blocked, operations, states } = verdict
    const lines = [...operations, 'In these states its answer is wrong:', ...states].map((each) =>
      JSON.stringify(each),
    )
    const what = `no order explains the answer to ${JSON.stringify(blocked)}`
    fail(`Linearizability: ${what}. Under way with it:\n${lines.join('\n')}`)
  }
  return verdict.kind !== 'undecided'
}
