import assert from 'node:assert/strict'
import { messageOf } from '../../../common/errors.ts'
import { lossesOf } from '../../../common/operator/guard.ts'
import type { Finding, Step } from '../../../common/operator/maintenance.ts'
import {
  describeSituation,
  PICTURE_NODES,
  type Situation,
} from '../../../test/support/situations.ts'
import { type Assessment, assess, nodesWithData } from '../assessment.ts'
import type { ClusterDescription } from '../description.ts'
import { diagnose } from '../diagnosis.ts'
import { planRepair, replacementAfter } from '../plan.ts'
import { NEW_LOG_BYTES, NO_ROOM, type Plan, type Repair } from '../plan-parts.ts'
import { COORDINATOR, PARTICIPANTS } from './cores.ts'
import { CURRENT, FOREIGN, MB } from './disks.ts'
import {
  bytesOf,
  change,
  coresOf,
  keyOf,
  loggedBy,
  nodeOf,
  nodesOf,
  picturesIn,
  remembered,
  start,
  stop,
  type World,
  worldOf,
} from './model.ts'
import { carryOut, obey, restore } from './model-steps.ts'
import { type Place, summarizeModelDisk, surveyOf } from './model-survey.ts'

const MAX_LINES = 200
/** A position that was followed to its end is not followed again. At most about this many are remembered. */
const MAX_REMEMBERED = 2_000_000

/** What is checked. A test puts a fault in by replacing a part. */
export const PRODUCT = {
  survey: surveyOf,
  assess: (description: ClusterDescription) => assess(description),
  diagnose,
  planRepair,
  guard: lossesOf,
}

/**
 * What no survey can know. WRONG-DISKS.md names the same.
 *
 * - `forgotten`: no sound disk knows of the last commits, so their loss cannot be named.
 * - `two-clusters`: too few disks of this cluster are left to prove it the right one, so `doctor` may recommend a loss.
 * - `misled`: the coordinator vouches for a wrong disk, because its own is of the same moment or cluster, and a third node
 *   is troubled too. That looks just like a sound cluster in which the last good node is the troubled one.
 */
type Limit = 'forgotten' | 'two-clusters' | 'misled'

function limitsOf(situation: Situation, { coordinator, participants }: World): readonly Limit[] {
  const count = (wanted: string) =>
    Object.values(situation).filter(({ disk }) => disk.endsWith(wanted)).length
  const own = situation[COORDINATOR]?.disk ?? 'sound'
  const remembers = coordinator.disk === 'sound' && coordinator.state === CURRENT.coordinator
  const good = participants.filter((each) => each.disk === 'sound' && isCurrent(each)).length
  const troubled = Object.keys(situation).length
  const limits = {
    forgotten: !remembers && good === 0,
    'two-clusters': count('foreign') > 0 && (remembers ? good === 0 || troubled > 3 : troubled > 1),
    misled: (own === 'foreign' || own === 'old-copy') && count(own) > 1 && troubled > 2,
  }
  return (Object.keys(limits) as Limit[]).filter((limit) => limits[limit])
}

/** Where an operator stands who follows the advice. */
interface Position {
  readonly world: World
  readonly place: Place
  /** `some`: a loss was named and accepted. `cluster`: it was that of a whole cluster, which takes several repairs. */
  readonly accepted: 'none' | 'some' | 'cluster'
}

/** Whether it is the first of the situations that differ only in which participant has which trouble. */
export function isFirstOfItsKind(situation: Situation): boolean {
  const troubles = PARTICIPANTS.map((name) => JSON.stringify(situation[name] ?? ''))
  return troubles.every((trouble, index) => trouble >= (troubles[index + 1] ?? ''))
}

/**
 * Follows the advice from a situation to its end, and checks three properties:
 *
 * 1. No harm: no step takes the last copy of something acknowledged, unless its plan names a loss. And `doctor` recommends
 *    no loss while there is a copy.
 * 2. An end: the advice reaches health, or a picture that a person must upload again. Each piece of it changes something.
 * 3. "Healthy" is true.
 * 4. The guard asks for consent only where its rule says so.
 */
export class Checker {
  readonly #product: typeof PRODUCT
  readonly #done = new Set<string>()
  readonly #assessed = new Map<string, Assessment>()
  #commands: (string | Step)[] = []
  #limits: readonly Limit[] = []

  constructor(product: Partial<typeof PRODUCT> = {}) {
    this.#product = { ...PRODUCT, ...product }
  }

