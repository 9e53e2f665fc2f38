import { LOW_FREE_RATIO } from '../../common/disk/free-space.ts'
import {
  type Finding,
  type Inventory,
  isLocal,
  type Step,
} from '../../common/operator/maintenance.ts'
import { diverged } from '../client/status.ts'
import { failureOf } from '../client/verdict.ts'
import {
  type ClusterState,
  clustersOf,
  defectOf,
  hasWrites,
  isAboutToBeginEmpty,
  isExpected,
  isIndispensable,
} from './assessment.ts'
import { addStep } from './repair.ts'
import { counted, joined } from './report.ts'
import { type NodeView, namesOf, sharedSettings, survey, withAdmin } from './survey.ts'

const VERIFY_TIMEOUT_MS = 120_000
const CERTIFICATE_WARNING_MS = 30 * 86_400_000
/** A member that has not answered the leader for this long counts as down. */
const MAX_SILENCE_MS = 10_000
const WAIT: Step = { do: 'wait' }

/** See `Maintenance.diagnose`. */
export async function diagnose(
  inventory: Inventory,
  { verify }: { verify: boolean },
): Promise<Finding[]> {
  const views = await survey(inventory)
  const running = views.filter(({ status }) => status !== null)
  const findings = [
    ...running.flatMap(diskTrouble),
    ...findingsOf(inventory, views),
    ...(verify ? await verifyDisks(inventory, running) : []),
    ...differingStates(running),
    ...mixedVersions(running),
    ...running.flatMap(expiringCertificate),
  ]
  // Waiting helps only when everything else is done.
  const waits = ({ next }: Finding) => Number(next[0] === WAIT)
  return findings.sort((a, b) => waits(a) - waits(b))
}

/** What is wrong with the nodes, their disks and their membership. */
export function findingsOf(inventory: Inventory, views: readonly NodeView[]): Finding[] {
  const clusters = clustersOf(views)
  const [cluster] = clusters
  const unusable = views.flatMap((view) => {
    if (view.disk?.kind !== 'unusable') return []
    const text = `The disk of ${view.name} cannot be used by this program.`
    return fault('unusable-disk', [view], text, { do: 'manual', text: view.disk.why })
  })
  const others = views.filter(({ disk }) => disk?.kind !== 'unusable')
  if (cluster === undefined) return [...unusable, ...withoutCluster(others)]
  if (cluster.majority === 'lost') {
    if (cluster.best.facts.last.index === 0) {
      return [...unusable, ...defectsOf(others, undefined), allLost(others)]
    }
    const lost = lostMajority(cluster)
    return [...unusable, lost, ...severalClusters(clusters, lost.next)]
  }
  const isRelevant = (view: NodeView) => view.status !== null || isExpected(cluster, view.id)
  const defects = defectsOf(others.filter(isRelevant), cluster)
  const sound = others.filter(({ name }) => !defects.some(({ nodes }) => nodes.includes(name)))
  const down = sound.filter(({ status, id }) => status === null && isExpected(cluster, id))
  const foreign = defects.filter(({ code }) => code === 'two-clusters')
  return [
    ...unusable,
    // First those that are sound: repaired nodes get their data from them.
    ...nodesDown(down.filter(({ disk }) => disk !== null)),
    ...defects.filter((finding) => !foreign.includes(finding)),
    ...(foreign.length === 0
      ? []
      : severalClusters(
          clusters,
          foreign.flatMap(({ next }) => next),
        )),
    ...nodesDown(down.filter(({ disk }) => disk === null)),
    ...(cluster.leader === null
      ? [noLeader(cluster, down)]
      : sound.flatMap((view) => membershipOf(inventory, view, cluster))),
    ...membersElsewhere(cluster, views),
  ]
}

function defectsOf(views: readonly NodeView[], cluster: ClusterState | undefined): Finding[] {
  return views.flatMap((view) => {
    const defect = defectOf(view, cluster)
    if (defect === null) return []
    return fault(defect.code, [view], `${defect.text}.`, repairWhenSafe(view, cluster))
  })
}

/** No node that can be seen has data. */
function withoutCluster(views: readonly NodeView[]): Finding[] {
  const defects = defectsOf(views, undefined)
  if (isAboutToBeginEmpty(views)) return [...defects, allLost(views)]
  const down = views.filter((view) => view.status === null && defectOf(view, undefined) === null)
  if (down.length + defects.length > 0) return [...nodesDown(down), ...defects]
  return [fault('no-leader', views, 'The music nodes have not begun their cluster yet.', WAIT)]
}

