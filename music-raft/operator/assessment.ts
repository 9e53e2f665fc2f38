import type { NodeId } from '../raft/messages.ts'
import { quorum } from '../raft/quorum.ts'
import { isBefore, UNKNOWN_DISK } from '../shell/rollback-detector.ts'
import type { ReplicaFacts } from './replica-facts.ts'
import { counted } from './report.ts'
import type { NodeView } from './survey.ts'

/** A node whose data are known. */
export type Holder = NodeView & { readonly facts: ReplicaFacts }

/** The nodes that hold data of one cluster, and what it can do with them. */
export interface ClusterState {
  readonly id: string
  readonly holders: readonly Holder[]
  /** The node with the most up-to-date log (§3.6.1). */
  readonly best: Holder
  /** A leader that a majority follows. */
  readonly leader: Holder | null
  readonly voters: readonly NodeId[]
  readonly learners: readonly NodeId[]
  /** Nodes that are no voters yet, and that the cluster adds by itself. */
  readonly awaited: readonly NodeId[]
  /** The voters that can vote, now or when they are started. */
  readonly able: readonly Holder[]
  /** The voters that do not answer, and whose disks cannot be read from here. */
  readonly unknown: readonly NodeId[]
  /** `unknown`: it depends on the disks of those voters. */
  readonly majority: 'present' | 'unknown' | 'lost'
}

/** Why a node cannot take part with the disk that it has. */
export interface Defect {
  readonly code: string
  /** A sentence without its period. */
  readonly text: string
}

/**
 * The clusters that the nodes belong to. The one to keep comes first. `doctor` and `repair` both go by this, so a repair
 * does what the doctor has announced.
 */
export function clustersOf(views: readonly NodeView[]): ClusterState[] {
  const holders = views.filter((view): view is Holder => view.facts !== null)
  const ids = new Set(holders.map(({ facts }) => facts.clusterId))
  const clusters = [...ids].flatMap((id) => {
    const own = holders.filter(({ facts }) => facts.clusterId === id)
    const [best] = [...own].sort(byLog)
    return best === undefined ? [] : [stateOf(id, own, best, views)]
  })
  return clusters.sort(byClaim)
}

function stateOf(
  id: string,
  holders: readonly Holder[],
  best: Holder,
  views: readonly NodeView[],
): ClusterState {
  const [leader = null] = holders
    .filter(({ status }) => status?.role === 'leader' && status.notReadyBecause === '')
    .sort((a, b) => b.facts.term - a.facts.term)
  const { voters, learners } = (leader ?? best).facts
  const awaited = holders.flatMap(({ facts }) => facts.awaited).filter((n) => !voters.includes(n))
  const able = holders.filter(
    (view) =>
      voters.includes(view.id) && !view.facts.recovering && refusalOf(view, holders) === null,
  )
  const isKnown = ({ status, disk }: NodeView) =>
    status !== null || (disk !== null && disk.kind !== 'unusable')
  const unknown = voters.filter((voter) => !views.some((v) => v.id === voter && isKnown(v)))
  const needed = quorum(voters.length)
  // A leader needs an election timeout to notice that it has lost its majority.
  const works = able.length + (leader === null ? 0 : unknown.length) >= needed
  const uncertain = able.length + unknown.length >= needed ? 'unknown' : 'lost'
  return {
    ...{ id, holders, best, voters, learners, awaited, able, unknown },
    leader: works ? leader : null,
    majority: works ? 'present' : uncertain,
  }
}

function byLog(a: Holder, b: Holder): number {
  return (
    Number(a.facts.diverged) - Number(b.facts.diverged) ||
    Number(isBefore(a.facts.last, b.facts.last)) - Number(isBefore(b.facts.last, a.facts.last)) ||
    Number(a.facts.recovering) - Number(b.facts.recovering) ||
    a.id - b.id
  )
}

/** Negative: `a` is the cluster to keep. */
function byClaim(a: ClusterState, b: ClusterState): number {
  const prefer = (has: (one: ClusterState, other: ClusterState) => boolean) =>
    Number(has(b, a)) - Number(has(a, b))
  return (
    // An operator has given up the other one.
    prefer((one, { id }) => one.holders.some(({ facts }) => facts.predecessors.includes(id))) ||
    // Nodes with empty disks have begun a cluster while those with the data were down.
    prefer((one, other) => hasWrites(one) && !hasWrites(other) && !hasHeardOf(other, one)) ||
    prefer((one) => one.majority === 'present') ||
    // The other's nodes were members of this one, so their disks were exchanged.
    prefer((one, other) => one.majority === 'present' && hasHeardOf(one, other)) ||
    prefer((one) => hasWrites(one)) ||
    b.best.facts.tracks - a.best.facts.tracks ||
    b.holders.length - a.holders.length ||
    a.id.localeCompare(b.id)
  )
}

