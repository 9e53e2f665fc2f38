import { eventually } from '../support/child.ts'

/** One transparent pixel. */
export const PNG = Buffer.from(
  'iVBORw0KGgoAAAANSUhEUgAAAAEAAAABCAYAAAAfFcSJAAAADUlEQVR42mNk+M9QDwADhgGAWjR9awAAAABJRU5ErkJggg==',
  'base64',
)

/** The number of pictures in one answer. */
const PAGE = 1000

/** An answer of the coordinator, and its JSON. */
export interface Answer {
  readonly status: number
  readonly body: Record<string, unknown>
}

/** The parts of the coordinator's HTTP interface that the tests need. */
export class PictureHttp {
  readonly #url: string
  readonly #authorization: Readonly<Record<string, string>>

  /** `token`: API_TOKEN of the coordinator, if it is set. */
  constructor(url: string, token = '') {
    this.#url = url
    this.#authorization = token === '' ? {} : { authorization: `Bearer ${token}` }
  }

  /**
   * The time limit is a timer that keeps the event loop alive: a fetch whose connection is taken and
   * dropped by the engine's port proxy, before the container listens, may never settle in Node 20.
   */
  async request(
    method: string,
    path: string,
    init: RequestInit = {},
    within = 90_000,
  ): Promise<Answer> {
    const limit = new AbortController()
    const timer = setTimeout(() => limit.abort(), within)
    try {
      const headers = { ...this.#authorization, ...init.headers }
      const response = await fetch(this.#url + path, {
        ...init,
        method,
        headers,
        signal: limit.signal,
      })
      return { status: response.status, body: (await response.json()) as Answer['body'] }
    } finally {
      clearTimeout(timer)
    }
  }

  upload(filename: string, key: string): Promise<Answer> {
    const form = new FormData()
    form.set('file', new Blob([PNG]), filename)
    return this.request('POST', '/upload', { body: form, headers: { 'idempotency-key': key } })
  }

  like(filename: string, key: string): Promise<Answer> {
    return this.request('POST', `/like/${filename}`, { headers: { 'idempotency-key': key } })
  }

  delete(filename: string, key: string): Promise<Answer> {
    const init = { headers: { 'idempotency-key': key } }
    return this.request('DELETE', `/delete-2pc/${filename}`, init)
  }

  /** All pictures, and the nodes that hold each of them. */
  async list(): Promise<Readonly<Record<string, { readonly nodes: readonly string[] }>>> {
    const all: Record<string, { nodes: string[] }> = {}
    for (let after = ''; ; ) {
      const query = `limit=${PAGE}&after=${encodeURIComponent(after)}`
      const { body } = await this.request('GET', `/list?${query}`)
      Object.assign(all, body)
      const names = Object.keys(body)
      if (names.length < PAGE) return all
      after = names.at(-1) ?? ''
    }
  }

  /** Waits until all participants answer and none is in doubt. */
  async nothingInDoubt(): Promise<boolean> {
    const { body } = await this.request('GET', '/participants')
    const list = body['participants'] as { reachable: boolean; in_doubt_total?: number }[]
    return list.every((one) => one.reachable && one.in_doubt_total === 0)
  }

  async isReady(): Promise<boolean> {
    const answer = await this.request('GET', '/readyz', {}, 2000).catch(() => null)
    return answer?.status === 200
  }

  async ready(): Promise<void> {
    const what = 'the coordinator is connected to all participants'
    await eventually(what, () => this.isReady(), 30_000)
  }
}
