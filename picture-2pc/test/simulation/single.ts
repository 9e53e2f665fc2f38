import { strict as assert } from 'node:assert'
import { type FaultModel, noFaults } from '../../../lab/world/network.ts'
import type { Decision, NodeName, Operation } from '../../protocol/messages.ts'
import { checkInvariants } from './checkers/all.ts'
import { mixed, upload } from './client.ts'
import { calm, type Plan } from './plan.ts'
import { type Injection, ScriptedAdversary } from './scripted-adversary.ts'
import { World } from './world.ts'

/** One transaction on a quiet cluster of three. */
export interface Scenario {
  readonly operation: 'delete' | 'like' | 'upload'
  /** Whether all can commit, or the third participant must vote no. */
  readonly votes: 'all yes' | 'one no'
}

export interface SingleRunResult {
  /** Places at which something could strike, by process. */
  readonly points: ReadonlyMap<NodeName, number>
  /** How many of them came before the first strike. */
  readonly passed: ReadonlyMap<NodeName, number>
  readonly decision: Decision | 'none'
}

export interface Conditions {
  readonly keeps: Plan['keeps']
  readonly faultModel: FaultModel
}

/** Every message comes twice, and the copies are overtaken by anything. */
export const duplicating: FaultModel = { ...noFaults, duplicate: 1, straggle: 0.5, slow: 2_000 }
export const plain: Conditions = { keeps: 'none', faultModel: noFaults }

const old = upload('old')

/** A quiet cluster that holds the picture, and its transaction, not yet begun. */
export async function quietCluster(
  scenario: Scenario,
  keeps: Plan['keeps'],
): Promise<[World, Operation]> {
  const world = new World({ ...calm, pictures: 0, tick: 100, keeps })
  await world.start()
  const refuser = scenario.votes === 'one no' ? world.participantProcesses[2] : undefined
  for (const process of world.participantProcesses) {
    const lacks = process === refuser && scenario.operation !== 'upload'
    const request = { kind: 'Plain', filename: mixed, operation: old } as const
    if (!lacks) process.handle(request, () => undefined)
  }
  if (scenario.operation === 'upload') refuser?.setSpace('none')
  await world.scheduler.run(50)
  return [world, scenario.operation === 'upload' ? upload('new') : { kind: scenario.operation }]
}

/** Runs it with these strikes. All promises must hold; returns the places at which more could strike. */
export async function runSingle(
  scenario: Scenario,
  injections: readonly Injection[],
  { keeps, faultModel }: Conditions = plain,
): Promise<SingleRunResult> {
  const [world, operation] = await quietCluster(scenario, keeps)
  const adversary = new ScriptedAdversary(world, injections)
  world.adversary = adversary
  world.network.faultModel = faultModel
  // A message that is overtaken can miss the vote timeout, so it counts as a failure.
  if (faultModel.straggle > 0) world.history.count('strikes')
  const begun = { kind: 'Begin', filename: mixed, operation } as const
  world.coordinator.handle(begun, () => undefined)
  const isOver = () => {
    if (!adversary.allFired || !world.isSettled) return false
    const [fact] = world.history.facts.values()
    return fact?.outcome != null || world.history.counts.has('crashes')
  }
  const story = JSON.stringify({ scenario, strikes: injections, keeps })
  assert.ok(await world.scheduler.run(60_000, isOver), `not decided and unlocked: ${story}`)
  // Copies may still be on their way, and aborts are sent again.
  await world.scheduler.run(faultModel === duplicating ? 2_500 : 300)
  assert.ok(await world.scheduler.run(20_000, isOver), `not settled: ${story}`)
  const decision = checkPictures(world, scenario, story)
  const { points, passed } = adversary
  await world.heal()
  await world.scheduler.run(4_000)
  assert.deepEqual(await checkInvariants(world), [], story)
  return { points, passed, decision }
}

/** The decision has taken effect on all nodes, or on none. */
export function checkPictures(world: World, scenario: Scenario, story: string): Decision | 'none' {
  const committed = world.history.commits.length > 0
  const kept = (sha256: string, likes: number) => `${sha256} ${likes}`
  const after = { delete: 'none', like: kept('old', 1), upload: kept('new', 0) }
  for (const process of world.participantProcesses) {
    const lacks =
      scenario.votes === 'one no' &&
      scenario.operation !== 'upload' &&
      process === world.participantProcesses[2]
    const before = lacks ? 'none' : kept('old', 0)
    const picture = process.core.state.pictures.get(mixed)
    const found = picture === undefined ? 'none' : kept(picture.sha256, picture.likes)
    const expected = committed ? after[scenario.operation] : before
    assert.equal(found, expected, `the picture on ${process.name}: ${story}`)
  }
  const [fact] = world.history.facts.values()
  if (committed) return 'commit'
  return fact === undefined || fact.decisions.size === 0 ? 'none' : 'abort'
}
