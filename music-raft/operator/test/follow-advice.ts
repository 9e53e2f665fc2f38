// An operator who follows the advice on the model to its end. On the way, these properties are checked:
// 1. No harm: no step ends the last copy of an acknowledged write, unless its plan has named a loss. And `doctor` advises
//    no loss that a node or a disk could avoid.
// 2. An end: the advice reaches health. Where it needs a person, it says what is really wrong.
// 3. "Healthy" is true.
// 4. The guard asks for consent only where its rule says so.
// 5. An advised repair has the stop that it needs. Only one that saves a memory comes without it.
import assert from 'node:assert/strict'
import { lossesOf } from '../../../common/operator/guard.ts'
import type { Finding, Step } from '../../../common/operator/maintenance.ts'
import { describeSituation, type Situation } from '../../../test/support/situations.ts'
import { quorum } from '../../raft/quorum.ts'
import { type Assessment, assess } from '../assessment.ts'
import type { Description } from '../description.ts'
import { findingsOf } from '../diagnosis.ts'
import { advisesRepair } from '../findings.ts'
import { type Plan, planOf, type Repair, replacedIn, restoreRefusal } from '../plan.ts'
import { describeWorld, type Place, summarizeModelDisk } from './expected.ts'
import {
  clone,
  end,
  FIVE,
  FOREIGN_CLUSTER,
  FOREIGN_WRITE,
  keyOf,
  listedIn,
  type ModelNode,
  OWN_CLUSTER,
  OWN_WRITES,
  onDiskOf,
  PASTS,
  recoveringIn,
  type Size,
  settle,
  start,
  takesPart,
  type World,
  worldOf,
  writesIn,
} from './model.ts'

/** What is under test. */
export interface Advisor {
  findings(description: Description): readonly Finding[]
  plan(description: Description, id: number, from: string | null): Plan
  readonly assess: typeof assess
  readonly guard: typeof lossesOf
}

let latest: Assessment | null = null

export const ADVISOR: Advisor = {
  findings: findingsOf,
  assess,
  guard: lossesOf,
  plan(description, id, from) {
    if (latest?.nodes !== description.nodes) latest = assess(description)
    return planOf(latest, description.nodes[id - 1] ?? assert.fail(), from)
  },
}

/** One operator's way through one world. */
interface Visit {
  readonly world: World
  place: Place
  readonly verify: boolean
  /** A plan has named the loss of all that its disk lacks, and was accepted. */
  hasGivenUp: boolean
  readonly story: unknown[]
}

export class Enumeration {
  /** How often each kind of step was taken. */
  readonly taken = new Map<string, number>()
  readonly #advisor: Advisor
  /** The worlds and places from which the advice has led to health. */
  readonly #ended = new Set<string>()
  readonly #begun = new Set<string>()

  readonly #renamed: boolean
  readonly #size: Size

  /** `renamed`: of the worlds that differ only in the numbering of their nodes, one stands for all. */
  constructor({ advisor = ADVISOR, renamed = true, size = FIVE } = {}) {
    this.#size = size
    this.#advisor = advisor
    this.#renamed = renamed
  }

