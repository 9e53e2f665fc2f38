import { type Clock, nextTurn } from '../../../common/clock.ts'

/** A time slice is as long as all other work took since the last one, within these bounds. */
const MIN_SLICE_MS = 2
const MAX_SLICE_MS = 10

export interface ReadAheadOptions {
  readonly clock: Clock
  /** Called once, when no more chunks are made. */
  readonly onEnd?: (() => void) | undefined
  /** Ends the chunks with its reason. */
  readonly signal?: AbortSignal
}

/**
 * Gives `write` the chunks, which are made in time slices, with a turn of the event loop after each. They do not wait for
 * `write`: those that it has not taken yet stay in memory. So a slow disk does not make the pause of a node longer.
 * Settles like `write`, which gets the error of `chunks`.
 */
export async function readAhead<T>(
  chunks: Iterable<Uint8Array>,
  write: (chunks: AsyncIterable<Uint8Array>) => Promise<T>,
  { clock, onEnd, signal }: ReadAheadOptions,
): Promise<T> {
  const made: Uint8Array[] = []
  let isComplete = false
  let isWanted = true
  let wake: () => void = () => undefined

  async function make(): Promise<void> {
    let until = clock.now()
    for (const chunk of chunks) {
      made.push(chunk)
      wake()
      const now = clock.now()
      if (now < until) continue
      await nextTurn(clock)
      signal?.throwIfAborted()
      if (!isWanted) return
      until = clock.now() + Math.min(Math.max(clock.now() - now, MIN_SLICE_MS), MAX_SLICE_MS)
    }
  }

  const making = make().finally(() => {
    isComplete = true
    onEnd?.()
    wake()
  })
  making.catch(() => made.splice(0)) // `take` passes the error on

  async function* take(): AsyncGenerator<Uint8Array> {
    while (made.length > 0 || !isComplete) {
      signal?.throwIfAborted()
      const chunk = made.shift()
      if (chunk !== undefined) yield chunk
      else {
        await new Promise<void>((resolve) => {
          wake = resolve
        })
      }
    }
    await making
  }

  try {
    return await write(take())
  } finally {
    isWanted = false
  }
}
