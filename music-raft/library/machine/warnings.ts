import type { JsonCheck } from './json-check.ts'

type Level = 'warn' | 'error'

/** Tells the user of mistakes that fail no call. Each is told once, because it usually recurs with every call. */
export class Warnings {
  readonly #warn: (message: string, level: Level) => void
  readonly #told = new Set<string>()

  constructor(warn: (message: string, level: Level) => void = () => undefined) {
    this.#warn = warn
  }

  has(subject: string): boolean {
    return this.#told.has(subject)
  }

  once(subject: string, problem: string, level: Level = 'warn'): void {
    if (this.#told.has(subject)) return
    this.#told.add(subject)
    this.#warn(`${subject} ${problem}.`, level)
  }

  losses(subject: string, { dropped, nulled }: Pick<JsonCheck, 'dropped' | 'nulled'>): void {
    if (dropped !== null) this.once(subject, `loses data: ${dropped}, which JSON turns into {}`)
    else if (nulled !== null)
      this.once(subject, `loses data: ${nulled}, which JSON turns into null`)
  }
}
