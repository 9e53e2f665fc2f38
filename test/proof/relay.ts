import { once } from 'node:events'
import { connect, createServer, type Server, type Socket } from 'node:net'
import { setTimeout as sleep } from 'node:timers/promises'

/** `there`: from the process that connects, to the target. `back`: from the target. */
export type Direction = 'there' | 'back'

/** On a slow link, the connections take turns with packets of this size. */
const PACKET_BYTES = 4096

/** One direction of all connections of a relay. */
class Way {
  delayMs = 0
  bytesPerSecond = Number.POSITIVE_INFINITY
  #busyUntil = 0
  /** The number of bytes that have arrived in it so far. */
  bytes = 0
  /** Whether a fault was ever set, and whether one has held anything up. */
  hadFault = false
  tookEffect = false
  #healed: Promise<void> | null = null
  #heal: () => void = () => undefined

  cut(): void {
    this.hadFault = true
    this.#healed ??= new Promise((resolve) => {
      this.#heal = resolve
    })
  }

  heal(): void {
    this.delayMs = 0
    this.bytesPerSecond = Number.POSITIVE_INFINITY
    this.#healed = null
    this.#heal()
  }

  /** Resolves when something can get through. */
  async pass(): Promise<void> {
    if (this.delayMs > 0 || this.#healed !== null) this.tookEffect = true
    if (this.delayMs > 0) await sleep(this.delayMs)
    while (this.#healed !== null) await this.#healed
  }

  /** The bytes, as fast as they get through. */
  async *carry(data: Buffer): AsyncGenerator<Buffer> {
    await this.pass()
    let rest = data
    while (rest.byteLength > 0 && this.bytesPerSecond !== Number.POSITIVE_INFINITY) {
      this.tookEffect = true
      const packet = rest.subarray(0, PACKET_BYTES)
      rest = rest.subarray(PACKET_BYTES)
      // A timer that was a little late does not lower the rate.
      const begins = Math.max(this.#busyUntil, performance.now() - 50)
      this.#busyUntil = begins + (1000 * packet.byteLength) / this.bytesPerSecond
      if (this.#busyUntil > performance.now()) await sleep(this.#busyUntil - performance.now())
      yield packet
    }
    if (rest.byteLength > 0) yield rest
  }
}

/**
 * Stands between two processes and carries their TCP connections. A direction that is cut behaves like a broken cable: bytes wait in
 * buffers, the other end does not notice that a connection was closed, and new connections get no answer. When the cut is repaired in
 * time, the bytes that waited arrive.
 */
export class Relay implements AsyncDisposable {
  readonly port: number
  /** The number of connections so far. */
  carried = 0
  #targetPort: number
  readonly #server: Server
  readonly #sockets = new Set<Socket>()
  readonly #ways = { there: new Way(), back: new Way() }
  readonly #opening = new Way()

  private constructor(server: Server, port: number, targetPort: number) {
    this.#server = server
    this.port = port
    this.#targetPort = targetPort
    server.on('connection', (near) => void this.#carry(near))
  }

  /** The number of bytes for the target so far. */
  get bytesThere(): number {
    return this.#ways.there.bytes
  }

  /** For each of its faults so far, whether it has held up any bytes or connections. */
  get effects(): boolean[] {
    const ways = [this.#ways.there, this.#ways.back, this.#opening]
    return ways.filter(({ hadFault }) => hadFault).map(({ tookEffect }) => tookEffect)
  }

  /** Listens on `port` and passes connections on to `targetPort`, both on this machine. */
  static async start(port: number, targetPort: number): Promise<Relay> {
    const server = createServer({ noDelay: true, allowHalfOpen: true })
    server.listen(port, '127.0.0.1')
    await once(server, 'listening')
    return new Relay(server, port, targetPort)
  }

  /** New connections go to this port. Those that are open stay where they are. */
  redirect(targetPort: number): void {
    this.#targetPort = targetPort
  }

  /** Nothing gets through in this direction until `heal` is called. */
  cut(direction: Direction): void {
    this.#ways[direction].cut()
  }

  /** Everything in this direction takes at least so many milliseconds longer, and stays in order. */
  slow(direction: Direction, delayMs: number): void {
    this.#ways[direction].delayMs = delayMs
    this.#ways[direction].hadFault ||= delayMs > 0
  }

  /** All connections together get this rate, in each direction. */
  throttle(bitsPerSecond: number): void {
    for (const way of Object.values(this.#ways)) {
      way.bytesPerSecond = bitsPerSecond / 8
      way.hadFault = true
    }
  }

  /** New connections get no answer until `heal` is called, as behind a firewall. Those that are open go on. */
  dropNewConnections(): void {
    this.#opening.cut()
  }

  /** Opens a connection. Where the processes need none, this shows whether a fault would hold one up. */
  probe(): void {
    this.#watch(connect(this.port, '127.0.0.1'))
  }

  /** Closes all connections. Both ends notice it. */
  reset(): void {
    for (const socket of this.#sockets) socket.destroy()
  }

  /** Ends all cuts and delays. */
  heal(): void {
    this.#ways.there.heal()
    this.#ways.back.heal()
    this.#opening.heal()
  }

  async close(): Promise<void> {
    this.reset()
    await new Promise((resolve) => this.#server.close(resolve))
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.close()
  }

  async #carry(near: Socket): Promise<void> {
    this.carried += 1
    this.#watch(near)
    await this.#opening.pass()
    // A new connection needs both directions.
    await this.#ways.there.pass()
    await this.#ways.back.pass()
    if (near.destroyed) return
    const options = { host: '127.0.0.1', port: this.#targetPort, noDelay: true }
    const far = connect({ ...options, allowHalfOpen: true })
    this.#watch(far)
    await Promise.all([pump(near, far, this.#ways.there), pump(far, near, this.#ways.back)])
  }

  #watch(socket: Socket): void {
    this.#sockets.add(socket)
    socket.on('error', () => undefined)
    socket.on('close', () => this.#sockets.delete(socket))
  }
}

/** Passes on what arrives at one socket, and then its end. */
async function pump(from: Socket, into: Socket, way: Way): Promise<void> {
  try {
    for await (const data of from as AsyncIterable<Buffer>) {
      way.bytes += data.byteLength
      for await (const part of way.carry(data)) {
        if (!into.write(part)) await Promise.race([once(into, 'drain'), once(into, 'close')])
      }
    }
    await way.pass()
    into.end()
  } catch {
    // The connection broke.
    await way.pass()
    into.destroy()
  }
}
