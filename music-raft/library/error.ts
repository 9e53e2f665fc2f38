/**
 * Why a call failed.
 *
 * | `code` | |
 * |---|---|
 * | `NO_EFFECT` | Nothing has changed, and nothing will. The call can be repeated. |
 * | `OUTCOME_UNKNOWN` | The call has taken effect once, will do so later, or never will. |
 * | `COMMAND_THREW` | The command ran on all nodes and threw. What it changed before that stays. |
 */
export class RaftError extends Error {
  override readonly name = 'RaftError'
  readonly code: 'NO_EFFECT' | 'OUTCOME_UNKNOWN' | 'COMMAND_THREW'

  constructor(code: RaftError['code'], message: string, options?: { readonly cause?: unknown }) {
    super(message, options)
    this.code = code
  }
}
