import { Random } from '../../../lab/world/random.ts'
import type { Operation } from '../linearizability/history.ts'
import type { NodeProcess } from './node-process.ts'
import { nameOf } from './plan.ts'
import type { Answer, Call } from './workload.ts'
import type { World } from './world.ts'

/** One attempt is given up after this, in milliseconds. */
const ATTEMPT_TIMEOUTS_MS = [500, 2_000, 6_000] as const
/** Longer than a node lets a call wait. */
const PATIENT_MS = 15_000
/** A request without an answer is given up after so many attempts, while troubles last. */
const MAX_ATTEMPTS = 8
const RETRY_MS = 250

/** What a client has under way, as the history will show it. */
interface PendingOperation {
  call: Call
  readonly since: number
  attempts: number
  /** One of the attempts may still take effect. */
  isDoubtful: boolean
  /** The only node that is asked, and only once. */
  readonly only: NodeProcess | undefined
}

/** Sends one request after another to any node, and repeats those that were not answered. */
export class Client {
  readonly name: string
  readonly history: Operation<unknown, unknown>[] = []
  readonly #world: World
  readonly #random: Random
  readonly #clientId: string | null
  #requestId = 0
  #pending: PendingOperation | null = null
  #phase: 'busy' | 'reading' | 'done' = 'busy'
  #onIdle: (isAnswered: boolean) => void = () => undefined

  constructor(world: World, number: number) {
    this.name = `c${number}`
    this.#world = world
    this.#random = new Random(world.plan.seed, `client ${number}`)
    const hex = number.toString(16).padStart(12, '0')
    const plain = this.#random.chance(world.plan.clients.plain)
    this.#clientId =
      plain || !world.workload.hasRequestIds ? null : `00000000-0000-4000-8000-${hex}`
  }

  /** Nothing that changes anything is under way. */
  get isSettled(): boolean {
    return this.#pending === null || this.#world.workload.isRead(this.#pending.call.input)
  }

  get isIdle(): boolean {
    return this.#pending === null
  }

  start(): void {
    const { workload, plan } = this.#world
    const next = () => workload.input(this.#random, plan.clients, this.name)
    this.#later(() => this.#ask(this.#phase === 'busy' ? next() : workload.read))
  }

  /** Only reads from now on. What is under way is repeated until it is answered. */
  settle(): void {
    this.#phase = 'reading'
  }

  /** Asks nothing new. */
  finish(): void {
    this.#phase = 'done'
  }

  /** One more request, once all is well; `done` when it is answered. */
  probe(done: () => void): void {
    this.#onIdle = done
    this.#ask(this.#world.workload.probe(this.name))
  }

  /** One attempt at this node, with all the time that the node allows. */
  askOnce(node: NodeProcess, input: unknown, done: (isAnswered: boolean) => void): void {
    this.#onIdle = done
    this.#ask(input, node)
  }

  #later(run: () => void): void {
    const { scheduler, plan } = this.#world
    scheduler.after(this.#random.waiting(plan.clients.pause), () => {
      if (this.#phase !== 'done') run()
    })
  }

  #ask(input: unknown, only?: NodeProcess): void {
    const { scheduler } = this.#world
    let identity: Call['identity'] = null
    if (this.#clientId !== null && !this.#world.workload.isRead(input)) {
      this.#requestId += 1
      identity = { clientId: this.#clientId, requestId: this.#requestId }
    }
    const since = scheduler.now
    const call = { input, identity, triedFrom: 0 }
    this.#pending = { call, since, attempts: 0, isDoubtful: false, only }
    this.#attempt(this.#pending)
  }

  #attempt(asking: PendingOperation): void {
    const { world, random } = { world: this.#world, random: this.#random }
    asking.attempts += 1
    let over = false
    const settle = (answer: Answer) => {
      if (over) return
      over = true
      if (this.#pending === asking) this.#answered(asking, answer)
    }
    const timeoutMs = asking.only ? PATIENT_MS : random.pick(ATTEMPT_TIMEOUTS_MS)
    world.scheduler.after(timeoutMs, () => settle({ kind: 'unknown' }))
    const node = asking.only ?? random.any(world.reachable)
    if (node === undefined) return
    const { call } = asking
    // What is applied now is before the first attempt in the log.
    const first = (node.server?.raft.lastApplied ?? 0) + 1
    asking.call = { ...call, triedFrom: call.triedFrom || first }
    const to = nameOf(node.id)
    world.call(this.name, to, () => {
      const back = (answer: Answer) => world.call(to, this.name, () => settle(answer))
      node.serve(call, timeoutMs, back)
    })
  }

  #answered(asking: PendingOperation, answer: Answer): void {
    const { call } = asking
    if (answer.kind === 'done') {
      this.#record(asking, answer.output)
      return
    }
    const reads = this.#world.workload.isRead(call.input)
    if (answer.kind === 'unknown' && !reads) asking.isDoubtful = true
    const mayRepeat = reads || call.identity !== null || !asking.isDoubtful
    const patient = this.#world.isHealed || asking.attempts < MAX_ATTEMPTS
    if (mayRepeat && patient && asking.only === undefined) {
      this.#world.count('attempts repeated')
      this.#world.scheduler.after(this.#random.between(0, RETRY_MS), () => this.#attempt(asking))
    } else this.#record(asking, null)
  }

  #record({ call, since, isDoubtful }: PendingOperation, output: unknown): void {
    const { checks, scheduler } = this.#world
    const { input, identity } = call
    const { now } = scheduler
    const at = { client: this.name, call: since, input, output }
    const reads = this.#world.workload.isRead(input)
    if (output !== null) {
      this.#world.count('acknowledged')
      this.history.push({ ...at, return: now })
      if (identity !== null)
        checks.durability.acknowledge(identity.clientId, identity.requestId, now)
    } else if (isDoubtful) {
      this.#world.count('unknown')
      this.history.push({ ...at, return: null })
    } else {
      this.#world.count('refused')
      if (!reads) this.history.push({ ...at, return: now, refused: true })
      if (identity !== null) checks.exactlyOnce.refused(identity.clientId, identity.requestId)
    }
    this.#world.trace(() => `${this.name} ${JSON.stringify(input)} ${JSON.stringify(output)}`)
    this.#pending = null
    this.#onIdle(output !== null)
    this.start()
  }
}
