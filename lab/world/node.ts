import type { ProcessIncarnation } from './incarnation.ts'
import { Machine } from './machine.ts'
import type { Envelope, Host, Name, Process, Protocol, Types } from './process.ts'
import type { Health, Recording } from './recording.ts'
import type { Scheduler } from './scheduler.ts'

/** What a node needs of its world. */
export interface NodeEnvironment<T extends Types> {
  readonly now: number
  readonly scheduler: Scheduler
  readonly recording: Recording<T>
  readonly protocol: Protocol<T>
  /** The node whose code runs, or ran last. */
  active: Name
  send(envelope: Envelope<T['message']>): void
}

/** A machine that runs a process of the protocol. The recording gets each state that it shows. */
export class Node<T extends Types> extends Machine {
  readonly name: Name
  readonly process: Process<T>
  readonly #random: () => number
  readonly #world: NodeEnvironment<T>
  #hasStopped = false
  #isUnknown: boolean

  constructor(name: Name, process: Process<T>, random: () => number, world: NodeEnvironment<T>) {
    super(world.scheduler)
    this.name = name
    this.process = process
    this.#random = random
    this.#world = world
    this.#isUnknown = process.replay?.next === null
    this.note()
  }

  get health(): Health {
    if (this.incarnation !== null) return this.incarnation.isPaused ? 'paused' : 'up'
    if (this.#isUnknown) return 'unknown'
    return this.#hasStopped ? 'stopped' : 'down'
  }

  /** Records the present state if it has changed. */
  note(): void {
    const { recording, now } = this.#world
    const moments = recording.moments.get(this.name) ?? []
    recording.moments.set(this.name, moments)
    const [view, health, last] = [this.process.view(), this.health, moments.at(-1)]
    if (last?.view === view && last.health === health) return
    moments.push({ at: now, health, view })
  }

  wipe(): void {
    this.#world.active = this.name
    this.crash()
    this.process.wipe()
    this.start()
  }

  protected override boot(incarnation: ProcessIncarnation): void {
    this.#hasStopped = false
    this.#isUnknown = false
    this.process.start(this.#hostOf(incarnation))
  }

  protected override forget(): void {
    this.process.die()
  }

  protected override run(work: () => void): void {
    this.#world.active = this.name
    try {
      work()
    } catch (error) {
      // An assertion of the core has failed, so it stops before a wrong state reaches its disk.
      if (!(error instanceof Error)) throw error
      const { recording, now } = this.#world
      recording.assertions.push({ at: now, node: this.name, sentence: error.message })
      this.#hasStopped = true
      this.crash()
    }
    this.note()
  }

  #hostOf(incarnation: ProcessIncarnation): Host<T> {
    const { name } = this
    const world = this.#world
    return {
      now: () => world.now,
      random: this.#random,
      after: (delay, run) => void incarnation.after(delay, run),
      send: (to, message) => world.send({ from: name, to, message }),
      emit: (event) => world.recording.events.push({ at: world.now, node: name, event }),
    }
  }
}
