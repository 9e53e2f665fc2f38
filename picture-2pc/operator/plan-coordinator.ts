import { type Assessment, orphansIn } from './assessment.ts'
import { runs } from './description.ts'
import {
  KEEP_ASIDE,
  misplacedDiskLoss,
  NEW_LOG_BYTES,
  NO_REPAIR,
  type Plan,
  refusal,
  repair,
  stepsToHearFrom,
  withRoom,
} from './plan-parts.ts'
import { count, listed, some } from './words.ts'

/**
 * A new log comes first. When the participants have accepted it, a second repair decides the transactions that they
 * are still in doubt about. Until then they refuse that, because the old log might come back.
 */
export function planCoordinator(cluster: Assessment, from: string | null): Plan {
  const { coordinator: own, sources } = cluster
  const { name, defect, disk } = own
  if (from !== null) {
    const text = `No other node has the decisions of ${name}, so none can be copied.`
    return refusal('no-source', text, [])
  }
  if (defect === null) {
    if (!runs(own) || own.handshake?.isFenced === false) return planSettling(cluster)
    return repair(
      own,
      { do: 'nothing' },
      [`The disk of ${name} is right, so it is started again.`],
      [],
    )
  }
  const sentence = `The disk of ${name} ${defect.why}.`
  if (own.isLogRight) {
    const actions = [sentence, `${name} gets a log with the state that it had.`, KEEP_ASIDE]
    return withRoom(own, NEW_LOG_BYTES, repair(own, { do: 'continue-log' }, actions, []))
  }
  const locked = new Set(
    sources.flatMap(({ content }) => content.state.prepared.map(({ filename }) => filename)),
  )
  const actions = [
    sentence,
    `${name} gets a new, empty log. The pictures are on the participants, and stay as they are.`,
    ...(disk?.condition === 'empty' ? [] : [KEEP_ASIDE]),
  ]
  const losses = [
    ...misplacedDiskLoss(cluster, own),
    'The remembered idempotency keys are lost, so a request that is retried now takes effect again.',
    'The repair detects a participant with a stale disk only if another participant has newer data. An acknowledged change that is on no participant is lost.',
    ...(locked.size === 0
      ? []
      : [
          `The decisions about ${some([...locked])} are lost, unless a participant knows them. These pictures stay locked until a second repair.`,
        ]),
  ]
  const plan = repair(own, { do: 'new-log', leavesDoubts: locked.size > 0 }, actions, losses)
  return withRoom(own, NEW_LOG_BYTES, { ...plan, savesState: false })
}

function planSettling(cluster: Assessment): Plan {
  const { coordinator, participants, sources } = cluster
  const { name, log } = coordinator
  const orphans = orphansIn(cluster)
  if (orphans.size === 0 || log === null) return NO_REPAIR
  const refuse = refusal.bind(null, 'decisions-lost')
  const silent = participants.filter(({ process }) => process !== 'answers')
  if (silent.length > 0) {
    const text = `${listed(silent)} may know the decisions about the transactions in doubt.`
    return refuse(text, stepsToHearFrom(cluster, silent))
  }
  const states = sources.map(({ content }) => content.state)
  if (states.some(({ coordinators }) => new Map(coordinators).get(name)?.log !== log.id)) {
    return refuse(`The participants have not accepted the new log of ${name} yet.`, [
      runs(coordinator) ? { do: 'wait' } : { do: 'start', nodes: [name] },
    ])
  }
  const decided = new Set(
    states.flatMap((each) => [...each.committed, ...each.heuristicDecisions]).map(([id]) => id),
  )
  const unproven = [...orphans].filter(([id]) => !decided.has(id)).map(([, filename]) => filename)
  const aborted = `The change of ${some(unproven)} is aborted, although its client may have been told that it committed.`
  return {
    ...NO_REPAIR,
    work: { do: 'settle', transactions: orphans.size },
    actions: [
      `The decisions about ${count(orphans.size, 'transaction')} in doubt (${some([...orphans.values()])}) were on the lost disk of ${name}.`,
      'If a participant has recorded the decision of a transaction, that decision holds. Every other transaction is aborted.',
    ],
    losses: unproven.length === 0 ? [] : [aborted],
  }
}
