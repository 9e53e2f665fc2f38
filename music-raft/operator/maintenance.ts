import { setTimeout as sleep } from 'node:timers/promises'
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
import { assess } from './assessment.ts'
import { backup } from './backup.ts'
import { BackupCheck } from './backup-check.ts'
import { findingsOf } from './diagnosis.ts'
import { replaceDisk, saveStates } from './execute.ts'
import { mayPass } from './findings.ts'
import { planOf } from './plan.ts'
import { checkRestore, restore } from './restore.ts'
import { survey, verified } from './survey.ts'

/** Nodes that can reach each other have done so after this time. */
const PATIENCE_MS = 15_000
const POLL_MS = 500

/** The music's side of `doctor`, `backup`, `restore` and `repair`. */
export const maintenance: Maintenance = {
  diagnose,
  backup,
  async verify(file) {
    const check = new BackupCheck()
    for await (const _ of check.read(file));
    return check.summary
  },
  checkRestore,
  restore,
  planRepair,
}

async function diagnose(inventory: Inventory, { verify }: { verify: boolean }): Promise<Finding[]> {
  const until = performance.now() + PATIENCE_MS
  let description = await survey(inventory)
  while (findingsOf(description).some(mayPass) && performance.now() < until) {
    inventory.progress('waiting for the nodes to reach each other')
    await sleep(POLL_MS)
    description = await survey(inventory)
  }
  return findingsOf(verify ? await verified(inventory, description) : description)
}

async function planRepair(
  inventory: Inventory,
  { name, env }: LocalNode,
  { from }: RepairOptions,
): Promise<RepairPlan> {
  // A copy is given up only for disks that have just been read.
  const state = assess(await verified(inventory, await survey(inventory)))
  const node = state.nodes.find((each) => each.name === name)
  if (node === undefined) throw new Refusal(`${name} is no node of the music.`)
  const plan = planOf(state, node, from)
  if (plan.kind === 'refused') throw new Refusal(plan.why, plan.next)
  if (plan.kind === 'none') {
    const next = node.hasProcess ? [] : [{ do: 'start', nodes: [name] } as const]
    return { actions: [], losses: [], stop: [], execute: async () => ({ done: [], next }) }
  }
  const { change, actions, losses, stop, next } = plan
  if (change.kind === 'save') {
    const saveState = () => saveStates(inventory, stop)
    const execute = async () => ({ done: [], next })
    return { actions, losses, stop, saveState, endsWithRestart: true, execute }
  }
  const execute = async () => ({ done: await replaceDisk(readRaftConfig(env), change), next })
  return { actions, losses, stop, execute }
}
