export type Effect<Record> =
  | { readonly kind: 'force' | 'write'; readonly record: Record }
  | { readonly kind: string; readonly record?: never }

/** Where a process keeps its records: on one disk, or on the disks of several nodes. */
export interface EffectLog<Record> {
  /** Calls `done` when this record and all before it would survive a crash. */
  force(record: Record, done: () => void): void
  /** Does not wait for the disk, so a crash may lose the record. */
  write(record: Record): void
}

/** How long it takes until a forced record is durable. */
const FORCE_MS = 40
/** How long it takes until an unforced record is durable. */
const WRITE_MS = 1_000

/** A log on the disk of one node. */
export class DiskLog<Record> implements EffectLog<Record> {
  records: readonly Record[] = []
  #durable = 0
  /** Null while the process is not running. */
  #after: ((delay: number, run: () => void) => void) | null = null
  readonly #onDurable: (record: Record) => void

  constructor(onDurable: (record: Record) => void) {
    this.#onDurable = onDurable
  }

  /** How many of the records would survive a crash. */
  get durable(): number {
    return this.#durable
  }

  open(host: { after(delay: number, run: () => void): void }): void {
    this.#after = (delay, run) => host.after(delay, run)
  }

  force(record: Record, done: () => void): void {
    this.#append(record, FORCE_MS, done)
  }

  write(record: Record): void {
    this.#append(record, WRITE_MS, () => undefined)
  }

  #append(record: Record, delay: number, done: () => void): void {
    this.records = [...this.records, record]
    const { length } = this.records
    this.#after?.(delay, () => {
      const fresh = this.records.slice(this.#durable, length)
      this.#durable = Math.max(this.#durable, length)
      for (const each of fresh) this.#onDurable(each)
      done()
    })
  }

  /** Loads the records that are on the disk before the process starts. */
  hold(records: readonly Record[]): void {
    this.records = records
    this.#durable = records.length
    for (const each of records) this.#onDurable(each)
  }

  /** Makes a replayed record durable at once. */
  keep(record: Record): void {
    this.records = [...this.records, record]
    this.#durable = this.records.length
    this.#onDurable(record)
  }

  crash(): void {
    this.#after = null
    this.records = this.records.slice(0, this.#durable)
  }

  wipe(): void {
    this.records = []
    this.#durable = 0
  }
}

interface Core<Input, Output> {
  step(input: Input, now: number): readonly Output[]
}

interface Dependencies<Input, Output extends Effect<Record>, Record> {
  readonly core: Core<Input, Output>
  readonly log: EffectLog<Record>
  now(): number
  perform(output: Output): void
  /** Called when a record was written, or when a forced one is durable. */
  logged(record: Record, isForced: boolean): void
}

/** Executes the effects of a core in order. Until a forced record is durable, every effect after it waits. */
export class EffectLoop<Input, Output extends Effect<Record>, Record> {
  readonly #deps: Dependencies<Input, Output, Record>
  readonly #inbox: Input[] = []
  readonly #pending: Output[] = []
  #isForcing = false

  constructor(deps: Dependencies<Input, Output, Record>) {
    this.#deps = deps
  }

  submit(input: Input): void {
    this.#inbox.push(input)
    this.#drain()
  }

  /**
   * Replays recorded inputs. `keep` makes a record durable. If it is null, the process ended before that, and the
   * effects stay pending.
   */
  replay(input: Input, now: number, keep: ((record: Record) => void) | null): readonly Output[] {
    const outputs = this.#deps.core.step(input, now)
    this.#pending.push(...outputs)
    if (keep === null) return outputs
    for (const output of this.#pending.splice(0)) {
      if (output.record === undefined) {
        this.#deps.perform(output)
      } else {
        keep(output.record)
        this.#deps.logged(output.record, output.kind === 'force')
      }
    }
    return outputs
  }

  /** Ends the replay: executes the pending effects, and all later ones. */
  goLive(): void {
    this.#drain()
  }

  #drain(): void {
    const { core, log, now, perform, logged } = this.#deps
    while (!this.#isForcing) {
      const output = this.#pending.shift()
      if (output === undefined) {
        const input = this.#inbox.shift()
        if (input === undefined) return
        this.#pending.push(...core.step(input, now()))
      } else if (output.record === undefined) {
        perform(output)
      } else if (output.kind === 'write') {
        log.write(output.record)
        logged(output.record, false)
      } else {
        this.#isForcing = true
        const { record } = output
        log.force(record, () => {
          logged(record, true)
          this.#isForcing = false
          this.#drain()
        })
      }
    }
  }
}