function allLost(views: readonly NodeView[]): Finding {
  const running = namesOf(views.filter(({ status }) => status !== null))
  const stop: Step[] = running.length === 0 ? [] : [{ do: 'stop', nodes: running }]
  const text = 'No disk holds any music: restore a backup, or start the nodes for an empty queue.'
  return fault('no-data', views, text, ...stop, { do: 'restore' }, startOf(views))
}

function lostMajority({ able, voters, best, holders }: ClusterState): Finding {
  const swapped = holders.filter(({ id, facts }) => facts.nodeId !== id)
  const hint =
    swapped.length === 0
      ? ''
      : ` (unless the disks in ${joined(namesOf(swapped))} are put back where they belong)`
  const text = `The music has lost its majority${hint}: only ${able.length} of ${voters.length} voters can vote with the disks they have, and ${best.name} holds the most.`
  return fault('no-majority', [best], text, repairOf(best))
}

function noLeader(cluster: ClusterState, down: readonly NodeView[]): Finding {
  const { able, voters, best } = cluster
  const voting = able.filter(({ status }) => status !== null)
  if (down.length === 0 && cluster.majority === 'present') {
    const text =
      'The music has no leader; if none is elected within seconds, the nodes cannot reach each other.'
    return fault('no-leader', voting, text, WAIT)
  }
  const text = `The music has no majority: ${voting.length} of ${voters.length} voters run with their data`
  if (cluster.majority === 'present') return fault('no-majority', down, `${text}.`, startOf(down))
  const advice = `${text}; only if the others are gone for good, go on with the disk of ${best.name}.`
  return fault('no-majority', [best], advice, repairOf(best))
}

function severalClusters(clusters: readonly ClusterState[], next: readonly Step[]): Finding[] {
  if (clusters.length < 2) return []
  const described = clusters.map((cluster) => {
    const { id, holders, best } = cluster
    const content = !hasWrites(cluster)
      ? 'empty'
      : best.facts.tracks === 0
        ? 'in use'
        : counted(best.facts.tracks, 'track')
    return `${id} (${joined(namesOf(holders))}; ${content})`
  })
  const count = clusters.length === 2 ? 'two' : clusters.length
  const text = `The music nodes belong to ${count} clusters, ${joined(described)}, and the next steps keep the first.`
  const holders = clusters.flatMap((cluster) => cluster.holders)
  return [fault('two-clusters', holders, text, ...next)]
}

function nodesDown(down: readonly NodeView[]): Finding[] {
  const [first] = down
  if (first === undefined) return []
  const inspect = down.filter(({ disk }) => disk === null).map(inspectOf)
  const text = `${joined(namesOf(down))} ${down.length === 1 ? 'does' : 'do'} not answer (${first.problem}).`
  return [fault('node-down', down, text, startOf(down), ...inspect)]
}

/** The cluster has a leader, and nothing is known against the disk of this node. */
function membershipOf(inventory: Inventory, view: NodeView, cluster: ClusterState): Finding[] {
  const { id, name, status } = view
  const add = addStep(inventory, view)
  if (status === null) {
    if (isExpected(cluster, id)) return []
    const text = `${name} is no member of the cluster, and does not run.`
    return [note('removed-node', [view], text, startOf([view]), add)]
  }
  if (cluster.awaited.includes(id)) {
    return [fault('incomplete-node', [view], `${name} is joining the cluster.`, WAIT)]
  }
  if (!isExpected(cluster, id)) {
    const text = `${name} runs but is no member of the cluster: add it, or stop it if it was removed on purpose.`
    return [fault('removed-node', [view], text, add)]
  }
  if (status.recovering || status.clusterId === '') {
    const text = `${name} began with an empty disk, and does not vote until it has caught up.`
    return [fault('incomplete-node', [view], text, WAIT)]
  }
  if (status.notReadyBecause !== '') {
    return [fault('not-ready', [view], `${name} is not ready: ${status.notReadyBecause}`, WAIT)]
  }
  if (!cluster.learners.includes(id)) return []
  const promote: Step = { do: 'client', words: ['member', 'promote', `${id}`] }
  return [note('learner', [view], `${name} is a learner, and does not vote.`, promote)]
}

/** Members that cannot be asked from here. The leader knows whether they answer. */
function membersElsewhere({ leader }: ClusterState, views: readonly NodeView[]): Finding[] {
  return (leader?.status?.members ?? [])
    .filter(({ id }) => !views.some((view) => view.id === id))
    .filter(({ lastContactMs }) => lastContactMs < 0 || lastContactMs > MAX_SILENCE_MS)
    .map(({ id, address }) => ({
      severity: 'fault',
      code: 'node-down',
      nodes: [`raft-node${id}`],
      text: `Member ${id} at ${address} does not answer the leader: start it, or remove it if it is gone for good.`,
      next: [{ do: 'client', words: ['member', 'remove', `${id}`] }],
    }))
}

