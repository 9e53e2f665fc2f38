import { formatWithOptions } from 'node:util'
import type { Message, Request } from './step.ts'

const MAX_PRINTS = 20
const ONE_LINE = { breakLength: Number.POSITIVE_INFINITY, compact: true, depth: 4 }

export type Cause =
  | { readonly kind: 'start' }
  | { readonly kind: 'restart'; readonly disk: string; readonly missedCall: string | null }
  | { readonly kind: 'message'; readonly message: Message; readonly isCopy: boolean }
  | { readonly kind: 'request'; readonly request: Request }
  | { readonly kind: 'timer' }
  /** No code runs. The text says what the network does from here on. */
  | { readonly kind: 'notice'; readonly text: string }

/** What one node did in one step. Only a run that will be drawn records these. */
export class TraceEntry {
  readonly node: string
  readonly cause: Cause
  /** Its calls of `io`, except for messages and timers. */
  readonly calls: string[] = []
  readonly sent: Message[] = []
  readonly timersSet: string[] = []
  readonly prints: string[] = []
  /** The last timer that fired. */
  timer = ''
  /** The state afterwards, in words. Null: it has not changed. */
  newState: string | null = null

  constructor(node: string, cause: Cause) {
    this.node = node
    this.cause = cause
  }

  /** Keeps the newest lines, because those led to what the node did. */
  print(values: readonly unknown[]): void {
    this.prints.push(formatWithOptions(ONE_LINE, ...values))
    if (this.prints.length > MAX_PRINTS) this.prints.splice(0, 2, '…')
  }

  /** A start or a timer after which nothing has happened. */
  get isIdle(): boolean {
    if (this.cause.kind !== 'start' && this.cause.kind !== 'timer') return false
    return this.calls.length + this.sent.length + this.prints.length === 0 && this.newState === null
  }
}
