// The reporter of node:test in the process of a test file. It writes at once, so a file that hangs or crashes has reported too.
import { appendFileSync } from 'node:fs'
import type { TestEvent } from 'node:test/reporters'
import { inspect } from 'node:util'
import { evidencePath, wallTime } from '../support/evidence.ts'

export const REPORTS = 'tests.jsonl'

export interface Report {
  readonly kind:
    | 'began'
    | 'passed'
    | 'failed'
    | 'skipped'
    | 'suite'
    | 'failedSuite'
    | 'note'
    | 'finished'
  readonly name: string
  /** The error, the reason to skip, or the note. */
  readonly text: string
  readonly time: number
}

/** The runner adds these up for all files. */
const FIGURE = /^(tests|suites|pass|fail|cancelled|skipped|todo|duration_ms) [\d.]+$/

export default async function* report(events: AsyncIterable<TestEvent>): AsyncGenerator<string> {
  const path = evidencePath(REPORTS)
  for await (const event of events) {
    const found = reportOf(event)
    if (found === null || path === null) continue
    appendFileSync(path, `${JSON.stringify({ ...found, time: wallTime() })}\n`)
    if (found.kind === 'began') yield `▶ ${found.name}\n`
  }
}

function reportOf({ type, data }: TestEvent): Omit<Report, 'time'> | null {
  if (type === 'test:dequeue') return { kind: 'began', name: data.name, text: '' }
  if (type === 'test:plan' && data.nesting === 0) return { kind: 'finished', name: '', text: '' }
  if (type === 'test:diagnostic' && data.message.includes('--test-only'))
    return {
      kind: 'failed',
      name: 'only',
      text: 'A test or suite is marked with `only`. Remove that mark.',
    }
  if (type === 'test:diagnostic' && !FIGURE.test(data.message))
    return { kind: 'note', name: '', text: data.message }
  if (type !== 'test:pass' && type !== 'test:fail') return null
  const { name, skip, todo, details } = data
  if (type === 'test:fail') {
    const error: Error & { failureType?: string } = data.details.error
    if (error.failureType === 'subtestsFailed') return { kind: 'failedSuite', name, text: '' }
    const text = inspect(error.cause ?? error, { depth: 4 })
    return { kind: 'failed', name, text }
  }
  if (skip !== undefined) return { kind: 'skipped', name, text: String(skip) }
  if (todo !== undefined) return { kind: 'skipped', name, text: 'todo' }
  return { kind: details.type === 'suite' ? 'suite' : 'passed', name, text: '' }
}
