import { type Clock, nextTurn, sleep } from '../../common/clock.ts'
import type { StallDetector } from '../../common/disk/stall-detector.ts'
import { DirectoryNotLocked } from '../../common/disk/storage-errors.ts'
import type { WriteAheadLog } from './storage/write-ahead-log.ts'

/** The state machine of a protocol. It takes one input after the other, and returns the effects of each, in order. */
export interface Core<I, O> {
  step(input: I, now: number): readonly O[]
}

/** The passing of time, as an input. */
export interface Ticks<I> {
  readonly input: I
  readonly everyMs: number
  /** Whether the core has a timer pending. Otherwise it gets no ticks, so that an idle process can sleep. */
  needed(): boolean
}

/** What a protocol adds to the loop. */
export interface Effects<I, O, R, S> {
  readonly core: Core<I, O>
  readonly wal: Pick<WriteAheadLog<R, S>, 'append' | 'checkpoint' | 'checkpointDue' | 'close'>
  readonly clock: Clock
  /** It hears of each write to the log. */
  readonly disk?: Pick<StallDetector, 'watch'>
  /** If missing, the core gets its ticks from elsewhere. */
  readonly ticks?: Ticks<I>
  /**
   * The record to write for an output. Null: the output is not a record. `forced`: the record must be durable before
   * the loop executes the outputs after it.
   */
  recordOf(output: O): { readonly record: R; readonly forced: boolean } | null
  /** Executes an output that is not a record. Must not throw. */
  execute(output: O): void
  /** Called when these records are durable. */
  saved?(records: readonly R[], tookMs: number): void
  /** Called when `isBlocked` has become true. */
  blocked?(): void
  /** The state after all records so far. */
  snapshot(): S
  /** Called when the log cannot be written. The process must stop. */
  fatal(error: unknown): void
}

/** A record that nobody waits for is written after this time at the latest. */
const SAVE_AFTER_MS = 1000
const BLOCKED_RETRY_MS = 500

/**
 * The main loop of a process. In each turn it gives the inputs to the core, makes the records durable, and only then
 * sends messages and answers. So no crash makes a node forget a yes or a commit that it has sent. Records that
 * promise nothing, such as an abort, may be written later. Inputs that arrive during a write wait for the next turn.
 * They share one write, which saves time (group commit).
 */
export class EffectLoop<I, O, R, S> {
  readonly #effects: Effects<I, O, R, S>
  #inbox: (I | (() => void))[] = []
  /** Records that are not durable yet. */
  #unsaved: R[] = []
  #cancelSave: (() => void) | null = null
  #cancelTick: (() => void) | null = null
  /** Answers to reads. They are given when the records of the same turn are durable. */
  #afterSave: (() => void)[] = []
  /** Whether this turn must write its records before it goes on. */
  #flush = false
  #scheduled = false
  #running: Promise<void> | null = null
  #checkpointing: Promise<void> = Promise.resolve()
  #stopped = false
  #isStopping = false
  #isBlocked = false

  constructor(effects: Effects<I, O, R, S>) {
    this.#effects = effects
  }

  /** Milliseconds of a monotonic clock. */
  get now(): number {
    return this.#effects.clock.now()
  }

  /** Whether all inputs so far are done, and their records durable. */
  get idle(): boolean {
    return this.#inbox.length === 0 && this.#running === null && this.#unsaved.length === 0
  }

  /**
   * The log needs a new file while the data directory is displaced. Until that is back, the loop handles no input and
   * executes no output. The process stays, because its memory may be the last copy of its state.
   */
  get isBlocked(): boolean {
    return this.#isBlocked
  }

  submit(input: I): void {
    if (this.#stopped) return
    this.#inbox.push(input)
    this.#schedule()
  }

  /**
   * Reads the state of the core. The answer comes when all forced records that led to this state are durable, so that
   * nobody sees a change which a crash could undo. A blocked loop answers at once, so that a repair can save its state.
   */
  read<T>(view: () => T): Promise<T> {
    return this.#isBlocked ? Promise.resolve().then(view) : this.inTurn(view)
  }

  /** Like `read`, but always after the inputs so far and their outputs. */
  inTurn<T>(view: () => T): Promise<T> {
    return new Promise((resolve, reject) => {
      if (this.#stopped) return reject(new Error('the loop is stopped'))
      this.#inbox.push(() => {
        const value = view()
        this.#afterSave.push(() => resolve(value))
      })
      this.#schedule()
    })
  }

