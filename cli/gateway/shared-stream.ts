import { randomBytes } from 'node:crypto'
import type { IncomingMessage } from 'node:http'
import { json } from 'node:stream/consumers'
import { systemClock } from '../../common/clock.ts'
import { CodedError } from '../../common/errors.ts'
import { Feed } from '../../common/event-stream/feed.ts'
import { fieldsOf, parsed } from '../../common/web/model/json.ts'
import { SseParser } from '../../common/web/model/sse-parser.ts'
import { type AnyEvent, isEvent } from '../../common/web/model/stream-reader.ts'
import { open } from './forward.ts'
import type { Pool } from './pool.ts'
import { Refusal } from './refusal.ts'
import { StreamState } from './stream-state.ts'
import type { Upstream } from './upstream.ts'

/** A node sends its state every second. A slow machine needs some more. */
const IDLE_MS = 10_000
/** Each batch costs a packet for each phone. */
const BATCH_MS = 100
const WATCH_MS = 250
/** After an election the nodes become ready one after the other. The stream leaves only a node that takes longer. */
const UNREADY_MS = 3000
const EVENTS = { method: 'GET', path: '/events?cluster=1', isRepeatable: true, idleMs: IDLE_MS }

/**
 * Reads the stream of a cluster from one node, for any number of viewers, and only while there are some. If that node
 * fails, their streams end. They reconnect, as they do behind nginx, and get the stream of another node.
 */
export class SharedStream {
  readonly #pool: Pool
  readonly #retainedKinds: ReadonlySet<string>
  #current: { readonly feed: Promise<Feed>; readonly end: AbortController } | null = null

  constructor(pool: Pool, retainedKinds: ReadonlySet<string>) {
    this.#pool = pool
    this.#retainedKinds = retainedKinds
  }

  /**
   * `authorization`: the header of a viewer, for the node. The caller must have checked it, because the next viewer gets
   * the same feed. Rejects with Refusal NOTHING_SENT or CodedError TOO_MANY_VIEWERS.
   */
  feed(authorization: string | undefined): Promise<Feed> {
    if (this.#current !== null) return this.#current.feed
    const end = new AbortController()
    end.signal.addEventListener('abort', () => {
      this.#current = null
    })
    const feed = new Promise<Feed>((resolve, reject) => {
      void this.#read(authorization, end, resolve)
        .catch((error: unknown) => error)
        .then((why) => {
          end.abort()
          reject(why instanceof CodedError ? why : new Refusal('NOTHING_SENT'))
        })
    })
    this.#current = { feed, end }
    return feed
  }

  close(): void {
    this.#current?.end.abort()
  }

  /** Reads until the stream ends. Calls `opened` when the feed can take viewers. */
  async #read(
    authorization: string | undefined,
    end: AbortController,
    opened: (feed: Feed) => void,
  ): Promise<void> {
    const headers = authorization === undefined ? {} : { authorization }
    let isFull = false
    const isStream = async (answer: IncomingMessage) => {
      if (answer.statusCode === 200) return true
      isFull ||= fieldsOf(await json(answer))['code'] === 'TOO_MANY_VIEWERS'
      return false
    }
    const { node, answer } = await open(
      this.#pool,
      { ...EVENTS, headers },
      end.signal,
      isStream,
    ).catch((error: unknown) => Promise.reject(isFull ? new CodedError('TOO_MANY_VIEWERS') : error))
    this.#watch(node, end)
    const parser = new SseParser()
    let shared: { readonly state: StreamState; readonly feed: Feed } | null = null
    for await (const text of answer.setEncoding('utf8')) {
      for (const { data } of parser.push(text)) {
        const event = parsed(data)
        if (!isEvent(event)) continue
        if (shared === null) {
          const state = new StreamState(event, this.#retainedKinds)
          shared = { state, feed: feedOf(event, state, end) }
          continue
        }
        shared.state.take(event, performance.now())
        shared.feed.push({ text: data })
        if (event.kind === 'snapshot') opened(shared.feed)
      }
    }
  }

  /** Ends the stream when its node hangs or has lost its cluster, and another node is better. */
  #watch(node: Upstream, end: AbortController): void {
    let bestAt = performance.now()
    const timer = setInterval(() => {
      if (!this.#pool.hasBetter(node)) bestAt = performance.now()
      else if (this.#pool.isSilent(node) || performance.now() - bestAt > UNREADY_MS) end.abort()
    }, WATCH_MS)
    end.signal.addEventListener('abort', () => clearInterval(timer))
  }
}

function feedOf({ node, start }: AnyEvent, state: StreamState, end: AbortController): Feed {
  const feed = new Feed({
    node,
    start,
    stream: 'cluster',
    clock: systemClock,
    wallTime: Date.now,
    // The listeners bound their connections, and so the viewers.
    maxViewers: Number.POSITIVE_INFINITY,
    batchMs: BATCH_MS,
    idPrefix: randomBytes(6).toString('hex'),
    sequence: () => state.sequence,
    initialEvents: () => state.initialEvents(performance.now()),
    onActiveChange: (active) => active || end.abort(),
  })
  end.signal.addEventListener('abort', () => feed.close())
  return feed
}