/** A node whose disk is full still takes writes for a while, because the space for its log is allocated in advance. */
function diskTrouble(view: NodeView): Finding[] {
  const { name, status } = view
  const free = (100 - (status?.diskUsedPercent ?? 0)) / 100
  const step: Step = { do: 'manual', text: `Free space on the disk of ${name}.` }
  if (free === 0 || status?.diskTrouble === true) {
    const text = `The disk of ${name} is ${free === 0 ? 'full' : 'full or stuck'}.`
    return [fault('disk-full', [view], text, step)]
  }
  if (free > LOW_FREE_RATIO) return []
  const text = `Less than ${LOW_FREE_RATIO * 100}% of the disk of ${name} is free.`
  return [note('disk-nearly-full', [view], text, step)]
}

/** The disks of stopped nodes were read by the survey. A running node reads its own. */
async function verifyDisks(inventory: Inventory, running: readonly NodeView[]): Promise<Finding[]> {
  const token = sharedSettings(inventory)?.ADMIN_TOKEN
  const metadata = token === undefined ? {} : { 'x-admin-token': token }
  const [cluster] = clustersOf(running)
  const findings: Finding[] = []
  for (const view of running) {
    const { name, node } = view
    inventory.progress(`verifying the disk of ${name}`)
    try {
      const { damage } = await withAdmin(node, (admin) =>
        admin.unary('VerifyDisk', {}, { deadlineMs: VERIFY_TIMEOUT_MS, metadata }),
      )
      if (damage === '') continue
      const text = `The disk of ${name} is damaged (${damage}).`
      findings.push(fault('damaged-disk', [view], text, repairWhenSafe(view, cluster)))
    } catch (error) {
      const text = `The disk of ${name} could not be verified (${failureOf(error).message}).`
      const stop: Step = { do: 'stop', nodes: [name] }
      findings.push(fault('not-verified', [view], text, stop, inspectOf(view)))
    }
  }
  return findings
}

function differingStates(running: readonly NodeView[]): Finding[] {
  if (running.some(({ facts }) => facts?.diverged === true || facts?.lostWriteIndex)) return []
  const text = diverged(
    running.map(({ id, node, status }) => {
      return { endpoint: { id, address: node.grpc }, status, problem: '' }
    }),
  )
  if (text === null) return []
  const step: Step = { do: 'client', words: ['status'] }
  return [fault('diverged', running, `Music ${text}.`, step)]
}

function mixedVersions(running: readonly NodeView[]): Finding[] {
  const versionOf = ({ status }: NodeView) => status?.version || 'an earlier release'
  const versions = [...new Set(running.map(versionOf))]
  if (versions.length < 2) return []
  const described = versions.map(
    (version) =>
      `${version} on ${joined(namesOf(running.filter((v) => versionOf(v) === version)))}`,
  )
  const step: Step = { do: 'manual', text: 'Finish the upgrade (docs/UPGRADING.md).' }
  return [fault('mixed-versions', running, `The music runs ${described.join('; ')}.`, step)]
}

/** The certificates of local nodes are checked with those of the pictures. */
function expiringCertificate(view: NodeView): Finding[] {
  const expiresAt = view.status?.certificateExpiresAt ?? 0
  if (isLocal(view.node) || expiresAt === 0) return []
  if (expiresAt - Date.now() > CERTIFICATE_WARNING_MS) return []
  const text = `The certificate of ${view.name} expires on ${new Date(expiresAt).toISOString().slice(0, 10)}.`
  return [fault('certificate-expires', [view], text, { do: 'certificates' })]
}

function fault(code: string, views: readonly NodeView[], text: string, ...next: Step[]): Finding {
  return { severity: 'fault', code, nodes: namesOf(views), text, next }
}

function note(...parts: Parameters<typeof fault>): Finding {
  return { ...fault(...parts), severity: 'note' }
}

function startOf(views: readonly NodeView[]): Step {
  return { do: 'start', nodes: namesOf(views) }
}

function repairOf({ name }: NodeView): Step {
  return { do: 'repair', node: name }
}

function repairWhenSafe(view: NodeView, cluster: ClusterState | undefined): Step {
  if (cluster === undefined || !isIndispensable(cluster, view)) return repairOf(view)
  return view.status === null ? startOf([view]) : WAIT
}

function inspectOf({ name }: NodeView): Step {
  return { do: 'inspect', node: name }
}