  /** For an operator who sees all disks, and for one in each container. With `triesFrom`, each also begins with every `--from`. */
  check(situation: Situation, triesFrom = true): void {
    const world = worldOf(situation)
    this.#limits = limitsOf(situation, world)
    if (!this.#isNew(`situation ${keyOf(world)} ${triesFrom}`)) return
    this.#assessed.clear()
    if (this.#done.size > MAX_REMEMBERED) this.#done.clear()
    for (const place of [null, ...PICTURE_NODES]) {
      const at = { world, place, accepted: 'none' } as const
      this.#explaining(situation, place, () => this.#follow(at, false))
      if (hasHiddenDamage(world)) this.#explaining(situation, place, () => this.#follow(at, true))
      for (const node of PARTICIPANTS.filter((each) => triesFrom && (place ?? each) === each)) {
        for (const from of [null, ...PARTICIPANTS]) {
          this.#explaining(situation, place, () => {
            const after = this.#take(at, { do: 'repair', node, ...(from && { from }) })
            if (after !== null && after.world !== world) this.#follow(after, false)
          })
        }
      }
    }
  }

  #explaining(situation: Situation, place: Place, check: () => void): void {
    this.#commands = []
    try {
      check()
    } catch (cause) {
      const where = place === null ? 'all disks are seen' : `in the container of ${place}`
      const story = [
        `${describeSituation(situation)}; ${where}`,
        ...this.#commands.map((each) =>
          typeof each === 'string' ? each : Object.values(each).join(' '),
        ),
      ].join('\n  ')
      throw new Error(`${messageOf(cause)}: ${story}`, { cause })
    }
  }

  #isNew(key: string): boolean {
    const { size } = this.#done
    return this.#done.add(`${key} ${this.#limits}`).size > size
  }

  /** Without `verify`, `doctor --verify` is run only when `doctor` has nothing more to say. */
  #follow(first: Position, verify: boolean): void {
    /** The faults that were shown since the world last changed, by the place where they were. */
    let inVain = new Map<Place, Finding>()
    const left = new Set<string>()
    for (let at: Position | null = first; at !== null; ) {
      const { world, place, accepted }: Position = at
      const key = keyOf(world)
      assert(!left.has(key), 'no end: the advice leads back to where it was')
      if (
        inVain.size === 0 &&
        !this.#isNew(`${key} ${place} ${accepted} ${verify && hasHiddenDamage(world)}`)
      )
        return
      assert(this.#commands.length < MAX_LINES, 'no end: the advice goes on and on')
      const fault: Finding | undefined =
        this.#firstFault(at, verify) ?? (verify ? undefined : this.#firstFault(at, true))
      if (fault === undefined) return this.#checkHealth(at)
      let steps: readonly Step[] = fault.next
      if (inVain.has(place)) {
        // The operator has been in the container of every silent node, and none of them could start.
        const lastResort = [...inVain.values()]
          .flatMap(({ alternatives = [] }) => alternatives)
          .find(({ when }) => when.includes('gone for good'))
        assert(inVain.size > 1 && lastResort !== undefined, 'no end: the advice goes in a circle')
        steps = lastResort.steps
      } else {
        this.#checkAdvice(at, fault)
        this.#followAlternatives(at, fault)
      }
      inVain.set(place, fault)
      for (const step of steps) at = at && this.#take(at, step, steps === fault.next)
      if (at === null || keyOf(at.world) === key) continue
      inVain = new Map()
      left.add(key)
    }
  }

  #followAlternatives(at: Position, { alternatives = [] }: Finding): void {
    const { length } = this.#commands
    // Once is enough. An alternative may fail and be offered again for as long as a node stays cut off.
    for (const { when, steps } of at.accepted === 'none' ? alternatives : []) {
      const from = when.endsWith('may be lost') ? ({ ...at, accepted: 'cluster' } as const) : at
      const after = this.#takeAll(from, steps)
      if (after !== null && keyOf(after.world) !== keyOf(at.world)) this.#follow(after, false)
      this.#commands.length = length
    }
  }

  #firstFault({ world, place }: Position, verify: boolean): Finding | undefined {
    const { survey, assess, diagnose } = this.#product
    let findings = diagnose(assess(survey(world, place, verify)))
    const cramped = findings.flatMap(({ code, nodes }) => (code === NO_ROOM ? nodes : []))
    if (!verify && cramped.length > 0) findings = diagnose(assess(survey(world, place, cramped)))
    const fault = findings.find(({ severity }) => severity === 'fault')
    if (fault !== undefined)
      this.#commands.push(`doctor${verify ? ' --verify' : ''}: ${fault.text}`)
    return fault
  }

  /** A person is asked only for what no command can do. */
  #checkAdvice({ world }: Position, { code, nodes: [name = ''], next }: Finding): void {
    assert(next.length > 0, 'no end: a fault has no step')
    if (code === 'no-sound-copy') {
      const lost = picturesIn(world.participants.find((each) => each.name === name)?.state ?? null)
      assert(
        lost.some((each) => world.participants.every(({ files }) => !files.includes(each))),
        'no end: a sound copy is not used',
      )
    }
    if (code === NO_ROOM) {
      const { files, freeBytes } = nodeOf(world, name)
      const missing = world.participants.map(({ state }) =>
        bytesOf(picturesIn(state).filter((each) => !files.includes(each))),
      )
      assert(
        freeBytes < Math.max(...missing) + NEW_LOG_BYTES + MB,
        'no end: there is room for the repair',
      )
    }
  }

  /** Null: the advice has ended. */
  #take(at: Position, step: Step, isAdvised = false): Position | null {
    const { world, place } = at
    this.#commands.push(step)
    const harmless = (after: World) => ({
      world: this.#checkHarm(at, after, []),
      place,
      accepted: at.accepted,
    })
    switch (step.do) {
      case 'start':
        return harmless(start(world, step.nodes))
      case 'stop':
        return harmless(step.nodes.reduce(stop, world))
      case 'restart':
        return harmless(start(step.nodes.reduce(stop, world), step.nodes))
      case 'inspect':
        assert(place !== null, 'no end: all disks were inspected already')
        return { ...at, place: step.node }
      case 'wait':
        return at
      case 'manual': {
        const after = obey(world, step.text)
        return after && harmless(after)
      }
      case 'restore':
        assert(
          nodesOf(world).every(({ process }) => process === 'stopped'),
          'no end: the restore is refused',
        )
        assert.deepEqual(
          nodesWithData(surveyOf(world, null, false)),
          [],
          'no end: the restore is refused',
        )
        return { ...harmless(restore(world)), accepted: 'some' }
      case 'repair':
        return this.#repair({ ...at, place: place && step.node }, step, isAdvised)
      default:
        assert.fail(`nothing in the model needs ${step.do}`)
    }
  }

  #plan({ world, place }: Position, node: string, from: string | null): Plan {
    const { survey, assess, planRepair } = this.#product
    const cluster = remembered(this.#assessed, `${keyOf(world)} ${place} ${node}`, () =>
      assess(survey(world, place, [node])),
    )
    const plan = planRepair(cluster, node, from)
    const replacement = plan.kind === 'repair' ? replacementAfter(cluster, plan.work) : null
    if (plan.kind !== 'repair' || replacement === null) return plan
    const own = nodeOf(world, node)
    const guarded = this.#product.guard(node, summarizeModelDisk(own), replacement)
    const isHarmless = plan.losses.length === 0 && !replacement.isMemory && replacement.hasWrites
    assert(
      guarded.length === 0 || !isHarmless || own.under !== null,
      'the guard stops a harmless repair',
    )
    // The guard asks before a foreign disk gives way to a memory. That consent excuses no loss of this cluster's data.
    const isForeign = loggedBy(own) === (FOREIGN.participants.get(node) ?? FOREIGN.coordinator)
    return isForeign ? plan : { ...plan, losses: [...plan.losses, ...guarded] }
  }

  /** As the command does it, with `--i-understand` if a plan names a loss. */
  #repair(
    at: Position,
    { node, from, keepRunning }: Extract<Step, { do: 'repair' }>,
    isAdvised: boolean,
  ): Position | null {
    const first = this.#plan(at, node, from ?? null)
    if (first.kind === 'refusal') return isAdvised ? this.#takeAll(at, first.next) : at
    if (first.actions.length === 0)
      return isAdvised ? this.#take(at, { do: 'start', nodes: [node] }) : at
    if (isAdvised) this.#checkRecommended(at, node, first)
    // Without `keepRunning`, the commands for a container stop the node before the repair begins.
    const isSaved = first.savesState && (at.place === null || !isAdvised || keepRunning === true)
    let world = isSaved ? change(at.world, node, { isSaved }) : at.world
    if (first.stops) world = this.#checkHarm(at, stop(world, node), first.losses)
    const stopped = { world, place: at.place, accepted: at.accepted }
    const plan = first.stops ? this.#plan(stopped, node, from ?? null) : first
    if (plan.kind === 'repair' && plan.actions.length > 0) {
      assert(!plan.stops, 'no end: the node must be stopped again')
      const isEmptied = plan.work.do === 'copy' && plan.work.source === null
      const isSeen = (each: World['participants'][number]) =>
        at.place === null
          ? each.disk === 'sound'
          : each.process === 'runs' && each.network !== 'cut-off'
      assert(
        !isEmptied || !world.participants.filter(isSeen).some(isCurrent),
        'harm: the plan says that no disk has the pictures',
      )
      if (isAdvised) this.#checkRecommended(stopped, node, plan)
      this.#commands.push(...plan.losses.map((loss) => `  ! ${loss}`))
      world = this.#checkHarm(stopped, carryOut(world, at.place, node, plan.work), plan.losses)
    }
    const losses = [...first.losses, ...(plan.kind === 'repair' ? plan.losses : [])]
    const isWhole = at.accepted === 'cluster' || losses.some((loss) => loss.includes('given up'))
    const accepted = isWhole ? 'cluster' : losses.length > 0 ? 'some' : at.accepted
    return this.#take({ ...at, world, accepted }, { do: 'start', nodes: [node] })
  }

  #takeAll(first: Position, steps: readonly Step[]): Position | null {
    return steps.reduce<Position | null>((at, step) => at && this.#take(at, step), first)
  }

  #checkRecommended({ world, accepted }: Position, node: string, { losses }: Repair): void {
    if (losses.length === 0 || accepted === 'cluster' || this.#limits.includes('two-clusters'))
      return
    // From another container, a disk under a running node cannot be read. The plan must point to it.
    const isPointedTo = ({ name, under }: World['participants'][number]) =>
      under !== null && losses.some((loss) => loss.includes(`mounted under ${name}`))
    if (world.participants.some(isPointedTo)) return
    const copies = copiesIn(world)
    const isAvoidable =
      copies.includes('the list') &&
      (node !== COORDINATOR || copies.includes('the idempotency keys'))
    assert(!isAvoidable, `harm: doctor recommends a loss that can be avoided (${losses.join(' ')})`)
  }

  #checkHarm({ world, accepted }: Position, after: World, losses: readonly string[]): World {
    if (losses.length > 0 || accepted === 'cluster' || this.#limits.includes('misled')) return after
    const left = copiesIn(after)
    const lost = copiesIn(world).filter((each) => !left.includes(each))
    assert(lost.length === 0, `harm: the last copy of ${lost.join(' and ')} is gone`)
    return after
  }

  /** All nodes start again, hold all that was acknowledged, and commit a change of every picture. */
  #checkHealth({ world: seen, accepted }: Position): void {
    if (!this.#isNew(`healthy ${keyOf(seen)} ${accepted}`)) return
    const isWell = nodesOf(seen).every(
      (each) => each.process === 'runs' && each.freeBytes >= MB && each.network === 'sound',
    )
    assert(isWell, 'not healthy: a node does not work')
    const world = start(PICTURE_NODES.reduce(stop, seen), PICTURE_NODES)
    const cores = coresOf(world)
    assert(cores.coordinator.allAccepted, 'not healthy: the cluster does not start again')
    for (const { state, files } of world.participants) {
      assert.deepEqual(files, picturesIn(state), 'not healthy: a picture is damaged')
    }
    for (const name of new Set(world.participants.flatMap(({ state }) => picturesIn(state)))) {
      assert(cores.commit(name, { kind: 'like' }), 'not healthy: a like is aborted')
    }
    if (
      accepted !== 'none' ||
      this.#limits.includes('forgotten') ||
      this.#limits.includes('misled')
    )
      return
    assert(world.participants.every(isCurrent), 'not healthy: a loss was never named')
  }
}

function isCurrent({ state }: Pick<World['participants'][number], 'state'>): boolean {
  return state?.value.pictures.some(([name]) => name === 'late') ?? false
}

/** What was acknowledged, and is still in some memory or on some disk. What a repair has moved aside does not count. */
function copiesIn({ coordinator, participants }: World): readonly string[] {
  const isMounted = participants.some((it) => it.under && isCurrent({ state: loggedBy(it) }))
  const files = ['early', 'late'].filter(
    (name) => isMounted || participants.some((each) => each.files.includes(name)),
  )
  return [
    ...([coordinator.state, coordinator.under].includes(CURRENT.coordinator)
      ? ['the idempotency keys']
      : []),
    ...(isMounted || participants.some(isCurrent) ? ['the list', ...files] : []),
  ]
}

/** Whether `doctor --verify` finds more than `doctor`. */
function hasHiddenDamage(world: World): boolean {
  return (
    nodesOf(world).some(({ process, disk }) => process === 'runs' && disk === 'damaged') ||
    world.participants.some(
      ({ state, files }) => files.length < (state?.value.pictures.length ?? 0),
    )
  )
}
