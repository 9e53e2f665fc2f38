import { Network, noFaults } from './network.ts'
import { Node } from './node.ts'
import type { Envelope, Name, Protocol, Types } from './process.ts'
import { Random } from './random.ts'
import { lineOf, Recording } from './recording.ts'
import { Replayer } from './replayer.ts'
import { Scheduler } from './scheduler.ts'

/** Something that a viewer does to a node, to a link or to a message. */
export type Action<Request> =
  | { readonly kind: 'start' | 'crash' | 'pause' | 'resume' | 'wipe'; readonly node: Name }
  | { readonly kind: 'cut' | 'join'; readonly a: Name; readonly b: Name }
  /** Happens to a message in flight. After `copy`, it arrives twice. */
  | { readonly kind: 'drop' | 'delay' | 'copy'; readonly message: number }
  | { readonly kind: 'ask'; readonly node: Name; readonly request: Request }

/** An action and its time, in whole milliseconds. */
export type TimedAction<Request> = { readonly at: number } & Action<Request>

export interface Setup<T extends Types> {
  readonly seed: number
  readonly protocol: Protocol<T>
  /** The nodes that are off at the beginning. */
  readonly down?: readonly Name[]
  /** The shortest and the longest time that a message takes, in milliseconds. */
  readonly delay: readonly [number, number]
  /** Whether the network loses this message. */
  readonly loses?: (message: T['message']) => boolean
}

/**
 * Simulates processes, the network between them, and time. The same seed and the same actions at the same times give
 * the same recording, message by message.
 */
export class World<T extends Types> {
  readonly scheduler = new Scheduler()
  readonly recording = new Recording<T>()
  readonly protocol: Protocol<T>
  active: Name = ''
  readonly #network: Network<T['message']>
  readonly #nodes = new Map<Name, Node<T>>()
  /** Replays the nodes of a recorded cluster. Null: from here on, everything is simulated. */
  #replayer: Replayer<T> | null = null

  constructor({ seed, protocol, delay, loses, down }: Setup<T>) {
    this.protocol = protocol
    const [random, faultModel] = [new Random(seed, 'network'), { ...noFaults, delay }]
    this.#network = new Network(this.scheduler, random, faultModel, (event, flight) => {
      if (event === 'sent') this.recording.flights.push(flight)
    })
    this.#network.intercept = ({ message }) => [loses?.(message) === true ? null : 0]
    const processes = protocol.processes((invariant, what) => {
      this.recording.violations.push({ at: this.now, node: this.active, invariant, what })
    })
    for (const [name, process] of processes) {
      this.#nodes.set(name, new Node(name, process, new Random(seed, name).next, this))
    }
    if ([...processes.values()].some(({ replay }) => replay !== undefined)) {
      this.#replayer = new Replayer(this, this.#nodes)
      return
    }
    for (const node of this.#nodes.values()) {
      if (down?.includes(node.name) !== true) node.start()
    }
  }

  get now(): number {
    return this.scheduler.now
  }

  get names(): readonly Name[] {
    return [...this.#nodes.keys()]
  }

  runTo(time: number): void {
    const why = this.#replayer?.runTo(time) ?? null
    if (why !== null) this.#goLive(why)
    this.scheduler.runTo(time)
  }

  /** Replays the whole recording. If there is none, this does nothing. */
  replayAll(): void {
    const why = this.#replayer?.runTo(Number.POSITIVE_INFINITY) ?? null
    if (why === null) return
    this.#goLive(why)
    this.scheduler.runTo(Math.ceil(this.now))
  }

  /** The simulated network takes over. The replayed nodes continue from their present state. */
  #goLive(why: string): void {
    if (this.#replayer === null) return
    const { flying } = this.#replayer
    this.#replayer = null
    this.recording.real = { until: this.now, why }
    this.#network.takeOver(flying, this.recording.flights.length, (envelope) =>
      this.#arrive(envelope),
    )
    for (const node of this.#nodes.values()) {
      const { process, incarnation } = node
      if (incarnation === null) process.goLive?.()
      else incarnation.enter(() => process.goLive?.())
      node.note()
    }
  }

  send(envelope: Envelope<T['message']>): void {
    if (this.#replayer !== null) this.#replayer.send(envelope)
    else this.#network.send(envelope, () => this.#arrive(envelope))
  }

  /** Returns false if the receiver is down. */
  #arrive({ from, to, message }: Envelope<T['message']>): boolean {
    const { process, incarnation } = this.#node(to)
    incarnation?.enter(() => process.receive(from, message))
    return incarnation !== null
  }

  /** Lets time pass until the action is due. Then does it, after everything else that happens at that time. */
  act(action: TimedAction<T['request']>): void {
    this.runTo(action.at)
    this.#goLive('')
    switch (action.kind) {
      case 'cut':
      case 'join':
        this.#setLine(action)
        break
      case 'drop':
      case 'delay':
      case 'copy': {
        const flight = this.recording.flights[action.message - 1]
        if (flight !== undefined) this.#network[action.kind](flight)
        break
      }
      case 'ask': {
        const { process, incarnation } = this.#node(action.node)
        this.recording.requests.push(action.request)
        incarnation?.enter(() => process.ask(action.request))
        break
      }
      default: {
        const node = this.#node(action.node)
        node[action.kind]()
        node.note()
      }
    }
  }

  #node(name: Name): Node<T> {
    const node = this.#nodes.get(name)
    if (node === undefined) throw new RangeError(`there is no node ${name}`)
    return node
  }

  #setLine({ kind, a, b }: { kind: 'cut' | 'join'; a: Name; b: Name }): void {
    this.#network[kind](a, b)
    this.#network[kind](b, a)
    const lines = new Set(this.recording.cutAt(this.now))
    if (kind === 'cut') lines.add(lineOf(a, b))
    else lines.delete(lineOf(a, b))
    this.recording.cuts.push({ at: this.now, lines })
  }
}
