import { createSocket, type Socket } from 'node:dgram'
import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'

const ADDRESS = '127.77.7.7'
const TYPE_A = 1
const HEADER = 12

/**
 * A name server that knows some names, all at 127.0.0.1, and does not answer queries for others. A process sees the
 * same when it asks for the name of a container that has ended, and the name server of the machine cannot be reached.
 */
export class NameServer implements AsyncDisposable {
  readonly known = new Set<string>()
  /** Answers NXDOMAIN at once, as the name server of containers does before one has started. */
  saysUnknown = false
  /** Each answer takes this long. */
  delayMs = 0
  /** The names that were asked for while they were not known. */
  readonly missed = new Set<string>()
  #isClosed = false
  /** The file that a `Child` sees in place of /etc/resolv.conf. */
  readonly resolvConf: string
  readonly #folder: string
  readonly #socket: Socket

  private constructor(folder: string, socket: Socket) {
    this.#folder = folder
    this.#socket = socket
    this.resolvConf = join(folder, 'resolv.conf')
    socket.on('message', (question, { port, address }) => {
      const answer = this.#answer(question)
      if (answer === null) return
      setTimeout(() => this.#isClosed || socket.send(answer, port, address), this.delayMs).unref()
    })
  }

  static async start(moreSettings = ''): Promise<NameServer> {
    const folder = await mkdtemp(join(tmpdir(), 'name-server-'))
    const socket = createSocket('udp4')
    const server = new NameServer(folder, socket)
    await new Promise<void>((resolve, reject) => {
      socket.once('error', reject)
      socket.bind(53, ADDRESS, resolve)
    })
    // With these settings a look-up takes a minute before it fails.
    await writeFile(
      server.resolvConf,
      `nameserver ${ADDRESS}\noptions timeout:30 attempts:2 ndots:0\n${moreSettings}`,
    )
    return server
  }

  /** null: the query gets no answer. */
  #answer(question: Buffer): Buffer | null {
    const labels: string[] = []
    let at = HEADER
    for (let length = question[at] ?? 0; length > 0; length = question[at] ?? 0) {
      labels.push(question.toString('latin1', at + 1, at + 1 + length))
      at += 1 + length
    }
    const isKnown = this.known.has(labels.join('.'))
    if (!isKnown) this.missed.add(labels.join('.'))
    if (!isKnown && !this.saysUnknown) return null
    const end = at + 5 // the end of the name, the type and the class
    const hasAddress = isKnown && question.readUInt16BE(at + 1) === TYPE_A
    const header = Buffer.alloc(HEADER)
    header.writeUInt16BE(question.readUInt16BE(0), 0)
    header.writeUInt16BE(isKnown ? 0x8180 : 0x8183, 2) // an answer without an error; there is no such name
    header.writeUInt16BE(1, 4)
    header.writeUInt16BE(hasAddress ? 1 : 0, 6)
    // The name of the question, type A, class IN, for 0 s, four bytes: 127.0.0.1.
    const record = Buffer.from([0xc0, HEADER, 0, 1, 0, 1, 0, 0, 0, 0, 0, 4, 127, 0, 0, 1])
    const parts = [header, question.subarray(HEADER, end), hasAddress ? record : Buffer.alloc(0)]
    return Buffer.concat(parts)
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#isClosed = true
    await new Promise<void>((resolve) => this.#socket.close(() => resolve()))
    await rm(this.#folder, { recursive: true })
  }
}
