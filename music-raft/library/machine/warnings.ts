type Level = 'warn' | 'error'

/** `isLoss`: data are lost or in danger, so also a user without `log` is told. */
type Warn = (message: string, level: Level, isLoss: boolean) => void

/** Tells the user of mistakes that fail no call. Each is told once, because it usually recurs with every call. */
export class Warnings {
  readonly #warn: Warn
  readonly #told = new Set<string>()

  constructor(warn: Warn = () => undefined) {
    this.#warn = warn
  }

  has(subject: string): boolean {
    return this.#told.has(subject)
  }

  once(subject: string, problem: string, level: Level = 'warn', isLoss = level === 'error'): void {
    if (this.#told.has(subject)) return
    this.#told.add(subject)
    this.#warn(`${subject} ${problem}`, level, isLoss)
  }
}