  #schedule(): void {
    if (this.#scheduled || this.#running !== null) return
    this.#scheduled = true
    // Not a microtask, so that everything which arrives in this turn of the event loop shares one write.
    this.#effects.clock.soon(() => {
      this.#running = this.#run().finally(() => {
        this.#running = null
        if (this.#inbox.length > 0) this.#schedule()
      })
      // Only now: the first turn has begun already, and an input from one of its outputs must not start a second run.
      this.#scheduled = false
    })
  }

  async #run(): Promise<void> {
    try {
      while (this.#inbox.length > 0 && !this.#stopped) await this.#turn()
    } catch (error) {
      this.#stopped = true
      this.#inbox = [] // otherwise the loop would be scheduled again
      if (!(error instanceof DirectoryNotLocked)) this.#effects.fatal(error)
    }
  }

  async #turn(): Promise<void> {
    const { wal, execute } = this.#effects
    const outputs: O[] = []
    for (const input of this.#inbox.splice(0)) {
      if (typeof input === 'function') (input as () => void)()
      else this.#step(input, outputs)
    }
    const afterSave = this.#afterSave.splice(0)
    if (this.#flush) await this.#save()
    else if (this.#unsaved.length > 0) this.#saveLater()
    for (const output of outputs) execute(output)
    for (const respond of afterSave) respond()
    if (wal.checkpointDue) await this.#checkpoint()
    this.#tickLater()
  }

  #step(input: I, outputs: O[]): void {
    for (const output of this.#effects.core.step(input, this.now)) {
      const pending = this.#effects.recordOf(output)
      if (pending === null) {
        outputs.push(output)
      } else {
        this.#unsaved.push(pending.record)
        this.#flush ||= pending.forced
      }
    }
  }

  async #save(): Promise<void> {
    this.#flush = false
    const records = this.#unsaved
    this.#unsaved = []
    if (records.length === 0) return
    const began = this.now
    try {
      await this.#append(records)
    } catch (error) {
      await this.#retryWhileBlocked(error)
    }
    this.#effects.saved?.(records, this.now - began)
  }

  #append(records: readonly R[]): Promise<void> {
    const written = this.#effects.wal.append(records)
    return this.#effects.disk?.watch('log', written) ?? written
  }

  /** Rejects with DirectoryNotLocked only if the process stops. */
  async #retryWhileBlocked(first: unknown): Promise<void> {
    for (let error = first; error !== null; ) {
      if (!(error instanceof DirectoryNotLocked) || this.#isStopping) throw error
      if (!this.#isBlocked) {
        this.#isBlocked = true
        this.#effects.blocked?.()
      }
      await sleep(this.#effects.clock, BLOCKED_RETRY_MS)
      error = await this.#append([]).then(
        () => null,
        (again: unknown) => again,
      )
    }
    this.#isBlocked = false
  }

  #tickLater(): void {
    const { ticks, clock } = this.#effects
    if (ticks?.needed() !== true) return
    this.#cancelTick ??= clock.after(ticks.everyMs, () => {
      this.#cancelTick = null
      this.submit(ticks.input)
    })
  }

  #saveLater(): void {
    this.#cancelSave ??= this.#effects.clock.after(SAVE_AFTER_MS, () => {
      this.#cancelSave = null
      this.#inbox.push(() => {
        this.#flush = true
      })
      this.#schedule()
    })
  }

  /** Saves all records, and begins a checkpoint of the state. The loop goes on while the checkpoint is written. */
  async #checkpoint(): Promise<void> {
    await this.#save()
    const { wal, snapshot, fatal } = this.#effects
    this.#checkpointing = wal.checkpoint(snapshot()).catch(fatal)
  }

  /** Handles the inputs that are waiting, and closes the log. */
  async stop(): Promise<void> {
    this.#isStopping = true
    while (this.#inbox.length > 0 || this.#running !== null) {
      await (this.#running ?? nextTurn(this.#effects.clock))
    }
    if (this.#stopped) return
    this.#stopped = true
    this.#cancelSave?.()
    this.#cancelTick?.()
    await this.#checkpointing
    await this.#save()
    await this.#effects.wal.close()
  }
}
