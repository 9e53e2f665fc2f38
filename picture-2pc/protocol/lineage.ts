/** Identifies a process from its start to its end. Random, and never reused. */
export type Incarnation = string

/** A position in a log: after its first `position` records. `incarnation` wrote the last of them. */
export interface LocalLogPosition {
  readonly incarnation: Incarnation
  readonly position: number
}

/** A log position, with the id of its log. That id is the first incarnation that wrote to the log. */
export interface LogPosition extends LocalLogPosition {
  readonly log: Incarnation
}

export interface LineageSnapshot {
  readonly log: Incarnation
  readonly position: number
  /** Each incarnation, and the position at which it began. */
  readonly incarnations: readonly (readonly [Incarnation, number])[]
}

/**
 * This many incarnations are remembered, the latest ones. A position that an earlier incarnation wrote counts as
 * missing.
 */
const MAX_INCARNATIONS = 10_000

/**
 * Which incarnations have written to a log, and where each of them ended. This shows whether a disk is a stale copy:
 *
 * 1. Incarnation A writes 50 records. Then somebody copies the disk.
 * 2. A goes on to record 65, and tells other nodes so.
 * 3. Somebody starts a process on the copy. Its incarnation B writes after record 50.
 * 4. The other nodes know that A wrote record 65. In the log of B, A ends at 50: it is a stale copy.
 *
 * This needs no clock. A plain counter would not be enough, because both copies could count to the same number.
 */
export class Lineage {
  #log: Incarnation = ''
  #position = 0
  /** Each incarnation, and how many records the log had when it began. */
  #incarnations: (readonly [incarnation: Incarnation, from: number])[] = []

  constructor(snapshot: LineageSnapshot | null) {
    if (snapshot === null) return
    this.#log = snapshot.log
    this.#position = snapshot.position
    this.#incarnations = [...snapshot.incarnations]
  }

  snapshot(): LineageSnapshot {
    return { log: this.#log, position: this.#position, incarnations: this.#incarnations }
  }

  /** The first incarnation that wrote to this log; '' before the first. */
  get log(): Incarnation {
    return this.#log
  }

  /** The incarnation that writes now; '' before the first. */
  get incarnation(): Incarnation {
    return this.#incarnations.at(-1)?.[0] ?? ''
  }

  /** The position of the end of the log. */
  get end(): LogPosition {
    return { log: this.#log, incarnation: this.incarnation, position: this.#position }
  }

  /** From here on, another incarnation writes. */
  begin(incarnation: Incarnation): void {
    if (this.#log === '') this.#log = incarnation
    this.#incarnations = [
      ...this.#incarnations.slice(1 - MAX_INCARNATIONS),
      [incarnation, this.#position],
    ]
  }

  /** Counts one more record. */
  count(): void {
    this.#position += 1
  }

  /** Where the records of an incarnation end. Null: it has not written to this log. */
  endOf(incarnation: Incarnation): LogPosition | null {
    const index = this.#incarnations.findLastIndex(([each]) => each === incarnation)
    if (index === -1) return null
    const position = this.#incarnations[index + 1]?.[1] ?? this.#position
    return { log: this.#log, incarnation, position }
  }

  /** Whether this log has the record before this position. In a stale copy it may be missing. */
  covers({ incarnation, position }: LocalLogPosition): boolean {
    return position <= (this.endOf(incarnation)?.position ?? -1)
  }
}