  /** Throws if a property does not hold, with the whole story. */
  check(situation: Situation): void {
    for (const past of PASTS) {
      const world = worldOf(situation, past, this.#size)
      const key = keyOf(world, null, this.#renamed)
      if (this.#begun.has(key)) continue
      this.#begun.add(key)
      const hasHiddenDamage = world.some(({ runs, files }) => runs && files === 'damaged')
      for (const place of [null, ...listedIn(world)]) {
        const attempt = (verify: boolean, work: (visit: Visit) => void) => {
          const visit = { world: clone(world), place, verify, hasGivenUp: false, story: [] }
          try {
            work(visit)
          } catch (error) {
            const where = place === null ? 'with all disks' : `in the container of node ${place}`
            const title = `${describeSituation(situation)} (past: ${past}), ${where}`
            throw new Error(
              [
                title,
                ...[...visit.story, ...visit.world].map((it) => JSON.stringify(it)),
                String(error),
              ].join('\n'),
              {
                cause: error,
              },
            )
          }
        }
        attempt(true, (visit) => this.#follow(visit))
        if (hasHiddenDamage) attempt(false, (visit) => this.#follow(visit))
        for (const step of this.#unadvised(world, place)) {
          attempt(true, (visit) => {
            this.#take(visit, step, false)
            this.#follow(visit)
          })
        }
      }
    }
  }

  /** The repairs that change something here, with every `--from`, whether or not `doctor` names them. */
  #unadvised(world: World, place: Place): Step[] {
    const description = describeWorld(world, place, true)
    const hasWrites =
      writesIn(world.filter(({ id, files }) => (place ?? id) === id && files === 'sound')) !== 0
    assert(!hasWrites || restoreRefusal(description.nodes) !== null, 'restore overwrites writes')
    const steps: Step[] = []
    for (const { id, name } of world.filter(
      (node) => node.isListed && (place ?? node.id) === node.id,
    )) {
      // Which other node is named makes no difference.
      for (const from of [null, name, `raft-node${(id % world.length) + 1}`]) {
        if (this.#advisor.plan(description, id, from).kind !== 'repair') continue
        steps.push({ do: 'repair', node: name, keepRunning: true, ...(from ? { from } : {}) })
      }
    }
    return steps
  }

  #follow(visit: Visit): void {
    const { world, verify, story } = visit
    const way = new Map<string, string>()
    for (;;) {
      const mode = `${+verify}${+visit.hasGivenUp}`
      const key = keyOf(world, visit.place, this.#renamed) + mode
      if (this.#ended.has(key)) break
      const exact = keyOf(world, visit.place) + mode
      assert(!way.has(exact), 'the advice goes in a circle')
      way.set(exact, key)
      let findings = this.#advisor.findings(describeWorld(world, visit.place, verify))
      // As maintenance.ts does it.
      if (!verify && findings.some(advisesRepair))
        findings = this.#advisor.findings(describeWorld(world, visit.place, true))
      const fault = findings.find(({ severity }) => severity === 'fault')
      if (fault === undefined) {
        assertHealthy(visit)
        break
      }
      story.push({ at: visit.place, doctor: fault.text })
      for (const [at, step] of fault.next.entries()) {
        if (step.do === 'manual') actAsPerson(visit, step.text, at === 0)
        if (step.do === 'manual' && step.text.startsWith('Decide')) this.#decide(visit, fault)
        // A person who has compared all disks knows as much as one who sees them all.
        if (step.do === 'manual' && step.text.includes('compare the reports')) visit.place = null
        this.#take(visit, step, true)
      }
    }
    for (const key of way.values()) this.#ended.add(key)
  }

  /** The person knows which cluster is theirs. */
  #decide(visit: Visit, { alternatives = [] }: Finding): void {
    const choice = alternatives.find(({ when }) => !when.includes(FOREIGN_CLUSTER))
    for (const step of choice?.steps ?? assert.fail('no choice')) this.#take(visit, step, false)
  }

  /** `isAdvised`: `doctor` has printed it as the next step. */
  #take(visit: Visit, step: Step, isAdvised: boolean): void {
    const { world } = visit
    visit.story.push(step)
    this.#count(step.do)
    if (step.do === 'inspect' && visit.place !== null) visit.place = nodeOf(world, step.node).id
    if (step.do === 'repair') this.#repair(visit, step, isAdvised)
    if (step.do === 'restore') restore(visit)
    if (step.do !== 'start' && step.do !== 'stop' && step.do !== 'restart') return
    const nodes = step.nodes.map((name) => nodeOf(world, name))
    const before = visit.place === null && isAdvised ? keyOf(world) : null
    harmless(visit, false, () => {
      if (step.do !== 'start') for (const node of nodes) end(node, null)
      if (step.do !== 'stop') for (const node of nodes) start(node)
    })
    // From a container, nobody can know whether a node on another disk will start.
    assert(before !== keyOf(world) || step.do === 'restart', 'the command has changed nothing')
  }

  /** As cli/operator/repair.ts does it. The operator accepts every loss that is named. */
  #repair(visit: Visit, step: Step & { do: 'repair' }, isAdvised: boolean): void {
    const { world } = visit
    const node = nodeOf(world, step.node)
    if (visit.place !== null) visit.place = node.id
    const planned = () =>
      this.#advisor.plan(describeWorld(world, visit.place, true), node.id, step.from ?? null)
    const stopped: ModelNode[] = []
    const stop = (nodes: readonly ModelNode[], isNamed: boolean) => {
      stopped.push(...nodes.filter(({ runs }) => runs))
      harmless(visit, isNamed, () => {
        for (const each of nodes) end(each, null)
      })
    }
    // A container's repair begins with its stop.
    if (visit.place !== null && step.keepRunning !== true) stop([node], false)
    let plan = planned()
    const saves = plan.kind === 'repair' && plan.change.kind === 'save'
    if (plan.kind === 'repair' && plan.stop.length > 0) {
      const nodes = plan.stop.map((name) => nodeOf(world, name))
      // In a container, `repair` cannot stop a node, and refuses.
      assert(visit.place === null || !isAdvised || saves, 'the printed repair lacks its stop')
      if (isAdvised) assertUnavoidable(visit, node, plan)
      if (saves && !this.#save(visit, node, plan)) return
      stop(nodes, plan.losses.length > 0)
      if (saves)
        return this.#take(visit, { do: 'start', nodes: stopped.map(({ name }) => name) }, false)
      plan = planned()
    }
    visit.story.push(plan.kind === 'repair' ? plan.change : plan)
    if (plan.kind === 'repair') {
      if (isAdvised) assertUnavoidable(visit, node, plan)
      this.#count(plan.change.kind)
      replaceDisk(visit, node, plan, this.#guarded(visit, node, plan).length > 0)
      for (const next of plan.next) this.#take(visit, next, false)
    } else if (stopped.length > 0 && (visit.place === null || plan.kind === 'none')) {
      // In a container, a refusal ends the pasted line before its start, so the node stays stopped.
      this.#take(visit, { do: 'start', nodes: stopped.map(({ name }) => name) }, false)
    }
    if (plan.kind === 'refused') {
      for (const next of plan.next) {
        if (next.do === 'manual') actAsPerson(visit, next.text, true)
        // Only `repair` has read the files of the running nodes.
        else if (next.do === 'repair') this.#take(visit, next, true)
      }
    }
  }

  /** False: a node in another container has refused, and the operator goes there. */
  #save(visit: Visit, node: ModelNode, plan: Repair): boolean {
    const { world, place } = visit
    this.#count('save')
    const lossy = this.#guarded(visit, node, plan)
    const refusing = lossy.filter(({ id }) => (place ?? id) !== id)
    harmless(
      visit,
      lossy.length > refusing.length,
      () => {
        for (const each of plan.stop.map((name) => nodeOf(world, name))) {
          if (!refusing.includes(each))
            Object.assign(each, { files: 'sound', under: null, hasSaved: true })
        }
      },
      false,
    )
    visit.place = refusing[0]?.id ?? place
    return refusing.length === 0
  }

  /** The nodes for whose disks the guard names a loss. */
  #guarded({ world, place }: Visit, node: ModelNode, { change, losses }: Repair): ModelNode[] {
    const state = this.#advisor.assess(describeWorld(world, place, true))
    const replaced = replacedIn(state, state.nodes[node.id - 1] ?? assert.fail(), change)
    return replaced.flatMap(([{ name }, replacement]) => {
      const each = nodeOf(world, name)
      if (this.#advisor.guard(name, summarizeModelDisk(world, each), replacement).length === 0)
        return []
      this.#count('guard')
      assert(
        losses.length > 0 || each.under !== null || isBestDisk(world, each),
        'the guard stops a harmless repair',
      )
      return [each]
    })
  }

  #count(kind: string): void {
    this.taken.set(kind, (this.taken.get(kind) ?? 0) + 1)
  }
}

function nodeOf(world: World, name: string): ModelNode {
  return world.find((node) => node.name === name) ?? assert.fail(name)
}

/** Does something to processes or disks, and asserts that every write is still somewhere, unless a loss `isNamed`. */
function harmless(visit: Visit, isNamed: boolean, change: () => void, isNoticed = true): void {
  const { world, place } = visit
  // If an old copy can vote, or most disks are foreign, only a silent node's memory could show that writes are missing.
  const isMisled = isDeceptive(world)
  const before = writesIn(
    world
      .filter(({ files, link }) => !isMisled || files === 'sound' || link === 'good')
      .map((node) => withoutOverwritten(world, node)),
  )
  // A node whose folder is deleted ends when it next writes there, as it may after any change. In a container, nothing
  // can be known about one that does not answer.
  const doomed = world.filter(
    (node) =>
      takesPart(node) &&
      node.files === 'deleted' &&
      (place === null || (node.link === 'good' && world[place - 1]?.link !== 'cut-off')),
  )
  change()
  for (const node of doomed.filter(({ runs }) => runs && isNoticed)) end(node, 74)
  const excused = visit.hasGivenUp ? OWN_WRITES | FOREIGN_WRITE : 0
  const lost = before & ~writesIn(world) & ~excused
  assert(lost === 0 || isNamed, 'the last copy of a write is gone, and no loss was named')
  settle(world)
}

/**
 * An old copy has elected a leader that lacks a write, while the disk with that write was not mounted. The later term
 * counts as further, and no node starts on that disk to report the loss. WRONG-DISKS.md names this limit.
 */
function withoutOverwritten(world: World, node: ModelNode): ModelNode {
  if (!world.some(({ copy }) => copy?.position === 'rewritten')) return node
  const isUncovered = node.exitCode === 74 && node.copy?.position === 'third' && !node.copy.forked
  return { ...node, under: null, copy: isUncovered ? null : node.copy }
}

/** Nothing tells a majority of foreign disks from the own cluster. */
function isMostlyForeign(world: World): boolean {
  return (
    world.filter(({ copy }) => copy?.cluster === FOREIGN_CLUSTER).length >= quorum(world.length)
  )
}

function isDeceptive(world: World): boolean {
  const isExposed = world.some(
    ({ copy, files }) =>
      copy?.cluster === OWN_CLUSTER && copy.heard === 'third' && files === 'sound',
  )
  return (
    isMostlyForeign(world) ||
    world.some(({ copy }) => copy?.position === 'rewritten' || (copy?.isPutBack && !isExposed))
  )
}

/** Whether it has writes that no other node of its cluster can be seen to have. */
function isBestDisk(world: World, node: ModelNode): boolean {
  const { cluster, writes = 0 } = onDiskOf(node) ?? {}
  const others = world.filter(
    (it) => it !== node && it.copy?.cluster === cluster && it.link === 'good',
  )
  return others.every(({ copy }) => (writes & ~(copy?.writes ?? 0)) !== 0)
}

function replaceDisk(
  visit: Visit,
  node: ModelNode,
  { change, losses }: Repair,
  isGuarded: boolean,
): void {
  assert(node.space === 'free', 'the repair cannot write to this disk')
  harmless(visit, losses.length > 0 || isGuarded, () => {
    // In a container the lock keeps a repair from a running node, unless it was deleted.
    assert(!node.runs || node.files === 'deleted', 'the repair writes under a running node')
    const { copy } = node
    end(node, null)
    node.files = 'sound'
    if (change.kind === 'empty') node.copy = null
    if (change.kind === 'refill') node.copy = recoveringIn(visit.world, change.clusterId)
    if (change.kind !== 'recover') return
    assert(copy !== null && losses.length > 0)
    const predecessors = [...copy.predecessors, copy.cluster, ...change.givenUp]
    let cluster = `${copy.cluster}+`
    while (visit.world.some((it) => it.copy?.cluster === cluster) || predecessors.includes(cluster))
      cluster += '+'
    const begun = { cluster, voters: [node.id], predecessors }
    node.copy = { ...copy, ...begun, heard: 'none', forked: false, isPutBack: false }
  })
  if (change.kind === 'recover') visit.hasGivenUp = true
}

/** `doctor` may advise a loss only if no node and no disk could avoid it. */
function assertUnavoidable(visit: Visit, node: ModelNode, plan: Repair): void {
  const { world, hasGivenUp } = visit
  if (plan.losses.length === 0 || hasGivenUp) return
  if (isMostlyForeign(world)) return
  const { copy } = node
  if (plan.change.kind === 'refill') {
    assert(copy?.cluster === FOREIGN_CLUSTER || copy?.forked, 'it gives up a disk of the cluster')
    return
  }
  const own = world.filter((it) => it.copy !== null && it.copy.cluster === copy?.cluster)
  const able = own.filter(
    ({ copy }) => copy && copy.position !== 'none' && !copy.isPutBack && !copy.forked,
  )
  assert(able.length < quorum(world.length), 'it gives up a cluster that has a majority')
  const others = writesIn(world.filter((it) => !it.copy?.forked)) & OWN_WRITES
  assert((others & ~(copy?.writes ?? 0)) === 0, 'another node holds more')
}

function restore({ world, place }: Visit): void {
  assert.equal(writesIn(world), 0, 'a backup is advised, though there are data')
  assert.equal(restoreRefusal(describeWorld(world, place, true).nodes), null)
  for (const node of world) node.copy = { ...recoveringIn(world, 'restored'), position: 'first' }
}

/** Does what a sentence asks for. If it is the first step of a fault, it must name something that is really wrong. */
function actAsPerson({ world, place }: Visit, text: string, mustHelp: boolean): void {
  const named = world.filter(({ name }) => text.includes(name))
  const before = keyOf(world)
  if (/^(Decide|There is no majority, even with|Have you added raft-node6)/.test(text)) return
  if (/^(Free|Make the data directory)/.test(text)) {
    const cause = text.startsWith('Free') ? 'full' : 'read-only'
    for (const node of named) if (node.space === cause) node.space = 'free'
  } else if (/reach|to answer|is slow/.test(text)) {
    const isMended = (node: ModelNode) => named.includes(node) || node.id === place
    for (const node of world.filter(isMended)) node.link = 'good'
  }
  assert(!mustHelp || keyOf(world) !== before, `nothing of this is wrong: ${text}`)
  settle(world)
}

function assertHealthy({ world, verify }: Visit): void {
  const [first] = world
  for (const { name, runs, link, space, files, leaderId, copy } of world.filter(
    (it) => it.isListed,
  )) {
    const isSound = files === 'sound' || (files === 'damaged' && !verify)
    const isWell = runs && link === 'good' && space === 'free' && isSound && leaderId !== 0
    const agrees = leaderId === first?.leaderId && copy?.writes === first.copy?.writes
    assert(
      isWell && agrees && listedIn(world).every((id) => copy?.voters.includes(id)),
      `${name} is called healthy`,
    )
  }
}
