/** Input, output and environment of the program. `cli.ts` uses the real ones. */
export interface Terminal {
  /** Writes to standard output. Rejects with OutputFailed, but not if its reader has ended. */
  out(text: string): Promise<void>
  /** Writes to standard error. */
  err(text: string): void
  /** Whether standard output is a terminal. */
  readonly outIsTerminal: boolean
  readonly errIsTerminal: boolean
  /** Lines that fit the screen. */
  rows(): number
  /** Aborted by the first SIGINT or SIGTERM, or when the reader of standard output has ended. */
  readonly signal: AbortSignal
}

/** Settings from the environment. */
export interface Environment {
  readonly QUEUE_ENDPOINTS?: string | undefined
  readonly ADMIN_TOKEN?: string | undefined
  /** The folder where the user stands, if npm runs this program. */
  readonly INIT_CWD?: string | undefined
  readonly [ofNpm: `npm_${string}`]: string | undefined
  /** The only variable for a proxy that counts here: the others are about web pages. */
  readonly grpc_proxy?: string | undefined
}

/** For the examples in the help, if `votelab start` runs the nodes. Otherwise they have the addresses of Compose. */
export interface LocalAddresses {
  readonly firstNode: string
  /** Where the other nodes reach a sixth one. */
  readonly sixthPeer: string
}

/** Exit codes. They never change, because scripts rely on them. */
export const EXIT = { done: 0, refused: 1, usage: 2, unknown: 3 } as const

/** Wrong use that is found after the command line was parsed. */
export class UsageError extends Error {}
