import { createHash } from 'node:crypto'
import { once } from 'node:events'
import type { ClientDuplexStream, ClientWritableStream } from '@grpc/grpc-js'
import { gather } from './gather.ts'

/** One receiver of the bytes. */
export interface Sink<C> {
  readonly name: string
  readonly requests: ClientWritableStream<C>
  /** Settles when the receiver has the bytes on its disk, or failed. */
  readonly answer: Promise<unknown>
}

/** A receiver that answers when it has all bytes, and keeps them until the call ends. */
export function answeringSink<C>(name: string, call: ClientDuplexStream<C, unknown>): Sink<C> {
  const answer = new Promise((resolve, reject) => {
    call.once('data', resolve)
    call.once('error', reject)
    call.once('end', () => reject(new Error('it ended the call without an answer')))
  })
  return { name, requests: call, answer }
}

/**
 * Sends one body to several receivers at once. It keeps only a few chunks in memory, so the slowest receiver applies
 * backpressure. If a receiver fails, the others go on. That participant will vote no, because it lacks the bytes. A slow
 * receiver is not given up: one whose disk hangs ends its call itself, and keepalive ends the call to a dead one.
 */
export class FanOut<C> {
  readonly #sinks: readonly Sink<C>[]
  readonly #live: Set<Sink<C>>
  readonly #answered = new Set<Sink<C>>()
  readonly #began = performance.now()
  /** How long the body has waited for each receiver, and since when it does so now. */
  readonly #waits = new Map<Sink<C>, { ms: number; since: number | null }>()
  readonly #chunk: (data: Buffer) => C
  readonly #last: C

  /** Sends `header` to every receiver. `last` is the message that says that the bytes are complete. */
  constructor(sinks: readonly Sink<C>[], header: C, chunk: (data: Buffer) => C, last: C) {
    this.#sinks = sinks
    this.#live = new Set(sinks)
    this.#chunk = chunk
    this.#last = last
    for (const sink of sinks) {
      sink.requests.on('error', () => this.#live.delete(sink))
      sink.answer.then(
        () => this.#answered.add(sink),
        () => this.#live.delete(sink),
      )
      sink.requests.write(header)
    }
  }

  /**
   * Sends the bytes. Resolves with their first `headerBytes` too. Rejects when the body breaks off. Then `last` is
   * never sent, and no receiver keeps the bytes.
   */
  async send(body: AsyncIterable<Buffer>, headerBytes = 0) {
    const hash = createHash('sha256')
    let head = Buffer.alloc(0)
    let size = 0
    for await (const bytes of gather(body)) {
      size += bytes.byteLength
      hash.update(bytes)
      const missing = headerBytes - head.byteLength
      if (missing > 0) head = Buffer.concat([head, bytes.subarray(0, missing)])
      await this.#write(bytes)
    }
    return { size, sha256: hash.digest('hex'), head }
  }

  /** The receivers for which the body has waited most of the time. None: the sender is the slow one. */
  get bottlenecks(): readonly string[] {
    const now = performance.now()
    return [...this.#waits]
      .filter(([, { ms, since }]) => ms + now - (since ?? now) > (now - this.#began) / 2)
      .map(([{ name }]) => name)
  }

  /**
   * Tells the receivers that the bytes are complete, and waits for their answers. Those that have none after `timeoutMs`
   * are cancelled, and named in `tooSlow`.
   */
  async finish(timeoutMs: number) {
    for (const { requests } of this.#live) requests.write(this.#last)
    const tooSlow: string[] = []
    const late = setTimeout(() => {
      for (const sink of [...this.#live].filter((each) => !this.#answered.has(each))) {
        tooSlow.push(sink.name)
        sink.requests.cancel()
      }
    }, timeoutMs)
    const results = await Promise.allSettled(this.#sinks.map(({ answer }) => answer))
    clearTimeout(late)
    return { results, tooSlow }
  }

  /** Ends all calls. Each receiver then removes the bytes, unless it has voted yes. */
  close(): void {
    for (const sink of this.#sinks) {
      // Calls that were answered are not cancelled, because a connection must be replaced after some hundred cancelled calls.
      if (this.#answered.has(sink)) sink.requests.end()
      else sink.requests.cancel()
    }
  }

  async #write(data: Buffer): Promise<void> {
    const waits = [...this.#live]
      .filter(({ requests }) => !requests.write(this.#chunk(data)))
      .map((sink) => this.#drained(sink))
    if (waits.length > 0) await Promise.all(waits)
  }

  async #drained(sink: Sink<C>): Promise<void> {
    const { ms = 0 } = this.#waits.get(sink) ?? {}
    const since = performance.now()
    this.#waits.set(sink, { ms, since })
    await Promise.race([once(sink.requests, 'drain'), sink.answer]).catch(() => undefined)
    this.#waits.set(sink, { ms: ms + performance.now() - since, since: null })
  }
}
