import { openDataDirectory } from '../../common/disk/data-directory.ts'
import { type LocalNode, Refusal, type RepairPlan } from '../../common/operator/maintenance.ts'
import { finishReplacement } from '../shell/storage/replacement.ts'
import { directoryOf } from './local-disk.ts'
import type { Seen } from './survey.ts'

// What the repairs of a participant and of the coordinator share.

export const NO_REPAIR: RepairPlan = {
  actions: [],
  losses: [],
  stop: [],
  execute: () => Promise.resolve({ done: [], next: [] }),
}

export const KEEP_ASIDE =
  'What is on the disk now is moved to a folder before-refill-N beside the new content.'

/** A plan that works on the locked disk of the stopped node. `work` returns what it has done. */
export function diskPlan(
  node: LocalNode,
  runs: boolean,
  { actions, losses }: Pick<RepairPlan, 'actions' | 'losses'>,
  work: (directory: string) => Promise<readonly string[]>,
): RepairPlan {
  const execute = async () => {
    await using data = await openDataDirectory(directoryOf(node), `the repair of ${node.name}`)
    return { done: await work(data.path), next: [{ do: 'start', nodes: [node.name] }] } as const
  }
  return { actions, losses, stop: runs ? [node.name] : [], execute }
}

export function keptIn(folder: string | null): readonly string[] {
  return folder === null ? [] : [`What was on the disk is now in ${folder}.`]
}

/** The plan that finishes a killed repair, if there was one. Throws `Refusal` for a disk that no repair may touch. */
export function resumption(node: LocalNode, { disk }: Seen<unknown, unknown>): RepairPlan | null {
  const sentence = `The disk of ${node.name} ${disk?.why}.`
  if (disk?.condition === 'restoring') throw new Refusal(sentence, [{ do: 'restore' }])
  if (disk?.condition === 'unusable') throw new Refusal(sentence)
  if (disk?.condition !== 'resumable') return null
  const actions = [`${sentence} Its new content is complete, and is moved into place.`]
  return diskPlan(node, false, { actions, losses: [] }, async (directory) => [
    ...keptIn(await finishReplacement(directory)),
    'The interrupted repair is finished.',
  ])
}
