import { type Flight, sentAt } from './flight.ts'
import type { Node, NodeEnvironment } from './node.ts'
import type { Envelope, Name, ReplayTurn, Types } from './process.ts'

/** Real messages take a few milliseconds. Time is stretched until they take this long, so that people see them. */
const FLIGHT_MS = 160
/**
 * While there are very many messages, time is stretched less: on average by a factor of two. After a quiet time, this
 * many milliseconds can be added at once.
 */
const MAX_ADDED_MS = 20_000
/** A message that has not arrived after this time counts as lost, until it does arrive. */
const LOST_MS = 1_000
/** A node waits for a message until its sender is so much ahead. Then the message is one that nobody recorded. */
const MAX_SKEW_MS = 2_000
/** A repeated message has the key of one that has arrived already. A node waits this long for the repetition. */
const REPEAT_MS = 20

const OTHER = 'From here on, this version of the program does not do what the recorded one did:'
const SIMULATED = 'From now on, the network is simulated.'

/**
 * Replays the nodes of a real cluster in causal order: no message arrives before it was sent. The clocks of the
 * machines need not agree.
 */
export class Replayer<T extends Types> {
  readonly #world: NodeEnvironment<T>
  readonly #nodes: ReadonlyMap<Name, Node<T>>
  /** How much later than its own clock says each node did what it did. */
  readonly #late = new Map<Name, number>()
  /** All messages so far, each under its message key. */
  readonly #sent = new Map<string, Flight<T['message']>>()
  /** So many messages have arrived or are lost. */
  #settled = 0
  /** The real time of the last turn, and when the world shows it. */
  #real = Number.NEGATIVE_INFINITY
  #shown = 0
  /** The latest time that the clock of a node has shown. */
  #clock = 0
  /** How much time may still be added. */
  #credit = MAX_ADDED_MS

  constructor(world: NodeEnvironment<T>, nodes: ReadonlyMap<Name, Node<T>>) {
    this.#world = world
    this.#nodes = nodes
  }

  /** Replays everything up to this time of the world. Returns why nothing is left to replay, or null. */
  runTo(end: number): string | null {
    const { scheduler } = this.#world
    for (let next = this.#next(); next !== null; next = this.#next()) {
      const { node, turn } = next
      const real = Math.max(this.#real, next.at)
      const passed = this.#real === Number.NEGATIVE_INFINITY ? 0 : real - this.#real
      const credit = Math.min(this.#credit + passed, MAX_ADDED_MS)
      const received = turn.received.flatMap(({ name }) => this.#sent.get(name) ?? [])
      const soonest = Math.max(0, ...received.map((flight) => sentAt(flight) + FLIGHT_MS))
      const added = Math.min(Math.max(0, soonest - this.#shown - passed), credit / 50)
      const at = this.#shown + passed + added
      if (at > end) {
        scheduler.runTo(end)
        return null
      }
      this.#late.set(node.name, (this.#late.get(node.name) ?? 0) + real - next.at)
      this.#real = real
      this.#shown = at
      this.#credit = credit - added
      this.#noteClock(at, turn.at)
      scheduler.runTo(at)
      for (const flight of received) this.#arrives(flight)
      this.#settle()
      if (turn.kind === 'full')
        return `The recording ends here, because ${node.name} had no room for more. ${SIMULATED}`
      if (turn.kind === 'cut')
        return `The recording ends here, because the rest is too large for the lab. ${SIMULATED}`
      const other = this.#replay(node, turn)
      // What this node has received may tell something about a sender that has no part.
      for (const { from } of turn.received) if (this.#isUnknown(from)) this.#nodes.get(from)?.note()
      if (other !== null) return `${OTHER} ${node.name} ${other}. ${SIMULATED}`
    }
    return `The recording ends here. ${SIMULATED}`
  }

  #noteClock(at: number, time: number): void {
    const { recording } = this.#world
    // A turn that had to wait for a message does not set the clock back.
    this.#clock = Math.max(this.#clock, time)
    const isStretched = Math.abs(recording.clockAt(at) - this.#clock) >= 1
    if (isStretched) recording.clock.push({ at, time: this.#clock })
  }

  #isUnknown(name: Name): boolean {
    return this.#nodes.get(name)?.health === 'unknown'
  }

  #replay(node: Node<T>, { kind, stop }: ReplayTurn): string | null {
    const { recording, now: at } = this.#world
    const { name } = node
    let other: string | null = null
    if (kind === 'start') {
      const isAgain = recording.power.some((each) => each.node === name)
      if (isAgain) recording.power.push({ at, node: name, isOn: true })
      node.start()
      // No core can start from this state, so the real one did not stop here.
      if (!node.isUp) other = `cannot start: ${recording.assertions.pop()?.sentence}`
    } else if (kind === 'end') {
      recording.power.push({ at, node: name, isOn: false, stop })
      node.crash()
    } else {
      node.enter(() => {
        other = node.process.replay?.step() ?? null
      })
    }
    node.note()
    return other
  }

  #next() {
    let first: { node: Node<T>; turn: ReplayTurn; at: number; waits: boolean } | null = null
    for (const node of this.#nodes.values()) {
      const turn = node.process.replay?.next ?? null
      if (turn === null) continue
      const at = turn.at + (this.#late.get(node.name) ?? 0)
      if (first !== null && !first.waits && first.at <= at) continue
      const waits = turn.received.some((message) => this.#isToCome(message, at))
      if (first === null || (first.waits && !waits) || (first.waits === waits && at < first.at)) {
        first = { node, turn, at, waits }
      }
    }
    return first
  }

  /** Whether the sender of this message has yet to send it. */
  #isToCome({ name, from }: ReplayTurn['received'][number], at: number): boolean {
    const earlier = this.#sent.get(name)
    if (earlier !== undefined && earlier.end?.arrived !== true) return false
    const sender = this.#nodes.get(from)
    const next = sender?.process.replay?.next ?? null
    if (sender === undefined || next === null) return false
    if (!sender.isUp) return !this.#late.has(from)
    return next.at + (this.#late.get(from) ?? 0) <= at + (earlier ? REPEAT_MS : MAX_SKEW_MS)
  }

  send(envelope: Envelope<T['message']>): void {
    const { recording, now, protocol } = this.#world
    const path = [
      { at: now, progress: 0 },
      { at: now + FLIGHT_MS, progress: 1 },
    ]
    const flight = { id: recording.flights.length + 1, ...envelope, path, end: null }
    recording.flights.push(flight)
    this.#sent.set(protocol.messageKey?.(envelope) ?? '', flight)
  }

  #arrives(flight: Flight<T['message']>): void {
    if (flight.end?.arrived === true) return
    const { now: at } = this.#world
    flight.path = [
      { at: sentAt(flight), progress: 0 },
      { at, progress: 1 },
    ]
    flight.end = { at, arrived: true }
  }

  #settle(): void {
    const { flights } = this.#world.recording
    for (;;) {
      const flight = flights[this.#settled]
      if (flight === undefined || sentAt(flight) + LOST_MS > this.#shown) return
      // Nobody knows what became of a message to a node without a part, so it is not drawn as lost on the way.
      const way = this.#isUnknown(flight.to) ? 1 : 0.5
      flight.end ??= { at: sentAt(flight) + FLIGHT_MS * way, arrived: false }
      this.#settled += 1
    }
  }

  /** The messages that are in flight. */
  get flying(): readonly Flight<T['message']>[] {
    return this.#world.recording.flights.slice(this.#settled).filter(({ end }) => end === null)
  }
}
