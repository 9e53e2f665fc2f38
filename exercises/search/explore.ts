// Makes a run up. Each seed has its own fault profile, and most faults come just after something has changed.
// A small change of a number here can hide a rare mistake, so run `npm test -- exercises/` afterwards.
import type { FaultProfile } from '../exercise.ts'
import { Random } from '../simulation/random.ts'
import type { Action, Message } from '../simulation/step.ts'
import type { World } from '../simulation/world.ts'
import { Run, type Setup } from './run.ts'

const MAX_STEPS = 400
const MAX_REDELIVERIES = 20
const RECENT_MESSAGES = 12

export function explore(setup: Setup): Run {
  return new Explorer(setup).explore()
}

function faultProfileOf({ stage, size }: Setup, random: Random): FaultProfile {
  const isLate = stage.features.includes('late messages')
  return {
    partitionProbability: random.pick([0.01, 0.04]),
    isolationProbability: random.pick([0.05, 0.2, 0.5]),
    earlyTimeoutProbability: random.pick([0.01, 0.05, 0.25]),
    requestProbability: stage.features.includes('requests') ? random.pick([0.03, 0.1, 0.25]) : 0,
    lossProbability: random.pick([0, 0, 0.15]),
    reorderProbability: isLate ? random.pick([0, 0.3, 1]) : 0,
    staleMessageProbability: isLate ? random.pick([0, 0.05, 0.2]) : 0,
    crashProbability: stage.features.includes('crashes') ? random.pick([0.04, 0.15, 0.4]) : 0,
    duplicateProbability: isLate ? random.pick([0, 0, 0, 0.5]) : 0,
    redeliveryProbability: isLate ? random.pick([0, 0.5]) : 0,
    rivals: random.pick([2, size]),
    ...(stage.faultProfiles && random.pick(stage.faultProfiles)),
  }
}

class Explorer {
  readonly #run: Run
  readonly #world: World
  readonly #random: Random
  readonly #profile: FaultProfile
  readonly #rivals: readonly string[]
  /** The nodes that may crash. */
  readonly #crashable: readonly string[]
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
    this.#profile = faultProfileOf(setup, this.#random)
    this.#rivals = ids.slice(0, this.#profile.rivals)
    this.#crashable = this.#random.chance(0.7) ? [this.#random.pick(ids)] : ids
    this.#side = ids
    this.#stepsWanted = setup.stage.steps
  }

  explore(): Run {
    const { steps, world } = this.#run
    while (steps.length < Math.min(this.#stepsWanted, MAX_STEPS) && world.failure === null) {
      if (this.#profile.endsAtTurningPoint && world.judge.turningPoint !== null) break
      this.#injectPartition()
      this.#updateInFlight()
      this.#takeNextStep()
    }
    return this.#run.finish()
  }

  #injectPartition(): void {
    const random = this.#random
    const { judge, ids } = this.#world
    const target = judge.turningPoint
    judge.turningPoint = null
    if (target !== null && random.chance(this.#profile.isolationProbability)) {
      for (let left = random.pick([0, 1, 1, 3]); left > 0; left -= 1) this.#ask([target])
      if (random.chance(this.#profile.redeliveryProbability)) this.#redeliver(target)
      this.#partition([target])
    } else if (random.chance(this.#profile.partitionProbability)) {
      this.#partition(random.chance(0.3) ? [] : [random.pick(ids)])
    }
  }

  /** The node gets its old messages again, and its answers are lost. */
  #redeliver(node: string): void {
    const { messages } = this.#world
    const old = messages.filter(({ to, arrivals }) => to === node && arrivals > 0)
    const distinct = new Map(old.map((message) => [message.from + message.json, message]))
    const copies = [...distinct.values()].slice(-MAX_REDELIVERIES)
    const sentBefore = messages.length
    for (const message of copies) this.#deliver(message)
    for (const answer of messages.slice(sentBefore)) answer.isLost = true
    this.#stepsWanted += copies.length
  }

  #partition(minority: string[]): void {
    const { ids } = this.#world
    if (ids.length === 5 && this.#random.chance(0.6)) minority.push(this.#random.pick(ids))
    this.#side = minority
    this.#nextSide = ids.filter((id) => !minority.includes(id))
  }

  #updateInFlight(): void {
    const { messages } = this.#world
    const { lossProbability, keepsRivalsApart } = this.#profile
    for (const message of messages.slice(this.#messagesSeen)) {
      if (this.#random.chance(lossProbability)) continue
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
    const profile = this.#profile
    const { messages, ids, judge } = this.#world
    if (random.chance(profile.crashProbability / 4))
      return this.#take(random.pick(this.#crashable), { kind: 'crash' })
    if (messages.length > 0 && random.chance(profile.staleMessageProbability)) {
      const earlier = random.chance(0.5) ? messages : messages.slice(-RECENT_MESSAGES)
      return this.#deliver(random.pick(earlier))
    }
    if (random.chance(profile.requestProbability) && this.#ask(ids)) return
    if (random.chance(profile.earlyTimeoutProbability))
      return this.#take(this.#rivalAmong(ids), { kind: 'wait' })
    const oldest = this.#inFlight[0]
    if (oldest !== undefined) {
      return this.#deliver(
        random.chance(profile.reorderProbability) ? random.pick(this.#inFlight) : oldest,
      )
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
    if (this.#random.chance(this.#profile.duplicateProbability)) this.#deliver(message)
  }

  #take(node: string, action: Action, message: Message | null = null): void {
    const mayCrash = action.kind !== 'crash' && this.#crashable.includes(node)
    const crashes =
      mayCrash && this.#random.chance(this.#profile.crashProbability / this.#crashable.length)
    const crashAfter = crashes ? this.#random.pick([0, 1, 1, 2, 2, 3]) : null
    this.#run.take({ id: this.#run.steps.length + 1, node, action, crashAfter }, message)
  }
}

function isWithin(nodes: readonly string[], { from, to }: Message): boolean {
  return nodes.includes(from) && nodes.includes(to)
}
