/** A slip that keeps the file from running, as opposed to a mistake in the protocol. Its message is one sentence. */
export class UsageError extends Error {
  /** The line of the learner's file. Null: the stack has it, or no line is to blame. */
  readonly line: number | null

  constructor(message: string, line: number | null = null) {
    super(message)
    this.line = line
  }
}

/** The lines of the learner's file that led to this error, the innermost first. */
export function linesOf(error: unknown, path: string): readonly number[] {
  if (error instanceof UsageError && error.line !== null) return [error.line]
  if (!(error instanceof Error)) return []
  const places = (error.stack ?? '').split(`${path}:`).slice(1)
  return [...new Set(places.map((place) => Number.parseInt(place, 10)))]
}
