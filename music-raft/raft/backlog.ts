import type { LogIndex } from './messages.ts'

/** With more, the newest mark is replaced. So the later entries of a long backlog seem younger than they are. */
const MAX_MARKS = 256

/** How long entries have waited for one step of their way, such as the commit. It is updated once in each tick. */
export class Backlog {
  /** At `tick`, the entries up to `index` were known. The oldest mark comes first. */
  #marks: { readonly index: LogIndex; readonly tick: number }[] = []

  /** The entries up to `known` need this step, and those up to `done` have taken it. */
  update(known: LogIndex, done: LogIndex, tick: number): void {
    if (known <= done && this.#marks.length === 0) return
    const marks = this.#marks.filter(({ index }) => index > done && index <= known)
    if (known > (marks.at(-1)?.index ?? done)) {
      marks[Math.min(marks.length, MAX_MARKS - 1)] = { index: known, tick }
    }
    this.#marks = marks
  }

  /** How many ticks the oldest entry after `done` has waited. 0: none waits. */
  age(done: LogIndex, tick: number): number {
    return tick - (this.#marks.find(({ index }) => index > done)?.tick ?? tick)
  }
}
