import type { LogIndex } from '../../raft/messages.ts'

/** When the entries of a log arrived somewhere, and which of them are past their deadline since then. */
export class Arrivals {
  readonly #deadlineTicks: number
  /** At `tick`, the entries up to `index` had arrived. One for each tick at most, and only within the deadline. */
  #recent: { readonly tick: number; index: LogIndex }[] = []
  #dueIndex: LogIndex = 0

  constructor(deadlineTicks: number) {
    this.#deadlineTicks = deadlineTicks
  }

  /** The entries up to here are past their deadline. */
  get dueIndex(): LogIndex {
    return this.#dueIndex
  }

  /** At `tick`, the entries up to `index` have arrived. */
  note(index: LogIndex, tick: number): void {
    const recent = this.#recent
    const newest = recent.at(-1)
    if (newest?.tick === tick) newest.index = index
    else if (index !== (newest?.index ?? this.#dueIndex)) recent.push({ tick, index })
    while (tick - (recent[0]?.tick ?? tick) >= this.#deadlineTicks) {
      this.#dueIndex = recent.shift()?.index ?? 0
    }
    this.#dueIndex = Math.min(this.#dueIndex, index) // the log may have been truncated
  }

  /** When an entry arrived that is not yet past its deadline. */
  tickOf(entry: LogIndex): number | undefined {
    return this.#recent.find(({ index }) => index >= entry)?.tick
  }

  /** Every deadline begins again with the next `note`. */
  clear(): void {
    this.#recent = []
    this.#dueIndex = 0
  }
}
