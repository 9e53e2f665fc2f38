import { anySignal } from './model/any-signal.ts'
import { type BackOffOptions, backOffMs } from './model/back-off.ts'
import { type Cause, type Connection, causeOfSilence } from './model/connection.ts'
import { fieldsOf, parsed, textOf } from './model/json.ts'
import { SseParser } from './model/sse-parser.ts'
import { waited } from './waited.ts'

export interface EventClientDependencies {
  readonly url: string
  /** Called with the next events, in order. */
  take(events: readonly unknown[], receivedAt: number): void
  connection(state: Connection): void
}

/** A node sends its state every second. After this much silence the page says that its node is silent. */
export const IDLE_TIMEOUT_MS = 3000
/** After this much silence the node hangs, or the connection is broken. A slow machine needs some seconds to answer. */
const HUNG_MS = 10_000
/**
 * A page that is hidden closes its stream after this time. A browser has only six connections to a server, for all its
 * tabs together.
 */
const HIDDEN_MS = 5000
const WATCH_MS = 500
const BACK_OFF: BackOffOptions = { firstMs: 400, mostMs: 5000 }
/** For a server that is well: it has ended the stream in order, or it is a gateway that waits for a node. */
const SHORT_BACK_OFF: BackOffOptions = { firstMs: 100, mostMs: 1000 }
/** For a node that has too many viewers. It is retried less often. */
const BUSY_BACK_OFF: BackOffOptions = { firstMs: 3000, mostMs: 20_000 }
/** Events that come this close together are batched. */
const BATCH_DELAY_MS = 30
/** Backpressure: if this many events wait, the page stops reading. The node then drops events and counts them. */
const MAX_WAITING = 20_000

/**
 * Reads a stream of server-sent events for as long as the page is visible. It uses fetch() and not EventSource for
 * three reasons: EventSource hides why it was refused, gives up after the first refusal, and fills the memory if the
 * page is slow. This class stops reading instead, so that the node sees backpressure.
 */
export class EventClient {
  readonly #deps: EventClientDependencies
  #url: string
  /** Aborts when the stream moves to another address. */
  #stay = new AbortController()
  #lastId = ''
  #receivedAt: number | null = null
  #waiting: unknown[] = []
  #scheduled = false
  #room: () => void = () => undefined

  constructor(deps: EventClientDependencies) {
    this.#deps = deps
    this.#url = deps.url
  }

  /** Reads from another node, at once. */
  moveTo(url: string): void {
    if (url === this.#url) return
    this.#url = url
    this.#stay.abort()
    this.#stay = new AbortController()
  }

  /** Reads for as long as the page is open. */
  async run(): Promise<never> {
    let failures = 0
    for (let isLost = false; ; ) {
      // While it retries, the reason of the last failure stays in view.
      if (!isLost) this.#deps.connection({ kind: 'connecting', before: this.#receivedAt })
      const began = Date.now()
      const moved = this.#stay.signal
      const refusal = await this.#listen(moved)
      isLost = !moved.aborted && refusal.cause !== null
      if (moved.aborted) continue
      failures = refusal.wasConnected && Date.now() - began > 5000 ? 1 : failures + 1
      const wait = backOffMs(failures, refusal.backOff, Math.random)
      if (refusal.cause !== null) this.#lost(refusal.cause, refusal.reason)
      else this.#deps.connection({ kind: 'connecting', before: this.#receivedAt })
      await waited(wait, moved)
      await seen()
    }
  }

  #lost(cause: Cause, reason: string): void {
    this.#deps.connection({ kind: 'lost', before: this.#receivedAt, cause, reason })
  }

  async #listen(moved: AbortSignal): Promise<Refusal> {
    const { connection } = this.#deps
    const end = new AbortController()
    let [receivedAt, seenAt, isLive] = [Date.now(), Date.now(), false]
    const live = () => {
      receivedAt = Date.now()
      if (!isLive) connection({ kind: 'live', since: receivedAt })
      isLive = true
    }
    const watch = setInterval(() => {
      const now = Date.now()
      if (!document.hidden) seenAt = now
      if (now - receivedAt > HUNG_MS || now - seenAt > HIDDEN_MS) end.abort()
      else if (isLive && now - receivedAt > IDLE_TIMEOUT_MS) {
        isLive = false
        this.#lost(silence(), 'no events come')
      }
    }, WATCH_MS)
    addEventListener('offline', () => silence() === 'offline' && end.abort(), {
      signal: end.signal,
    })
    let wasConnected = false
    try {
      const headers = this.#lastId === '' ? {} : { 'last-event-id': this.#lastId }
      const signal = anySignal([end.signal, moved])
      const response = await fetch(this.#url, { headers, signal, cache: 'no-store' })
      if (!response.ok || response.body === null) return await refusalOf(response)
      wasConnected = true
      const parser = new SseParser()
      const reader = response.body.pipeThrough(new TextDecoderStream()).getReader()
      for (;;) {
        live()
        const { done, value } = await reader.read()
        if (done) return { wasConnected, backOff: SHORT_BACK_OFF, cause: null, reason: '' }
        this.#receive(parser.push(value))
        if (this.#waiting.length >= MAX_WAITING) await this.#makeRoom()
      }
    } catch {
      const reason = end.signal.aborted ? 'no events come' : 'there is no connection'
      const cause = end.signal.aborted && document.hidden ? null : silence()
      return { wasConnected, backOff: BACK_OFF, cause, reason }
    } finally {
      clearInterval(watch)
      end.abort()
    }
  }

  #receive(events: readonly { readonly id: string; readonly data: string }[]): void {
    this.#receivedAt = Date.now()
    for (const { id, data } of events) {
      if (id !== '') this.#lastId = id
      const event = parsed(data)
      if (event !== null) this.#waiting.push(event)
    }
    if (this.#waiting.length > 0) this.#schedule()
  }

  #schedule(): void {
    if (this.#scheduled) return
    this.#scheduled = true
    setTimeout(() => {
      this.#scheduled = false
      const events = this.#waiting
      this.#waiting = []
      this.#room()
      this.#deps.take(events, this.#receivedAt ?? Date.now())
    }, BATCH_DELAY_MS)
  }

  #makeRoom(): Promise<void> {
    return new Promise((resolve) => {
      this.#room = resolve
    })
  }
}

/** Resolves when the page is visible. */
async function seen(): Promise<void> {
  if (!document.hidden) return
  await new Promise((resolve) => {
    document.addEventListener('visibilitychange', resolve, { once: true })
  })
}

function silence(): Cause {
  return causeOfSilence(location.hostname, navigator.onLine)
}

interface Refusal {
  readonly wasConnected: boolean
  readonly backOff: BackOffOptions
  /** Null: nothing has failed yet. The server has ended the stream, or this page has, because it is hidden. */
  readonly cause: Cause | null
  readonly reason: string
}

async function refusalOf(response: Response): Promise<Refusal> {
  const { code, message } = fieldsOf(parsed(await response.text().catch(() => '')))
  if (code === 'NOTHING_SENT') {
    const reason = 'the gateway reaches no node'
    return { wasConnected: false, backOff: SHORT_BACK_OFF, cause: 'noNode', reason }
  }
  const backOff = [403, 429, 503].includes(response.status) ? BUSY_BACK_OFF : BACK_OFF
  const reason = [`the server answered ${response.status}`, textOf(message)].filter(Boolean)
  return { wasConnected: false, backOff, cause: 'server', reason: reason.join(': ') }
}
