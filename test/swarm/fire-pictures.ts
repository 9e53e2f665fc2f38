import assert from 'node:assert/strict'
import { randomUUID } from 'node:crypto'
import { setTimeout as sleep } from 'node:timers/promises'
import { eventually } from '../support/child.ts'
import type { Answer, PictureHttp } from './picture-http.ts'

/**
 * A client that uploads, likes and deletes all the time. It repeats each request with the same key until the answer is
 * a commit or an abort.
 */
export class FirePictures {
  readonly #http: PictureHttp
  /** For each picture: whether it must exist after its last transaction. */
  readonly there = new Map<string, boolean>()
  committed = 0
  aborted = 0
  longest = 0
  #stopping = false
  readonly #running: Promise<void>
  #failure: unknown = null

  constructor(http: PictureHttp) {
    this.#http = http
    this.#running = this.#run()
  }

  mark(): void {
    this.longest = 0
    this.committed = 0
    this.aborted = 0
  }

  async stop(): Promise<void> {
    this.#stopping = true
    await this.#running
    if (this.#failure !== null) throw this.#failure
  }

  /** Ends the client. Every picture must be on all participants or on none, as the client was told. */
  async checked(participants: readonly string[]): Promise<void> {
    await this.stop()
    await eventually('nothing is in doubt', () => this.#http.nothingInDoubt())
    const listed = await this.#http.list()
    assert(this.there.size > 0)
    for (const [picture, there] of this.there) {
      assert.deepEqual(listed[picture]?.nodes ?? [], there ? participants : [], picture)
    }
    for (const [picture, { nodes }] of Object.entries(listed)) {
      assert.deepEqual(nodes, participants, picture)
    }
  }

  async #run(): Promise<void> {
    try {
      for (let count = 1; !this.#stopping; count += 1) {
        const picture = `fire-${count}.png`
        if (await this.#decided((key) => this.#http.upload(picture, key))) {
          this.there.set(picture, true)
          await this.#decided((key) => this.#http.like(picture, key))
          const odd = count % 2 === 1
          if (odd && (await this.#decided((key) => this.#http.delete(picture, key)))) {
            this.there.set(picture, false)
          }
        } else {
          this.there.set(picture, false)
        }
        await sleep(20)
      }
    } catch (error) {
      this.#failure = error
    }
  }

  async #decided(ask: (key: string) => Promise<Answer>): Promise<boolean> {
    const key = randomUUID()
    const began = performance.now()
    for (;;) {
      const answer = await ask(key).catch(() => null)
      const status = answer?.body['status']
      if (status === 'COMMITTED' || status === 'ABORTED') {
        this.longest = Math.max(this.longest, performance.now() - began)
        if (status === 'COMMITTED') this.committed += 1
        else this.aborted += 1
        return status === 'COMMITTED'
      }
      assert(answer === null || answer.status >= 500, JSON.stringify(answer))
      await sleep(100)
    }
  }
}
