import { type Cluster, MAIN } from './cluster.ts'
import { COORDINATOR } from './process.ts'
import type { Complaint } from './properties.ts'

/** T0 has finished before the first fault. */
const IN_FLIGHT = 'T1'

/** The limits that docs/WRONG-DISKS.md admits, by their names there. Nothing else is excused. */
export const LIMITS: Readonly<Record<string, (complaint: Complaint) => boolean>> = {
  'No witness': ({ kind, cluster, transactionId = '' }) =>
    kind === 'one commits what another aborts' &&
    cluster.story.changes.includes(`${COORDINATOR}:stale`) &&
    cluster.story.lostCommits.includes(transactionId),

  'Lost decision': ({ kind, cluster, slot = MAIN, transactionId = '' }) =>
    kind === 'in doubt for ever' &&
    cluster.story.changes.includes(`${COORDINATOR}:empty`) &&
    cluster.participant(slot).core.state.prepared.get(transactionId)?.origin?.log !==
      logOf(cluster),

  'Lost vote': ({ kind, cluster, slot = MAIN, transactionId = IN_FLIGHT }) =>
    (kind === 'a commit is resent for ever' || kind === 'an empty disk raises an alarm') &&
    cluster.story.lostVotes.includes(`${cluster.nameOf(slot)} ${transactionId}`),

  'Lost end': ({ kind, cluster, slot = MAIN, transactionId = '' }) =>
    kind === 'a commit is resent for ever' &&
    diskOf(cluster, MAIN) === 'stale' &&
    cluster.participant(slot).core.state.pictures.has(transactionId),

  'Forgetful coordinator': ({ kind, cluster, slot = MAIN }) =>
    kind === 'an acknowledged commit is missing in silence' &&
    diskOf(cluster, slot) === 'stale' &&
    diskOf(cluster, MAIN) !== undefined,

  'Undecided newcomer': ({ kind, cluster, slot }) =>
    kind === 'an empty disk raises an alarm' &&
    slot === MAIN &&
    cluster.participants.some((each) => diskOf(cluster, each) === 'stale') &&
    cluster.coordinator(MAIN).core.snapshot().lastCommits.length === 0,
}

function diskOf(cluster: Cluster, slot: number): 'stale' | 'empty' | undefined {
  return cluster.story.disks[cluster.nameOf(slot)]
}

function logOf(cluster: Cluster): string {
  const slot = cluster.coordinators.find((each) => !cluster.coordinator(each).core.fenced)
  return cluster.coordinator(slot ?? MAIN).core.snapshot().lineage.log
}
