import { Agent, type IncomingMessage, type OutgoingHttpHeaders, request } from 'node:http'
import { Agent as SecureAgent, request as secureRequest } from 'node:https'
import { Readable } from 'node:stream'
import { ownCertificates } from '../../common/tls/own.ts'
import type { NodeProcess } from '../processes/node-process.ts'

/** A request for a node. */
export interface Outgoing {
  readonly method: string
  /** With its query. */
  readonly path: string
  readonly headers: OutgoingHttpHeaders
  /** A stream can be sent only once. */
  readonly body?: Buffer | Readable
  /** Whether it takes effect once, however often it is sent: it is a read, or has a request id. */
  readonly isRepeatable: boolean
  /** It is given up when nothing has moved for this long. */
  readonly idleMs: number
}

/** No connection to the node came about, so the request certainly had no effect. */
export class NotSent extends Error {}

/** A node closes a connection that is unused for 10 s. */
const POOL = { keepAlive: true, timeout: 5000 }

/** The HTTP port of a node, and its process. */
export class Upstream {
  readonly process: Pick<
    NodeProcess,
    'name' | 'state' | 'belongs' | 'start' | 'kill' | 'pause' | 'resume'
  >
  /** Its name in the paths of commands and in events. */
  readonly id: string
  readonly #address: { readonly host: string; readonly port: number }
  /** An agent of its own, because the usual one may go through a proxy. */
  readonly #agent = ownCertificates() === null ? new Agent(POOL) : new SecureAgent(POOL)

  constructor(id: string, host: string, port: number, process: Upstream['process']) {
    this.id = id
    this.process = process
    this.#address = { host, port }
  }

  get runs(): boolean {
    return this.process.state === 'running' || this.process.state === 'starting'
  }

  /** Resolves when the head of the answer has come. Rejects with NotSent, or with another error if it may have been sent. */
  send(
    { method, path, headers, body, isRepeatable, idleMs }: Outgoing,
    signal: AbortSignal,
  ): Promise<IncomingMessage> {
    const own = ownCertificates()
    // If a connection was kept and its node has died, nobody knows whether the next request had an effect.
    const agent = isRepeatable ? this.#agent : false
    const options = { ...this.#address, method, path, headers, agent, signal }
    const sent =
      own === null
        ? request(options)
        : secureRequest({ ...options, ca: own.contents.ca, servername: this.process.name })
    return new Promise((resolve, reject) => {
      let isConnected = false
      sent.once('socket', (socket) => {
        const begin = () => {
          isConnected = true
          if (body instanceof Readable) body.pipe(sent)
          else sent.end(body)
        }
        if (sent.reusedSocket) begin()
        else socket.once(own === null ? 'connect' : 'secureConnect', begin)
      })
      sent.setTimeout(idleMs, () => sent.destroy(new Error('the node is silent')))
      sent.on('error', (error) => reject(isConnected ? error : new NotSent(error.message)))
      sent.once('response', (answer) => {
        answer.on('error', () => undefined) // whoever reads it notices
        // While a slow reader holds the answer up, the node cannot send. The listener times that reader out.
        const watch = (): unknown => sent.setTimeout(answer.isPaused() ? 0 : idleMs)
        answer.on('pause', watch).on('resume', watch)
        resolve(answer)
      })
    })
  }

  close(): void {
    this.#agent.destroy()
  }
}
