// Loads the compiled cores so that their states can be copied and compared. This is the only file of the explorer that
// knows their private fields.
import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { mutations } from '../../../lab/bugs/all.ts'
import { type Edit, patched } from '../../../lab/bugs/mutation.ts'
import { removeFolder, temporaryFolder } from '../../../test/support/leftovers.ts'
import { Coordinator } from '../../protocol/coordinator.ts'
import { Participant } from '../../protocol/participant.ts'

export const PROTOCOL = 'picture-2pc/protocol/'

const SHIPPED = { Coordinator, Participant }
export type Cores = typeof SHIPPED

/** The known bug that `npm run repro` has put in. It sees that only in modules that are imported, as they are above. */
const REPRODUCED = mutations.find(({ id }) => id === process.env['MUTATION'])?.edits ?? []

/** The one change to the code, apart from these edits: each `#field` becomes `$field`. */
export async function loadCores(edits: readonly Edit[] = REPRODUCED): Promise<Cores> {
  const [built, copy] = [join(import.meta.dirname, '../../protocol'), temporaryFolder('cores-')]
  try {
    writeFileSync(join(copy, 'package.json'), '{"type":"module"}')
    for (const file of readdirSync(built).filter((name) => /^[^.]+\.js$/.test(name))) {
      const own = edits.filter(({ module }) => module === PROTOCOL + file.replace(/js$/, 'ts'))
      const code = own.reduce(patched, readFileSync(join(built, file), 'utf8'))
      writeFileSync(join(copy, file), code.replace(/#(?=[a-zA-Z])/g, '$$'))
    }
    const load = (file: string) => import(pathToFileURL(join(copy, file)).href)
    return { ...(await load('coordinator.js')), ...(await load('participant.js')) }
  } finally {
    removeFolder(copy)
  }
}

/** A deep copy that keeps classes, and objects that are referred to twice. Frozen objects are shared. */
export function clone<T>(value: T, seen = new Map<unknown, unknown>()): T {
  if (typeof value !== 'object' || value === null || Object.isFrozen(value)) return value
  let copy = seen.get(value)
  if (copy !== undefined) return copy as T
  if (Array.isArray(value)) copy = value.map((each) => clone(each, seen))
  else if (value instanceof Set) copy = new Set(value)
  else if (value instanceof Map)
    copy = new Map([...value].map(([key, it]) => [key, clone(it, seen)]))
  else {
    const fields = Object.create(Object.getPrototypeOf(value))
    for (const [key, each] of Object.entries(value)) fields[key] = clone(each, seen)
    copy = fields
  }
  seen.set(value, copy)
  return copy as T
}

// The time is always 0, and every delay is 1. A timer fires when it is set to 0 before a tick. So timers fire in any
// order, and no state differs from another only in its times.
export const DELAYS = { ackTimeout: 2 / 3, first: 1, most: 1 }

interface Timer {
  nextAt: number
}

interface Attempt extends Timer {
  failures: number
}

interface Transaction {
  readonly state: 'preparing' | 'committing' | 'aborting'
  deadline?: number
  readonly waiting?: { until: number } | null
  readonly delivery?: { readonly $open: Map<string, Attempt> }
}

interface Handshake extends Timer {
  readonly incarnation: string | null
  readonly reply: unknown
}

interface InDoubt extends Timer {
  retryAtOnce: boolean
  readonly waitingFor: Set<string>
}

export type OpenCoordinator = Coordinator & {
  $outputs: unknown[]
  readonly $transactions: Map<string, Transaction>
  readonly $fencing: { readonly $participants: Map<string, Handshake> }
}

export type OpenParticipant = Participant & {
  $outputs: unknown[]
  readonly $decisionRequests: { readonly $inDoubt: Map<string, InDoubt> }
}

/** Lets a timer run out, if it is set. */
export function expire(timer: Timer | undefined): void {
  if (timer !== undefined && Number.isFinite(timer.nextAt)) timer.nextAt = 0
}
