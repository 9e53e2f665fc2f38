import {
  type Inventory,
  type LocalNode,
  Refusal,
  type RepairPlan,
} from '../../common/operator/maintenance.ts'
import { replaceDecisionLog } from './new-coordinator.ts'
import { diskPlan, KEEP_ASIDE, keptIn, NO_REPAIR, resumption } from './repair-disk.ts'
import { provenDecision, settle } from './settle.ts'
import {
  allPicturesAreLost,
  orphansIn,
  type Survey,
  undeliverableIn,
  withParticipants,
} from './survey.ts'
import { count, some } from './words.ts'

/** Why the coordinator needs a new log, as the end of a sentence that begins with "its disk". Null: it does not. */
export async function coordinatorDefect(
  inventory: Inventory,
  seen: Survey,
): Promise<string | null> {
  const { disk, isFenced, summary } = seen.coordinator
  if (disk !== null && disk.condition !== 'sound') return disk.why
  if (isFenced)
    return 'is an older copy, is of another cluster, or is in use twice, so the participants refuse it'
  if (allPicturesAreLost(seen) && (summary?.lastCommits.size ?? 0) > 0) {
    return 'is of a cluster whose pictures are all lost'
  }
  const { length } = await undeliverableIn(inventory, seen)
  return length === 0
    ? null
    : `has ${count(length, 'commit')} that no participant can apply, because the votes are lost`
}

/**
 * A new log comes first. When the participants have accepted it, a second repair decides the transactions that they
 * are still in doubt about. Until then they refuse that, because the old log might come back.
 */
export async function planCoordinatorRepair(
  inventory: Inventory,
  seen: Survey,
  node: LocalNode,
  from: string | null,
): Promise<RepairPlan> {
  const { coordinator, participants } = seen
  if (from !== null)
    throw new Refusal(`No other node has the decisions of ${node.name}, so none can be copied.`)
  const resumed = resumption(node, coordinator)
  if (resumed !== null) return resumed
  const defect = await coordinatorDefect(inventory, seen)
  if (defect === null) return planSettling(inventory, seen)
  const inDoubt = new Set(
    participants.flatMap(({ state }) => state?.prepared.map(({ filename }) => filename) ?? []),
  )
  const actions = [
    `The disk of ${node.name} ${defect}.`,
    `${node.name} gets a new, empty log. The pictures are on the participants, and stay as they are.`,
    ...(coordinator.disk?.condition === 'empty' ? [] : [KEEP_ASIDE]),
  ]
  const losses = [
    'The remembered idempotency keys are lost, so a request that is retried now takes effect again.',
    'A participant on an older copy of its disk is noticed only if another one has more. If all are copies, what was acknowledged since is lost.',
    ...(inDoubt.size === 0
      ? []
      : [
          `The decisions about ${some([...inDoubt])} are lost, unless a participant knows them. These pictures stay locked until a second repair.`,
        ]),
  ]
  const plan = diskPlan(node, coordinator.runs, { actions, losses }, async (directory) => [
    `${node.name} has a new log.`,
    ...keptIn(await replaceDecisionLog(directory, node.name, [])),
  ])
  const execute = async () => {
    const { done, next } = await plan.execute()
    return {
      done,
      next: inDoubt.size === 0 ? next : [...next, { do: 'repair', node: node.name } as const],
    }
  }
  return { ...plan, execute }
}

async function planSettling(inventory: Inventory, seen: Survey): Promise<RepairPlan> {
  const { coordinator, participants } = seen
  const orphans = orphansIn(seen)
  if (orphans.size === 0 || coordinator.summary === null) return NO_REPAIR
  const down = participants.filter(({ report }) => report === null).map(({ name }) => name)
  if (down.length > 0) {
    throw new Refusal(`${down.join(' and ')} may know the decisions about what is in doubt.`, [
      { do: 'start', nodes: down },
    ])
  }
  const accepted = participants.map(
    ({ state }) => new Map(state?.coordinators).get(coordinator.name)?.log,
  )
  if (accepted.some((log) => log !== coordinator.summary?.log)) {
    throw new Refusal(
      `The participants have not accepted the new log of ${coordinator.name} yet.`,
      [coordinator.runs ? { do: 'wait' } : { do: 'start', nodes: [coordinator.name] }],
    )
  }
  const unproven: string[] = []
  await withParticipants(inventory, async (peers) => {
    for (const [id, filename] of orphans) {
      if ((await provenDecision(peers, id)) === null) unproven.push(filename)
    }
  })
  const execute = async () => {
    let said = ''
    const options = {
      transactionId: 'all',
      decision: 'abort',
      understood: true,
      coordinatorRuns: coordinator.runs,
    } as const
    const isDone = await withParticipants(inventory, (peers) =>
      settle(peers, options, (text) => {
        said = text
      }),
    )
    if (!isDone) throw new Error(said.trim())
    const next = coordinator.runs ? [] : [{ do: 'start', nodes: [coordinator.name] } as const]
    return {
      done: [`Decided ${count(orphans.size, 'transaction')}; the pictures are no longer locked.`],
      next,
    }
  }
  return {
    actions: [
      `The decisions about ${count(orphans.size, 'transaction')} in doubt (${some([...orphans.values()])}) were on the lost disk of ${coordinator.name}.`,
      'Each is decided as the record of a participant proves, and aborted if there is none.',
    ],
    losses:
      unproven.length === 0
        ? []
        : [
            `The change of ${some(unproven)} is aborted, although its client may have been told that it committed.`,
          ],
    stop: [],
    execute,
  }
}
