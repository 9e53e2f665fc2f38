import assert from 'node:assert/strict'
import type { Host } from '../solution/globals.ts'
import type { Solution } from '../solution/solution.ts'
import { UsageError } from '../solution/usage-error.ts'
import { changedKeys } from './changed-keys.ts'
import { BYTE_LIMIT, FLOOD, LeakyBucket } from './flood.ts'
import { ioOf } from './io.ts'
import type { Cluster, Failure, Judge, Rule } from './judge.ts'
import { Node } from './node.ts'
import type { Message, Request } from './step.ts'
import { failureOf } from './thrown.ts'
import { type Cause, TraceEntry } from './trace.ts'

const MAX_EFFECTS = 5_000
const DISK_BYTES_PER_WORK = 100
const MESSAGE_BYTES_PER_WORK = 1000

interface WorldOptions<J> {
  readonly solution: Solution
  readonly ids: readonly string[]
  readonly seed: number
  readonly isTraced: boolean
  createJudge(cluster: Cluster): J
}

/** Runs a copy of the learner's file on each node, one handler at a time. After the first failure, nothing runs. */
export class World<J extends Judge = Judge> implements Cluster, Host {
  readonly ids: readonly string[]
  readonly nodes: readonly Node[]
  readonly judge: J
  /** What the nodes have sent, in order. */
  readonly messages: Message[] = []
  readonly trace: TraceEntry[] | null
  readonly nulledNumbers: Set<string> | null
  /** Unlike the number of messages, their size is also limited before the liveness phase, because all are kept. */
  readonly sentBytes = new LeakyBucket(BYTE_LIMIT)
  failure: Failure | null = null
  /** The cost of this run, which is the same on every machine. Each handler counts 1, and large disks and messages count extra. */
  work = 0
  /** The step that is being taken. */
  stepId = 0
  /** Whether the last handler has done anything to the outside. */
  hasActed = false

  readonly #solution: Solution
  #active: Node
  #entry: TraceEntry | null = null
  #effects = 0
  #crashAfter: number | null = null
  /** The first call that the crash in this step has prevented. */
  #missedCall: string | null = null

  constructor({ solution, ids, seed, isTraced, createJudge }: WorldOptions<J>) {
    this.#solution = solution
    this.ids = ids
    this.nodes = ids.map((id, place) => new Node(id, seed * 8 + place))
    this.#active = this.nodes[0] ?? assert.fail('a cluster needs a node')
    this.trace = isTraced ? [] : null
    this.nulledNumbers = isTraced ? new Set() : null
    this.judge = createJudge(this)
    for (const node of this.nodes) this.#start(node, { kind: 'start' })
  }

  node(id: string): Node {
    return this.nodes[this.ids.indexOf(id)] ?? assert.fail(`there is no node ${id}`)
  }

  // What can happen to a node.

  deliver(message: Message, crashAfter: number | null = null): void {
    const node = this.node(message.to)
    message.arrivals += 1
    node.hasReceived = true
    this.#run(node, { kind: 'message', message, isCopy: message.arrivals > 1 }, crashAfter, () =>
      node.handlers?.onMessage(message.from, JSON.parse(message.json)),
    )
  }

  ask(node: Node, request: Request, crashAfter: number | null = null): void {
    this.#run(node, { kind: 'request', request }, crashAfter, () => this.judge.ask(node, request))
  }

  /** Fires the next timer of the node, and further ones until the node acts or `ms` have passed on its clock. */
  fireTimers(node: Node, ms: number, crashAfter: number | null = null): void {
    const end = node.clock + ms
    this.#run(node, { kind: 'timer' }, crashAfter, () => {
      do {
        const name = node.takeTimer()
        if (name === null) return
        if (this.#entry !== null) this.#entry.timer = name
        this.#effects = 0
        node.handlers?.onTimer(name)
      } while (!this.hasActed && node.clock < end && this.failure === null)
    })
  }

  restart(node: Node): void {
    if (this.failure !== null) return
    this.#start(node, { kind: 'restart', disk: node.disk, missedCall: this.#missedCall })
  }

  #start(node: Node, cause: Cause): void {
    node.timers.clear()
    node.handlers = null
    const io = Object.assign(ioOf(node, this.ids, this), this.judge.start(node))
    this.#run(node, cause, null, () => {
      node.handlers = this.#solution.start(io, this)
    })
  }

  /** After a crash in its middle, the handler still runs to its end, but without any effect. */
  #run(node: Node, cause: Cause, crashAfter: number | null, handler: () => void): void {
    if (this.failure !== null) return
    const entry = this.trace === null ? null : new TraceEntry(node.id, cause)
    const stateBefore = entry === null ? undefined : this.judge.describe?.(node)
    this.work += 1
    this.hasActed = false
    this.#active = node
    this.#entry = entry
    this.#effects = 0
    this.#crashAfter = crashAfter
    this.#missedCall = null
    try {
      handler()
      if (this.#missedCall === null) this.judge.inspect?.(node)
    } catch (error) {
      this.failure ??= failureOf(error, node.id, cause.kind === 'start')
    }
    if (entry !== null) {
      const state = this.judge.describe?.(node)
      if (state !== stateBefore && cause.kind !== 'start') entry.newState = state ?? null
      if (!entry.isIdle || this.failure !== null) this.trace?.push(entry)
    }
    if (crashAfter !== null) this.restart(node)
  }

  // What the running node can do.

  send(to: string, type: string, json: string): void {
    if (!this.#survives(`send(${to}, ${type})`)) return
    if (!this.sentBytes.add(json.length)) return this.fail(FLOOD, BYTE_LIMIT.text)
    this.work += Math.floor(json.length / MESSAGE_BYTES_PER_WORK)
    const from = this.#active.id
    const message = { from, to, type, json, sentBy: this.stepId, arrivals: 0, isLost: false }
    this.hasActed = true
    this.messages.push(message)
    this.#entry?.sent.push(message)
  }

  persist(json: string): void {
    this.work += Math.floor(json.length / DISK_BYTES_PER_WORK)
    const { disk } = this.#active
    const call =
      this.trace === null || json === disk ? 'persist()' : `persist(${changedKeys(disk, json)})`
    // A node that saves the same at every tick has not acted.
    if (json === disk) this.#survives(call)
    else if (this.effect(call)) this.#active.disk = json
  }

  setTimer(name: string, ms: number): void {
    this.#active.setTimer(name, ms)
    if (this.#entry?.timersSet.includes(name) === false) this.#entry.timersSet.push(name)
  }

  effect(call: string): boolean {
    if (!this.#survives(call)) return false
    this.hasActed = true
    this.#entry?.calls.push(call)
    return true
  }

  #survives(call: string): boolean {
    this.#effects += 1
    if (this.#effects > MAX_EFFECTS) {
      const sentence = `One handler calls io more than ${MAX_EFFECTS} times, as in an endless loop.`
      this.stop(new UsageError(sentence))
    }
    if (this.#crashAfter === null || this.#effects <= this.#crashAfter) return true
    this.hasActed = true
    this.#missedCall ??= call
    return false
  }

  now(): number {
    return this.#active.clock
  }

  random(): number {
    return this.#active.random.next()
  }

  print(values: readonly unknown[]): void {
    if (this.#missedCall === null) this.#entry?.print(values)
  }

  // How a run ends.

  fail(rule: Rule, text: string): void {
    this.failure ??= { rule, text }
  }

  /** The usage error replaces a rule that this handler has broken, because it is the likely cause. */
  stop(usageError: UsageError): never {
    this.failure = failureOf(usageError, this.#active.id, false)
    throw usageError
  }
}
