// Makes a run up. Each seed has its own mixture of faults, and most faults come just after something has changed.
// A small change of a number here can hide a rare mistake, so run `npm test -- exercises/` afterwards.
import type { Mixture } from '../exercise.ts'
import { Random } from '../simulation/random.ts'
import type { Action, Message } from '../simulation/step.ts'
import type { World } from '../simulation/world.ts'
import { Run, type Setup } from './run.ts'

const MAX_STEPS = 400
const MAX_ECHOES = 20
const RECENT_MESSAGES = 12

export function explore(setup: Setup): Run {
  return new Explorer(setup).explore()
}

function mixtureOf({ stage, size }: Setup, random: Random): Mixture {
  const isLate = stage.features.includes('late messages')
  return {
    partition: random.pick([0.01, 0.04]),
    strike: random.pick([0.05, 0.2, 0.5]),
    earlyTimer: random.pick([0.01, 0.05, 0.25]),
    request: stage.features.includes('requests') ? random.pick([0.03, 0.1, 0.25]) : 0,
    lose: random.pick([0, 0, 0.15]),
    reorder: isLate ? random.pick([0, 0.3, 1]) : 0,
    stale: isLate ? random.pick([0, 0.05, 0.2]) : 0,
    crash: stage.features.includes('crashes') ? random.pick([0.04, 0.15, 0.4]) : 0,
    duplicate: isLate ? random.pick([0, 0, 0, 0.5]) : 0,
    echo: isLate ? random.pick([0, 0.5]) : 0,
    rivals: random.pick([2, size]),
    ...(stage.mixtures && random.pick(stage.mixtures)),
  }
}

class Explorer {
  readonly #run: Run
  readonly #world: World
  readonly #random: Random
  readonly #mixture: Mixture
  readonly #rivals: readonly string[]
  /** The nodes that may crash. */
  readonly #fragile: readonly string[]
  /** The side of the partition whose messages arrive. */
  #side: readonly string[]
  /** The other side. Its turn comes when the first has nothing more to say. */
  #nextSide: readonly string[] | null = null
  #inFlight: Message[] = []
  #messagesSeen = 0
  #stepsWanted: number

  constructor(setup: Setup) {
    this.#run = new Run(setup)
    this.#world = this.#run.world
    const { ids } = this.#world
    this.#random = new Random(~setup.seed)
    this.#mixture = mixtureOf(setup, this.#random)
    this.#rivals = ids.slice(0, this.#mixture.rivals)
    this.#fragile = this.#random.chance(0.7) ? [this.#random.pick(ids)] : ids
    this.#side = ids
    this.#stepsWanted = setup.stage.steps
  }

  explore(): Run {
    const { steps, world } = this.#run
    while (steps.length < Math.min(this.#stepsWanted, MAX_STEPS) && world.failure === null) {
      if (this.#mixture.endsAtTurningPoint && world.judge.turningPoint !== null) break
      this.#disturb()
      this.#updateInFlight()
      this.#takeNextStep()
    }
    return this.#run.finish()
  }

  #disturb(): void {
    const random = this.#random
    const { judge, ids } = this.#world
    const target = judge.turningPoint
    judge.turningPoint = null
    if (target !== null && random.chance(this.#mixture.strike)) {
      for (let left = random.pick([0, 1, 1, 3]); left > 0; left -= 1) this.#ask([target])
      if (random.chance(this.#mixture.echo)) this.#echo(target)
      this.#partition([target])
    } else if (random.chance(this.#mixture.partition)) {
      this.#partition(random.chance(0.3) ? [] : [random.pick(ids)])
    }
  }

  /** The node gets its old messages again, and its answers are lost. */
  #echo(node: string): void {
    const { messages } = this.#world
    const old = messages.filter(({ to, arrivals }) => to === node && arrivals > 0)
    const distinct = new Map(old.map((message) => [message.from + message.json, message]))
    const echoes = [...distinct.values()].slice(-MAX_ECHOES)
    const sentBefore = messages.length
    for (const message of echoes) this.#deliver(message)
    for (const answer of messages.slice(sentBefore)) answer.isLost = true
    this.#stepsWanted += echoes.length
  }

  #partition(minority: string[]): void {
    const { ids } = this.#world
    if (ids.length === 5 && this.#random.chance(0.6)) minority.push(this.#random.pick(ids))
    this.#side = minority
    this.#nextSide = ids.filter((id) => !minority.includes(id))
  }

  #updateInFlight(): void {
    const { messages } = this.#world
    const { lose, keepsRivalsApart } = this.#mixture
    for (const message of messages.slice(this.#messagesSeen)) {
      if (this.#random.chance(lose)) continue
      if (!keepsRivalsApart || !isWithin(this.#rivals, message)) this.#inFlight.push(message)
    }
    this.#messagesSeen = messages.length
    const canArrive = (message: Message) =>
      message.arrivals === 0 && !message.isLost && isWithin(this.#side, message)
    if (this.#nextSide !== null && !this.#inFlight.some(canArrive)) {
      this.#side = this.#nextSide
      this.#nextSide = null
    }
    this.#inFlight = this.#inFlight.filter(canArrive)
  }

  #takeNextStep(): void {
    const random = this.#random
    const { crash, stale, request, earlyTimer, reorder } = this.#mixture
    const { messages, ids, judge } = this.#world
    if (random.chance(crash / 4)) return this.#take(random.pick(this.#fragile), { kind: 'crash' })
    if (messages.length > 0 && random.chance(stale)) {
      const earlier = random.chance(0.5) ? messages : messages.slice(-RECENT_MESSAGES)
      return this.#deliver(random.pick(earlier))
    }
    if (random.chance(request) && this.#ask(ids)) return
    if (random.chance(earlyTimer)) return this.#take(this.#rivalAmong(ids), { kind: 'wait' })
    const oldest = this.#inFlight[0]
    if (oldest !== undefined) {
      return this.#deliver(random.chance(reorder) ? random.pick(this.#inFlight) : oldest)
    }
    const leader = random.chance(0.7) ? judge.leaderAmong?.(this.#side) : undefined
    this.#take(leader ?? this.#rivalAmong(this.#side), { kind: 'wait' })
  }

  /** Any of these nodes if none is a rival. */
  #rivalAmong(ids: readonly string[]): string {
    return this.#random.any(ids.filter((id) => this.#rivals.includes(id))) ?? this.#random.pick(ids)
  }

  /** False: none of these nodes can be asked now. */
  #ask(among: readonly string[]): boolean {
    if (!this.#run.setup.stage.features.includes('requests')) return false
    const next = this.#world.judge.nextRequest(among, this.#random)
    if (next !== null) this.#take(next.node, { kind: 'ask', request: next.request })
    return next !== null
  }

  #deliver(message: Message): void {
    this.#take(message.to, { kind: 'deliver', message }, message)
    if (message.arrivals !== 1 || this.#world.failure !== null) return
    if (this.#random.chance(this.#mixture.duplicate)) this.#deliver(message)
  }

  #take(node: string, action: Action, message: Message | null = null): void {
    const mayCrash = action.kind !== 'crash' && this.#fragile.includes(node)
    const crashes = mayCrash && this.#random.chance(this.#mixture.crash / this.#fragile.length)
    const crashAfter = crashes ? this.#random.pick([0, 1, 1, 2, 2, 3]) : null
    this.#run.take({ id: this.#run.steps.length + 1, node, action, crashAfter }, message)
  }
}

function isWithin(nodes: readonly string[], { from, to }: Message): boolean {
  return nodes.includes(from) && nodes.includes(to)
}
