import { UsageError } from '../solution/usage-error.ts'
import { shown } from './io.ts'
import type { Failure, Rule } from './judge.ts'

const EXCEPTION: Rule = {
  name: 'Exception',
  kind: 'safety',
  explanation: 'A handler must not throw, whatever arrives and in whatever order.',
}
const USAGE_ERROR: Rule = {
  name: 'Usage error',
  kind: 'usageError',
  explanation: 'The file cannot be run beyond this step.',
}

/** What it means that the code of a node has thrown this. At the first start, there is no run to show yet. */
export function failureOf(error: unknown, node: string, isFirstStart: boolean): Failure {
  if (error instanceof UsageError) return { rule: USAGE_ERROR, text: error.message, error }
  if (error instanceof RangeError && error.message.includes('call stack')) {
    return {
      rule: USAGE_ERROR,
      text: 'The stack overflows here, as in an endless recursion.',
      error,
    }
  }
  const thrown = error instanceof Error ? String(error).replace(/\.$/, '') : shown(error)
  return { rule: isFirstStart ? USAGE_ERROR : EXCEPTION, text: `${node} throws ${thrown}.`, error }
}
