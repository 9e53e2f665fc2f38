import { type Part, stopped } from '../../common/recording/format.ts'
import type { Replay, ReplayTurn } from './process.ts'
import type { PartWithStop } from './stops.ts'

/**
 * If a process ended within this time after a turn, nobody knows whether it still executed the effects of that turn.
 */
const LAST_MOMENT_MS = 5

/** The recorded inputs and outputs of one node of a real cluster, for each of its incarnations. */
export class Trace<Start, Held, Input> {
  next: ReplayTurn | null = null
  readonly #parts: readonly PartWithStop<Start, Held, Input>[]
  readonly #received: (input: Input) => ReplayTurn['received']
  #part = 0
  #turn = 0
  #numbers: readonly number[] = []
  #taken = 0

  /** `received` gives the key of the message in an input, if there is one. */
  constructor(
    parts: readonly PartWithStop<Start, Held, Input>[],
    received: (input: Input) => ReplayTurn['received'],
  ) {
    this.#parts = parts
    this.#received = received
    this.#begin()
  }

  #begin(): void {
    const part = this.#parts[this.#part]
    this.next = part === undefined ? null : { kind: 'start', at: part.wallTime, received: [] }
  }

  /** The process starts. Returns null if it never did so in reality. */
  start(): Part<Start, Held, Input> | null {
    const part = this.#parts[this.#part] ?? null
    this.#turn = 0
    this.#numbers = part?.turns[0]?.[2] ?? []
    this.#taken = 0
    this.#peek()
    return part
  }

  /** The next number that the core got from outside. */
  number(): number {
    this.#taken += 1
    return this.#numbers[this.#taken - 1] ?? 0
  }

  /** What the real core did in the turn that is being replayed. */
  get outputs(): readonly string[] {
    return this.#parts[this.#part]?.turns[this.#turn - 1]?.[3] ?? []
  }

  /** Whether the real process ended before it can have executed the effects of the last turn. */
  get endedMidTurn(): boolean {
    const turns = this.#parts[this.#part]?.turns ?? []
    const last = turns.at(-1)?.[0] ?? 0
    const hasEnded = this.#parts[this.#part]?.stop !== undefined
    return hasEnded && (turns[this.#turn - 1]?.[0] ?? 0) + LAST_MOMENT_MS > last
  }

  /**
   * For `Process.replay`. `play` gives these inputs to the core, at this time of its clock, and returns its outputs as
   * text.
   */
  replay(play: (inputs: readonly Input[], now: number) => readonly string[]): Replay {
    const next = () => this.next
    return {
      step: () => this.#replay(play),
      get next() {
        return next()
      },
    }
  }

  #replay(play: (inputs: readonly Input[], now: number) => readonly string[]): string | null {
    const turn = this.#parts[this.#part]?.turns[this.#turn]
    if (turn === undefined) return null
    const [now, inputs, numbers, answer] = turn
    if (this.#turn > 0) {
      this.#numbers = numbers
      this.#taken = 0
    }
    this.#turn += 1
    this.#peek()
    try {
      return difference(play(inputs, now), answer)
    } catch (error) {
      const other = difference([stopped(error)], answer)
      if (other === null) throw error
      return other
    }
  }

  /** The process has ended. */
  end(): void {
    this.#part += 1
    this.#begin()
  }

  #peek(): void {
    const part = this.#parts[this.#part]
    if (part === undefined) return
    const timeOf = (now: number) => part.wallTime + now - part.now
    const turn = part.turns[this.#turn]
    const last = timeOf(part.turns.at(-1)?.[0] ?? part.now)
    if (turn !== undefined) {
      const received = turn[1].flatMap((input) => this.#received(input))
      this.next = { kind: 'turn', at: timeOf(turn[0]), received }
    } else if (part.isCut === true) this.next = { kind: 'cut', at: last, received: [] }
    else if (part.isFull === true) this.next = { kind: 'full', at: last, received: [] }
    else if (part.stop === undefined) this.next = null
    else this.next = { kind: 'end', at: part.stop.at, received: [], stop: part.stop }
  }
}

/** Describes where the outputs of a core first diverge from the recorded ones. Null if they do not. */
function difference(found: readonly string[], real: readonly string[]): string | null {
  const index = found.findIndex((word, at) => word !== real[at])
  if (index === -1 && found.length === real.length) return null
  const at = index === -1 ? found.length : index
  return `“${found[at] ?? 'nothing'}” instead of “${real[at] ?? 'nothing'}”`
}
