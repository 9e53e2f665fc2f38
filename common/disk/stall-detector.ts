import type { Clock } from '../clock.ts'
import { CodedError } from '../errors.ts'

/** A disk is stalled when it has had work of one kind for this long, and has finished none of it. */
export const STALL_MS = 10_000
const CHECK_MS = 500

/** Each kind is judged alone, because a cache may answer reads while every forced write hangs. */
export type DiskWork = 'log' | 'read' | 'write' | 'sync'

interface Progress {
  underWay: number
  /** Checks are counted instead of time, so that a pause of the process is not blamed on its disk. */
  checksWithoutProgress: number
}

/** Finds out that a disk hangs, from the work that is under way. It does nothing while there is none. */
export class StallDetector {
  readonly #clock: Pick<Clock, 'after'>
  readonly #kinds = new Map<DiskWork, Progress>()
  readonly #listeners: ((isStalled: boolean) => void)[] = []
  readonly #waiting = new Set<() => void>()
  #cancelCheck: (() => void) | null = null
  #isStalled = false

  constructor(clock: Pick<Clock, 'after'>) {
    this.#clock = clock
  }

  get isStalled(): boolean {
    return this.#isStalled
  }

  onChange(listener: (isStalled: boolean) => void): void {
    this.#listeners.push(listener)
  }

  /** Counts `work` as under way until it settles. Returns it. */
  watch<T>(kind: DiskWork, work: Promise<T>): Promise<T> {
    const progress = this.#kinds.get(kind) ?? { underWay: 0, checksWithoutProgress: 0 }
    this.#kinds.set(kind, progress)
    progress.underWay += 1
    const finished = () => {
      progress.underWay -= 1
      progress.checksWithoutProgress = 0
    }
    work.then(finished, finished)
    this.#checkLater()
    return work
  }

  /**
   * For a caller that must not wait for a stalled disk. Rejects with a CodedError if a check finds the disk stalled
   * before `answer` has settled. The work behind `answer` goes on, and may still take effect.
   */
  unlessStalled<T>(
    answer: Promise<T>,
    code: 'DISK_STALLED' | 'OUTCOME_UNKNOWN' = 'DISK_STALLED',
  ): Promise<T> {
    return new Promise((resolve, reject) => {
      const giveUp = () =>
        reject(new CodedError(code, code === 'DISK_STALLED' ? '' : 'the disk is stalled'))
      this.#waiting.add(giveUp)
      const leave = () => this.#waiting.delete(giveUp)
      answer.then(leave, leave)
      answer.then(resolve, reject)
    })
  }

  /** The same, but on a disk that is stalled already nothing is begun, and the code is DISK_STALLED. */
  ifWorking<T>(begin: () => Promise<T>, code?: 'DISK_STALLED' | 'OUTCOME_UNKNOWN'): Promise<T> {
    if (this.#isStalled) return Promise.reject(new CodedError('DISK_STALLED'))
    return this.unlessStalled(begin(), code)
  }

  #checkLater(): void {
    this.#cancelCheck ??= this.#clock.after(CHECK_MS, () => {
      this.#cancelCheck = null
      this.#check()
    })
  }

  #check(): void {
    const busy = [...this.#kinds.values()].filter(({ underWay }) => underWay > 0)
    for (const progress of busy) progress.checksWithoutProgress += 1
    if (busy.length > 0) this.#checkLater()
    const isStalled = busy.some((each) => each.checksWithoutProgress > STALL_MS / CHECK_MS)
    if (isStalled !== this.#isStalled) {
      this.#isStalled = isStalled
      for (const listener of this.#listeners) listener(isStalled)
    }
    if (!isStalled) return
    for (const giveUp of this.#waiting) giveUp()
    this.#waiting.clear()
  }
}
