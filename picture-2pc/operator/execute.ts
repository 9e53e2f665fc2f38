import { openDataDirectory } from '../../common/disk/data-directory.ts'
import { isInUse } from '../../common/disk/in-use.ts'
import { type Guard, guard } from '../../common/operator/guard.ts'
import {
  type Inventory,
  type LocalNode,
  Refusal,
  type RepairPlan,
  type RepairResult,
  type Step,
} from '../../common/operator/maintenance.ts'
import { beginReplacement, finishReplacement, writeNewLog } from '../shell/storage/replacement.ts'
import { writeSavedState } from '../shell/storage/saved-state.ts'
import type { Assessment } from './assessment.ts'
import { coordinatorState } from './coordinator-api.ts'
import { countStored, countUnobtainable } from './count-pictures.ts'
import { type ClusterDescription, runs } from './description.ts'
import { copyParticipant, mendPictures } from './execute-participant.ts'
import { directoryOf, readCoordinatorDisk, readDataSummary } from './local-disk.ts'
import { replaceDecisionLog } from './new-coordinator.ts'
import { snapshotOf, withParticipants } from './peers.ts'
import { replacementAfter } from './plan.ts'
import type { Plan, Work } from './plan-parts.ts'
import { settle } from './settle.ts'
import { count, some } from './words.ts'

/** Makes a plan executable. It adds the guard, and decides nothing else. Rejects if it is a refusal. */
export async function executable(
  inventory: Inventory,
  cluster: Assessment,
  node: LocalNode,
  plan: Plan,
): Promise<RepairPlan> {
  if (plan.kind === 'refusal') throw new Refusal(plan.text, plan.next, plan.alternatives)
  const { work, actions, losses, stops, savesState } = plan
  const { name } = node
  const source = cluster.sources.find((each) => work.do === 'copy' && each.name === work.source)
  const wanted = source?.content.state.pictures ?? []
  const withoutFile = await countUnobtainable(inventory, cluster.participants, name, wanted)
  const replacement = replacementAfter(cluster, work, withoutFile)
  const guarded =
    replacement &&
    (await guard(
      name,
      () => readDataSummary(inventory, directoryOf(node)),
      replacement,
      await isInUse(directoryOf(node)),
    ))
  const saveState = async () => {
    await guarded?.check()
    const state =
      name === cluster.coordinator.name
        ? await coordinatorState(inventory)
        : await withParticipants(inventory, (peers) => snapshotOf(peers.named(name)))
    return [`What ${name} knows is saved in ${await writeSavedState(directoryOf(node), state)}.`]
  }
  return {
    actions,
    comparisons: guarded ? [guarded.comparison] : [],
    losses: [...losses, ...(guarded?.losses ?? [])],
    stop: stops ? [name] : [],
    ...(savesState && { saveState }),
    execute: () => execute(inventory, cluster, node, work, guarded),
  }
}

async function execute(
  inventory: Inventory,
  { coordinator, participants }: ClusterDescription,
  node: LocalNode,
  work: Work,
  guarded: Guard | null,
): Promise<RepairResult> {
  const { name } = node
  const start: Step = { do: 'start', nodes: [name] }
  if (work.do === 'nothing') return { done: [], next: [] }
  if (work.do === 'settle') {
    await abortOrphans(inventory, runs(coordinator))
    const done = `Decided ${count(work.transactions, 'transaction')}; the pictures are no longer locked.`
    return { done: [done], next: runs(coordinator) ? [] : [start] }
  }
  await using data = await openDataDirectory(directoryOf(node), `the repair of ${name}`)
  await guarded?.check()
  const directory = data.path
  const target = { inventory, participants, name, directory }
  const started = (...done: readonly string[]) => ({ done, next: [start] })
  switch (work.do) {
    case 'finish':
      return started(
        ...keptIn(await finishReplacement(directory)),
        'The interrupted repair is finished.',
        ...(name === coordinator.name
          ? []
          : [`${name} now has ${count(await countStored(directory), 'picture')}.`]),
      )
    case 'copy': {
      const { pictures, damaged, kept } = await copyParticipant(target, work)
      return started(
        `${name} now has ${count(pictures, 'picture')}.`,
        ...stillDamaged(damaged),
        ...keptIn(kept),
      )
    }
    case 'mend': {
      const { kept, damaged } = await mendPictures(target, work.pictures)
      const replaced = count(work.pictures.length - damaged.length, 'picture')
      return started(
        `${name} has new copies of ${replaced}; the damaged files are in ${kept}.`,
        ...stillDamaged(damaged),
      )
    }
    case 'continue-log': {
      const names = participants.map((each) => each.name)
      const { disk, state } = await readCoordinatorDisk(name, directory, names)
      if (state === null || disk.condition !== 'saved')
        throw new Error(`The saved state of ${name} is gone.`)
      await writeNewLog(await beginReplacement(directory), name, state)
      return started(`${name} has its log again.`, ...keptIn(await finishReplacement(directory)))
    }
    case 'new-log': {
      const done = [
        `${name} has a new log.`,
        ...keptIn(await replaceDecisionLog(directory, name, [])),
      ]
      return { done, next: work.leavesDoubts ? [start, { do: 'repair', node: name }] : [start] }
    }
  }
}

/** Decides each transaction whose decision is lost as the records prove, or else aborts it. */
async function abortOrphans(inventory: Inventory, coordinatorRuns: boolean): Promise<void> {
  let said = ''
  const options = {
    transactionId: 'all',
    decision: 'abort',
    understood: true,
    coordinatorRuns,
  } as const
  const isDone = await withParticipants(inventory, (peers) =>
    settle(peers, options, (text) => {
      said = text
    }),
  )
  if (!isDone) throw new Error(said.trim().replace(/\n+/g, ' '))
}

function keptIn(folder: string | null): readonly string[] {
  return folder === null ? [] : [`What was on the disk is now in ${folder}.`]
}

function stillDamaged(names: readonly string[]): readonly string[] {
  if (names.length === 0) return []
  return [
    `No participant that answers has a sound copy of ${some(names)}: upload again, or delete.`,
  ]
}
