import { setTimeout as sleep } from 'node:timers/promises'
import { type Guard, guard } from '../../common/operator/guard.ts'
import {
  type Finding,
  type Inventory,
  type LocalNode,
  type Maintenance,
  Refusal,
  type RepairOptions,
  type RepairPlan,
} from '../../common/operator/maintenance.ts'
import { readRaftConfig } from '../server/config.ts'
import { assess, MAX_SILENCE_MS, takesPart } from './assessment.ts'
import { backup } from './backup.ts'
import { BackupCheck } from './backup-check.ts'
import type { Description } from './description.ts'
import { findingsOf } from './diagnosis.ts'
import { diagram } from './diagram.ts'
import { replaceDisk, saveStates } from './execute.ts'
import { advisesRepair, mayPass } from './findings.ts'
import { planOf, replacedIn } from './plan.ts'
import { examineDirectory, readDataSummary } from './read-disk.ts'
import { checkRestore, restore } from './restore.ts'
import { askNodes, directoryOf, survey, verified, withJoiner } from './survey.ts'

/** Nodes that can reach each other have done so after this time. */
const SETTLE_TIMEOUT_MS = 15_000
const POLL_MS = 500
/** A log takes a segment of this size at once. */
const SEGMENT_BYTES = 8 * 1024 * 1024

/** The music's side of `doctor`, `backup`, `restore`, `repair` and `diagram`. */
export const maintenance: Maintenance = {
  diagnose: (listed, options) => diagnose(withJoiner(listed), options),
  findsJoiner: async (listed) =>
    (await askNodes(withJoiner(listed))).nodes.some(({ name }) => name === listed.joiner?.name),
  backup,
  diagram,
  async verify(file) {
    const check = new BackupCheck()
    let bytes = SEGMENT_BYTES
    for await (const { length } of check.read(file)) bytes += length
    return { contents: check.summary, bytesOn: () => bytes }
  },
  checkRestore,
  restore,
  async planRepair(listed, node, options) {
    const inventory = withJoiner(listed)
    let found = await survey(inventory)
    const own = found.nodes.find(({ name }) => name === node.name)
    if (own?.status === null && takesPart(assess(found), own)) {
      options.onWait?.(`Waiting some seconds, to see whether ${node.name} has left its cluster.`)
      await sleep(MAX_SILENCE_MS + 2000) // on a busy machine, the leader's ticks come late
      found = await survey(inventory)
    }
    // A copy is given up only for disks that have just been read.
    return guardedPlan(inventory, await verified(inventory, found), node, options)
  },
}

async function diagnose(inventory: Inventory, { verify }: { verify: boolean }): Promise<Finding[]> {
  const until = performance.now() + SETTLE_TIMEOUT_MS
  let description = await survey(inventory)
  while (findingsOf(description).some(mayPass) && performance.now() < until) {
    inventory.progress('waiting for the nodes to reach each other')
    await sleep(POLL_MS)
    description = await survey(inventory)
  }
  const verifies = verify || findingsOf(description).some(advisesRepair)
  return findingsOf(verifies ? await verified(inventory, description) : description)
}

/** The plan that follows from this description, with a guard for each local disk that it replaces. */
export async function guardedPlan(
  inventory: Inventory,
  description: Description,
  { name, env }: LocalNode,
  { from }: RepairOptions,
): Promise<RepairPlan> {
  const state = assess(description)
  const node = state.nodes.find((each) => each.name === name)
  if (node === undefined) throw new Refusal(`${name} is no node of the music.`)
  const plan = planOf(state, node, from)
  if (plan.kind === 'refused') throw new Refusal(plan.why, plan.next)
  if (plan.kind === 'none') {
    const next = node.hasProcess ? [] : [{ do: 'start', nodes: [name] } as const]
    return { actions: [], losses: [], stop: [], execute: async () => ({ done: [], next }) }
  }
  const { change, stop, next } = plan
  const guards = new Map<string, Guard>()
  for (const [each, replacement] of replacedIn(state, node, change)) {
    const directory = directoryOf(inventory, each.name)
    if (directory === null) continue
    const isInUse =
      each.disk.kind !== 'deleted' && (await examineDirectory(directory)).isLocked === true
    guards.set(
      each.name,
      await guard(each.name, () => readDataSummary(directory), replacement, isInUse),
    )
  }
  const comparisons = [...guards.values()].map(({ comparison }) => comparison)
  const losses = [...plan.losses, ...[...guards.values()].flatMap((each) => each.losses)]
  const shown = { actions: plan.actions, comparisons, losses, stop }
  if (change.kind === 'save') {
    const saveState = () => saveStates(inventory, stop, guards)
    const execute = async () => ({ done: [], next })
    return { ...shown, saveState, endsWithRestart: true, execute }
  }
  const execute = async () => {
    return { done: await replaceDisk(readRaftConfig(env), change, guards.get(name)), next }
  }
  return { ...shown, execute }
}
