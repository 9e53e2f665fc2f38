import { type Clock, nextTurn, sleep } from '../../../common/clock.ts'

/** A time slice is as long as all other work took since the last one, within these bounds. */
const MIN_SLICE_MS = 2
const MAX_SLICE_MS = 5
/** With many more chunks in memory, V8 would collect the whole heap again and again. */
const CHUNKS_AHEAD = 16
const WAIT_MS = 1

export interface ReadAheadOptions {
  readonly clock: Clock
  /** Called once, when no more chunks are made. */
  readonly onEnd?: (() => void) | undefined
  /** Ends the chunks with its reason. */
  readonly signal?: AbortSignal
}

/**
 * Gives `write` the chunks, which are made in time slices, with a turn of the event loop after each. They wait for `write`
 * at most as long as it takes to make them. After that, those that it has not taken stay in memory. So a slow disk at
 * most doubles the pause of a node. Settles like `write`, which gets the error of `chunks`.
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
    const began = clock.now()
    let until = began
    let waitedMs = 0
    const mayWait = () => made.length >= CHUNKS_AHEAD && 2 * waitedMs < clock.now() - began
    for (const chunk of chunks) {
      if (chunk.length > 0) {
        made.push(chunk)
        wake()
      }
      const now = clock.now()
      if (now < until) continue
      await nextTurn(clock)
      const sliceMs = Math.min(Math.max(clock.now() - now, MIN_SLICE_MS), MAX_SLICE_MS)
      while (mayWait() && isWanted) {
        const from = clock.now()
        await sleep(clock, WAIT_MS)
        waitedMs += clock.now() - from
      }
      signal?.throwIfAborted()
      if (!isWanted) return
      until = clock.now() + sliceMs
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
