import { FLOOD, LeakyBucket, MESSAGE_LIMIT } from './flood.ts'
import type { Judge } from './judge.ts'
import type { Node } from './node.ts'
import type { Action, Message, Request, Step } from './step.ts'
import { TraceEntry } from './trace.ts'
import type { World } from './world.ts'

const DELAY_MS = 5
/** A partition ends early if simulating it costs more than this. */
const MAX_WORK_OF_PARTITION = 400_000
const MAX_KEPT_STEPS = 300

interface LivenessOptions {
  readonly seed: number
  /** Whether the run has had random steps. Then the messages that are still on their way are lost. */
  readonly followsFaults: boolean
  /** False: slowness already counts as a lack of progress. That is much cheaper, and serves only for shrinking. */
  readonly hasFullTimeout: boolean
}

/** The end of a run, without random faults: all clocks run at the same speed, and every message takes 5 ms. */
export class LivenessPhase<J extends Judge = Judge> {
  readonly world: World<J>
  readonly options: LivenessOptions
  /** Its beginning as steps, so that a rule that is broken here can be shrunk like any other. */
  readonly steps: Step[] = []
  /** Milliseconds since it began. */
  now = 0
  /** What was slow, and what to change. */
  advice: string | null = null
  readonly #inFlight: { readonly message: Message; readonly due: number }[] = []
  readonly #sentMessages = new LeakyBucket(MESSAGE_LIMIT)

  constructor(world: World<J>, options: LivenessOptions) {
    this.world = world
    this.options = options
    if (options.followsFaults) {
      for (const message of world.messages.splice(0)) message.isLost = true
    }
    this.#collectMessages()
  }

  /** Says in the diagram what the network does from here on. */
  announce(node: string, text: string): void {
    if (this.world.failure !== null) return
    this.world.trace?.push(new TraceEntry(node, { kind: 'notice', text }))
  }

  ask(node: Node, request: Request): void {
    this.world.ask(node, request)
    this.#finishStep(node.id, { kind: 'ask', request })
  }

  /** True as soon as `isDone()` or a rule is broken. False after `ms`. */
  runUntil(ms: number, isDone: () => boolean): boolean {
    const end = this.now + ms
    const running = this.world.nodes.filter(({ condition }) => condition !== 'paused')
    while (this.world.failure === null && !isDone()) {
      let wait = (this.#inFlight[0]?.due ?? Number.POSITIVE_INFINITY) - this.now
      let timesOut: Node | null = null
      for (const node of running) {
        const left = node.nextDue() - node.clock
        if (left >= wait) continue
        wait = left
        timesOut = node
      }
      const isOver = this.now + wait > end
      if (isOver) wait = end - this.now
      this.now += wait
      this.#sentMessages.leak(wait)
      this.world.sentBytes.leak(wait)
      for (const node of running) node.clock += wait
      if (isOver) return false
      if (timesOut === null) this.#deliverNext()
      else this.#fireTimer(timesOut)
    }
    return true
  }

  /** Cuts one node off from the others, for so long or until `isDone()`. The seed chooses the node. */
  cutOff(minutes: number, isDone = () => false): void {
    const node = this.world.nodes[this.options.seed % this.world.nodes.length]
    if (node === undefined || isDone()) return
    node.condition = 'cut off'
    this.announce(node.id, `is cut off for up to ${minutes} minutes`)
    this.runUntil(minutes * 60_000, () => isDone() || this.world.work > MAX_WORK_OF_PARTITION)
    node.condition = 'up'
  }

  #fireTimer(node: Node): void {
    this.world.fireTimers(node, 0)
    if (this.world.hasActed) this.#finishStep(node.id, { kind: 'wait' })
  }

  #deliverNext(): void {
    const { world } = this
    const message = this.#inFlight.shift()?.message
    if (message === undefined) return
    message.isLost ||= world.node(message.to).condition !== 'up'
    if (message.isLost) return
    world.deliver(message)
    this.#finishStep(message.to, { kind: 'deliver', message })
  }

  #finishStep(node: string, action: Action): void {
    const id = this.world.stepId
    if (this.steps.length < MAX_KEPT_STEPS) this.steps.push({ id, node, action, crashAfter: null })
    this.#collectMessages()
  }

  #collectMessages(): void {
    const { world } = this
    world.stepId += 1
    if (world.messages.length === 0) return
    for (const message of world.messages.splice(0)) {
      message.isLost = world.node(message.from).condition === 'cut off'
      this.#inFlight.push({ message, due: this.now + DELAY_MS })
      if (!this.#sentMessages.add(1)) world.fail(FLOOD, MESSAGE_LIMIT.text)
    }
  }
}
