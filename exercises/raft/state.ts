import { shown } from '../simulation/io.ts'
import { UsageError } from '../solution/usage-error.ts'

const ROLES = ['follower', 'candidate', 'leader'] as const
const MAX_SHOWN_ENTRIES = 20

/** What `state()` of the learner's file returns. */
export interface State {
  readonly role: (typeof ROLES)[number]
  readonly term: number
  readonly log: readonly { readonly term: number; readonly command: unknown }[]
}

/** A wrong role is a slip. A wrong term or log can come from a mistake in the protocol, so its run is shown. */
export function checkedState(value: unknown, hasLog: boolean): State {
  if (typeof value !== 'object' || value === null) {
    const fields = hasLog ? 'role, term, log' : 'role, term'
    throw new UsageError(`state() must return { ${fields} }, not ${shown(value)}.`)
  }
  const { role, term, log } = value as State
  if (!ROLES.includes(role)) {
    throw new UsageError(
      `The role of state() must be 'follower', 'candidate' or 'leader', not ${shown(role)}.`,
    )
  }
  if (!Number.isInteger(term)) {
    throw new Error(`The term of state() must be a whole number, not ${shown(term)}`)
  }
  if (!hasLog) return { role, term, log: [] }
  if (!Array.isArray(log)) throw new Error(`The log of state() must be an array, not ${shown(log)}`)
  const wrong = log.findIndex((entry) => !(entry?.term > 0) || entry.command === undefined)
  if (wrong !== -1) {
    throw new Error(
      `log[${wrong}] of state() must be { term, command } with a term from 1 on, not ${shown(log[wrong])}`,
    )
  }
  return { role, term, log }
}

export function describeState({ role, term, log }: State, hasLog = true): string {
  if (!hasLog) return `${role} in term ${term}`
  // The log is the learner's own array, which a handler may have damaged since it was checked.
  const entries = log.slice(-MAX_SHOWN_ENTRIES).map((it) => `${nameOf(it?.command)}/${it?.term}`)
  if (log.length > entries.length) entries.unshift(`(${log.length - entries.length} earlier)`)
  return `${role} in term ${term}, log [${entries.join(' ')}]`
}

export function nameOf(command: unknown): string {
  return typeof command === 'string' || command === null ? String(command) : shown(command)
}