/**
 * For nodes of which none is known to be in a cluster: whether all disks were seen, and some node is still down. Once
 * the nodes have begun a cluster, the loss of all disks looks like a first start.
 */
export function isAboutToBeginEmpty(views: readonly NodeView[]): boolean {
  return (
    views.every(({ disk, status }) => disk !== null || status?.lastLogIndex === 0) &&
    views.some(({ status }) => status === null)
  )
}

export function hasWrites({ holders }: ClusterState): boolean {
  return holders.some(({ facts }) => facts.hasWrites)
}

function hasHeardOf(one: ClusterState, other: ClusterState): boolean {
  return other.holders.every(({ id }) => one.holders.some(({ facts }) => id in facts.heard))
}

/** Why the node would end at its start. `holders` are the nodes of the cluster that its disk belongs to. */
function refusalOf({ id, name, facts }: Holder, holders: readonly Holder[]): Defect | null {
  if (facts.nodeId !== id) {
    return { code: 'foreign-disk', text: `${name} has the disk of raft-node${facts.nodeId}` }
  }
  const { diskId } = facts
  if (diskId === null || facts.recovering) return null
  const position = { term: facts.term, index: facts.last.index }
  const witness = holders.find((other) => {
    const known = other.facts.heard[id]
    if (known === undefined) return false
    const isSameDisk = known.disk === diskId || known.disk === UNKNOWN_DISK
    return known.replaced.includes(diskId) || (isSameDisk && isBefore(position, known))
  })
  if (witness === undefined) return null
  const text = `The disk of ${name} is an older copy: it lacks what the node has acknowledged to ${witness.name}`
  return { code: 'older-copy', text }
}

/** null: nothing is known against the disk of this node. `cluster` is the one to keep, if there is any. */
export function defectOf(view: NodeView, cluster: ClusterState | undefined): Defect | null {
  const { name, disk, facts, node, status } = view
  if (disk?.kind === 'damaged') {
    return { code: 'damaged-disk', text: `The disk of ${name} is damaged (${disk.why})` }
  }
  if (disk?.kind === 'pictures') {
    return { code: 'foreign-disk', text: `${name} has a disk of the pictures` }
  }
  if (cluster === undefined) return null
  if (disk?.kind === 'empty') return { code: 'empty-disk', text: `The disk of ${name} is empty` }
  if (facts === null) return null
  if (facts.clusterId !== cluster.id) {
    const text = `${name} has the data of another cluster, ${facts.clusterId}, with ${counted(facts.tracks, 'track')}`
    return { code: 'two-clusters', text }
  }
  if (facts.lostWriteIndex > 0) {
    const text = `Acknowledged writes are lost: ${name} saw entry ${facts.lostWriteIndex} committed, and a later leader did not have it, because a node had voted with an older copy of its disk`
    return { code: 'lost-writes', text }
  }
  if (facts.diverged && cluster.voters.length > 1) {
    const text = `The state of ${name} has differed from the leader's after the same entries`
    return { code: 'diverged', text }
  }
  const refusal = refusalOf({ ...view, facts }, cluster.holders)
  if (refusal !== null || status !== null || node.exitCode !== 74) return refusal
  // Without proof, the disk is replaced only if the cluster works without it.
  const text = `${name} has ended because of its disk (exit code 74)`
  return cluster.leader === null || facts.recovering ? null : { code: 'refused-disk', text }
}

/** Whether the cluster counts on this node, or is about to add it. */
export function isExpected({ voters, learners, awaited }: ClusterState, id: NodeId): boolean {
  return [...voters, ...learners, ...awaited].includes(id)
}

/** Whether emptying this disk now would cost a majority that the cluster keeps if the other nodes are mended first. */
export function isIndispensable({ able, voters }: ClusterState, { id }: NodeView): boolean {
  const isAble = able.some((view) => view.id === id)
  return isAble && voters.length > 2 && able.length <= quorum(voters.length)
}
