import assert from 'node:assert/strict'
import { randomUUID } from 'node:crypto'
import { setTimeout as sleep } from 'node:timers/promises'
import { createLogger } from '../../common/process/logger.ts'
import { QueueClient } from '../../music-raft/client/client.ts'
import { parseEndpoints } from '../../music-raft/client/endpoints.ts'
import { newTrack } from '../../music-raft/queue/test/tracks.ts'

/** Much longer than any pause that is acceptable. If a request fails, it has failed after all its retries. */
const TIMEOUT_MS = 60_000
/**
 * With so many clients, every fault hits some requests that are in flight, and some that are stored but not answered.
 */
const LANES = 16
const REST_MS = 40
/** The longest request of a scenario, and the number of requests. */
export interface Pause {
  readonly ms: number
  readonly requests: number
}

/**
 * Clients that write and read all the time with the shipped client library. Each sends one request after the other,
 * with ids. During a fault they may have to wait, but they must get no error and no wrong answer.
 */
export class FireClient {
  readonly #client: QueueClient
  readonly #stop = new AbortController()
  readonly #lanes: Promise<void>[]
  /** The ids of the tracks that the cluster has confirmed. */
  readonly acknowledged = new Set<string>()
  #failure: unknown = null
  #requests = 0
  #longest = 0
  #mark = 0
  readonly #underWay = new Set<number>()

  /** `endpoint`: `host:port` of the gateway. */
  constructor(endpoint: string) {
    const { log } = createLogger({ node: '0', level: 'silent', format: 'json' })
    const endpoints = parseEndpoints(endpoint)
    this.#client = new QueueClient({ endpoints, log, timeoutMs: TIMEOUT_MS })
    this.#lanes = Array.from({ length: LANES }, (_, lane) => this.#lane(`lane${lane}`))
  }

  /** Begins a scenario: the next `pause` is about the requests from now on, and those that are in flight. */
  mark(): void {
    this.#longest = 0
    this.#mark = this.#requests
  }

  /** What the clients saw since `mark`. Throws if a client got an error or a wrong answer. */
  pause(): Pause {
    if (this.#failure !== null) throw this.#failure
    const now = performance.now()
    const open = [...this.#underWay].map((began) => now - began)
    const requests = this.#requests - this.#mark
    assert(requests > 0, 'no request was answered')
    return { ms: Math.round(Math.max(this.#longest, ...open)), requests }
  }

  /** Ends the clients. Rejects if a client got an error or a wrong answer. */
  async stop(): Promise<void> {
    this.#stop.abort()
    await Promise.all(this.#lanes)
    if (this.#failure !== null) throw this.#failure
  }

  /** All tracks in the queue, read page by page. */
  async queued(): Promise<string[]> {
    const ids: string[] = []
    for (;;) {
      const { answer } = await this.#client.getQueue({ offset: ids.length, limit: 1000 })
      ids.push(...answer.queue.map(({ id }) => id))
      if (!answer.more) return ids
    }
  }

  close(): void {
    this.#client.close()
  }

  async #lane(name: string): Promise<void> {
    const clientId = randomUUID()
    try {
      for (let requestId = 1; !this.#stop.signal.aborted; requestId += 1) {
        const id = `${name}-${requestId}`
        const track = newTrack({ id, title: name, artist: 'fire', duration: requestId % 600 })
        const identity = { clientId, requestId }
        const added = await this.#timed(() => this.#client.addTrack(track, identity))
        // The answer is never "already queued", because a repeated request gets the answer to the first one.
        assert.equal(added.answer.message, 'Queued by Leader')
        this.acknowledged.add(id)
        const read = await this.#timed(() => this.#client.getMetadata(id))
        assert.equal(read.answer.duration, track.duration, `${id} was confirmed and is not there`)
        await sleep(REST_MS)
      }
    } catch (error) {
      this.#failure ??= error
    }
  }

  async #timed<T>(request: () => Promise<T>): Promise<T> {
    const began = performance.now()
    this.#underWay.add(began)
    try {
      return await request()
    } finally {
      this.#underWay.delete(began)
      this.#longest = Math.max(this.#longest, performance.now() - began)
      this.#requests += 1
    }
  }
}
