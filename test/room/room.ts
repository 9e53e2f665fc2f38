import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { type Agent, fetch, type RequestInit } from 'undici'
import { LONG_TIMEOUTS } from '../../music-raft/test/cluster.ts'
import { Child, eventually } from '../support/child.ts'
import { temporaryFolder } from '../support/leftovers.ts'
import { Machine } from './machine.ts'

export const LAPTOP = '192.168.77.1'
export const PHONES = Array.from({ length: 101 }, (_, at) => `192.168.77.${at + 100}`)
export const TEACHER = 'http://localhost:18080'
export const GUESTS = `http://${LAPTOP}:18080`

/** Somebody who calls one of the two listeners. */
export class Caller {
  readonly #url: string
  readonly agent: Agent

  constructor(url: string, agent: Agent) {
    this.#url = url
    this.agent = agent
  }

  async ask(path: string, init: RequestInit = {}) {
    const response = await fetch(this.#url + path, { ...init, dispatcher: this.agent })
    const { status, headers } = response
    const text = await response.text()
    const isJson = text !== '' && headers.get('content-type')?.includes('json') === true
    // biome-ignore lint/suspicious/noExplicitAny: the tests look into answers of every kind
    const body: any = isJson ? JSON.parse(text) : text
    return { status, headers, body }
  }

  /** A call of the music. */
  call(method: string, body: object = {}, headers: Readonly<Record<string, string>> = {}) {
    const all = { 'content-type': 'application/json', ...headers }
    return this.ask(`/api/${method}`, { method: 'POST', headers: all, body: JSON.stringify(body) })
  }

  upload(name: string, bytes: Uint8Array, query = '', headers: Record<string, string> = {}) {
    const head = `--b\r\nContent-Disposition: form-data; name="file"; filename="${name}"\r\n\r\n`
    return this.ask(`/pictures/upload${query}`, {
      method: 'POST',
      headers: { 'content-type': 'multipart/form-data; boundary=b', ...headers },
      body: Buffer.concat([Buffer.from(head), bytes, Buffer.from('\r\n--b--\r\n')]),
    })
  }
}

/** `npm start -- --room` on a laptop, and phones in its network. */
export class Room implements AsyncDisposable {
  readonly laptop: Machine
  readonly phones: Machine
  readonly teacher: Caller
  readonly data = temporaryFolder('room-')
  readonly #log = join(temporaryFolder('room-log-'), 'log')
  readonly #start: Child
  readonly #callers: Caller[] = []

  private constructor(laptop: Machine, phones: Machine, env: Readonly<Record<string, string>>) {
    this.laptop = laptop
    this.phones = phones
    this.teacher = new Caller(TEACHER, laptop.browser())
    const command = [...this.program, 'start', '--room', '--data', this.data] as const
    const settings = { ...LONG_TIMEOUTS, LOG_LEVEL: 'warn', VOTE_TIMEOUT_MS: '5000', ...env }
    this.#start = new Child('start', { command, log: this.#log }, settings)
  }

  /** Resolves when both clusters work. */
  static async open(env: Readonly<Record<string, string>> = {}): Promise<Room> {
    const [laptop, phones] = await Promise.all([Machine.start(), Machine.start()])
    laptop.plugInto(phones)
    laptop.ip(`address add ${LAPTOP}/24 dev wifi`)
    phones.ip(...PHONES.map((address) => `address add ${address}/24 dev wifi`))
    const room = new Room(laptop, phones, env)
    await room.start()
    return room
  }

  /** Ends an earlier `start`, which goes on after a reset of one cluster. */
  async start(): Promise<void> {
    await this.#start.end()
    this.#start.start()
    await this.ready()
    // A read has worked on one node. But the gateway may give the next call to another, which knows no leader yet.
    for (const id of [1, 2, 3, 4, 5]) {
      const node = new Caller(`http://localhost:${18080 + id}`, this.teacher.agent)
      await eventually(
        `node ${id} is ready`,
        async (see) => see(await node.ask('/readyz')).status === 200,
      )
    }
  }

  /** The command `votelab` on the laptop. */
  get program(): readonly [string, ...string[]] {
    return [...this.laptop.enter, process.execPath, join(import.meta.dirname, '../../cli/main.js')]
  }

  get output(): string {
    return readFileSync(this.#log, 'utf8')
  }

  guest(address = PHONES[0]): Caller {
    const guest = new Caller(GUESTS, this.phones.browser(address))
    this.#callers.push(guest)
    return guest
  }

  async ready(): Promise<void> {
    const works = async () => {
      const states = [await this.teacher.ask('/nodes'), await this.teacher.ask('/pictures/nodes')]
      if (states.flatMap(({ body }) => Object.values(body)).some((is) => is !== 'running'))
        return false
      const { status, body } = await this.teacher.ask('/pictures/readyz')
      const all =
        status === 200 && Object.values(body.participants).every((is) => is === 'connected')
      return all && (await this.teacher.call('queue/GetQueue')).status === 200
    }
    await eventually('both clusters work', (see) => works().catch((error) => !see(error)), 120_000)
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all([this.teacher, ...this.#callers].map(({ agent }) => agent.destroy()))
    await this.#start.end()
    for (const machine of [this.laptop, this.phones]) machine[Symbol.dispose]()
  }
}
