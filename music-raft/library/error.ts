/**
 * Why a call failed.
 *
 * | `code` | |
 * |---|---|
 * | `NO_EFFECT` | Nothing has changed, and nothing will. The call can be repeated, unless the error is `final`. |
 * | `OUTCOME_UNKNOWN` | The call has taken effect once, will do so later, or never will. |
 * | `COMMAND_THREW` | The command ran on all nodes and threw. What it changed before that stays. |
 */
export class RaftError extends Error {
  override readonly name = 'RaftError'
  readonly code: 'NO_EFFECT' | 'OUTCOME_UNKNOWN' | 'COMMAND_THREW'
  /** To repeat the call is of no use: the node is closed or has stopped, or the call itself is wrong. */
  readonly final: boolean

  constructor(
    code: RaftError['code'],
    message: string,
    options?: { readonly cause?: unknown; readonly final?: boolean },
  ) {
    super(message, options)
    this.code = code
    this.final = options?.final ?? false
  }
}

/** The error of a call that has no effect, and would fail again. */
export function finalError(message: string, options?: { readonly cause?: unknown }): RaftError {
  return new RaftError('NO_EFFECT', message, { ...options, final: true })
}
