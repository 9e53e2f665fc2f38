import { CodedError } from '../errors.ts'
import type { CallContext } from '../rpc-server.ts'

/** Limits for answers that clients have asked for and not read yet. The bytes are estimated. */
export interface AnswerBounds {
  /** Answers that are made in one turn of the event loop. A list of 4 MiB takes about 20 ms. */
  readonly makingBytes: number
  /** Answers that one connection has not read. So a slow client waits only for itself. */
  readonly connectionBytes: number
  readonly totalBytes: number
  readonly waiting: number
  /** A call that has waited for this long is refused. */
  readonly waitMs: number
}

interface Asked {
  readonly peer: string
  readonly bytes: number
  isHeld: boolean
  isOver: boolean
  /** Ends its waiting, with an error or without. null: it does not wait. */
  endWait: ((error?: CodedError) => void) | null
}

/**
 * Limits the memory and the time that large answers take. Without these limits, a client that asks for answers and does not read
 * them could fill the memory of this process, and many answers at once would delay its heartbeats.
 */
export class LargeAnswers {
  readonly #bounds: AnswerBounds
  readonly #untaken = new Map<string, number>()
  #total = 0
  #making = 0
  #waiting: Asked[] = []

  constructor(bounds: AnswerBounds) {
    this.#bounds = bounds
  }

  /** Bytes of answers that are being made or were not read yet. */
  get untakenBytes(): number {
    return this.#total
  }

  /** Rejects with CodedError OVERLOADED, or CALLER_GONE, or like `make`. */
  async answer<T>(
    call: Pick<CallContext, 'peer' | 'onEnd'>,
    bytes: number,
    make: () => Promise<T>,
  ): Promise<T> {
    const { peer } = call
    const asked: Asked = { peer, bytes, isHeld: false, isOver: false, endWait: null }
    call.onEnd(() => {
      asked.isOver = true
      this.#stopsWaiting(asked)
      asked.endWait?.(new CodedError('CALLER_GONE'))
      if (!asked.isHeld) return
      this.#take(peer, -bytes)
      this.#next()
    })
    if (this.#fits(asked)) this.#hold(asked)
    else await this.#turn(asked)
    try {
      if (asked.isOver) throw new CodedError('CALLER_GONE')
      return await make()
    } finally {
      // The reply is encoded in this turn.
      setImmediate(() => {
        this.#making -= bytes
        this.#next()
      })
    }
  }

  #fits({ peer, bytes }: Asked): boolean {
    const { makingBytes, connectionBytes, totalBytes } = this.#bounds
    const within = (held: number, most: number) => held === 0 || held + bytes <= most
    return (
      within(this.#making, makingBytes) &&
      within(this.#untaken.get(peer) ?? 0, connectionBytes) &&
      within(this.#total, totalBytes)
    )
  }

  #hold(asked: Asked): void {
    asked.isHeld = true
    this.#making += asked.bytes
    this.#take(asked.peer, asked.bytes)
  }

  #turn(asked: Asked): Promise<void> {
    const { waiting, waitMs } = this.#bounds
    return new Promise((resolve, reject) => {
      if (this.#waiting.length >= waiting) {
        reject(new CodedError('OVERLOADED'))
        return
      }
      const late = setTimeout(() => {
        this.#stopsWaiting(asked)
        reject(new CodedError('OVERLOADED'))
      }, waitMs)
      asked.endWait = (error) => {
        clearTimeout(late)
        if (error === undefined) resolve()
        else reject(error)
      }
      this.#waiting.push(asked)
    })
  }

  #stopsWaiting(asked: Asked): void {
    this.#waiting = this.#waiting.filter((each) => each !== asked)
  }

  /** Begins every waiting call that fits now. So no client waits for another one that reads slowly. */
  #next(): void {
    for (const asked of this.#waiting) {
      if (!this.#fits(asked)) continue
      this.#stopsWaiting(asked)
      this.#hold(asked)
      asked.endWait?.()
    }
  }

  #take(peer: string, bytes: number): void {
    this.#total += bytes
    const held = (this.#untaken.get(peer) ?? 0) + bytes
    if (held === 0) this.#untaken.delete(peer)
    else this.#untaken.set(peer, held)
  }
}
