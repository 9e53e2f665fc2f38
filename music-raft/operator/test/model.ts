// The music nodes, reduced to what decides a repair: who holds which acknowledged writes, on disk or in memory, and who
// hears whom. Whether a node accepts a disk, votes, or joins is asked of the real code (real-checks.ts).
import {
  isReplacedUnderProcess,
  musicNodes,
  type Situation,
  type Trouble,
} from '../../../test/support/situations.ts'
import { quorum } from '../../raft/quorum.ts'
import {
  DISCOVERY,
  ENDS_AS_OLDER_COPY,
  FINDS_LOST_WRITE,
  GRANTS_VOTE,
  listensTo,
  OPENS,
  type Position,
} from './real-checks.ts'

export const OWN_CLUSTER = 'own'
export const FOREIGN_CLUSTER = 'foreign'
/** Sets of acknowledged writes are bit masks. */
export const OWN_WRITES = 0b0111
export const FOREIGN_WRITE = 0b1000
const WRITES_UP_TO = { first: 0b001, second: 0b011, third: 0b111 } as const

/** The data of a node. */
export interface Copy {
  readonly cluster: string
  /** `none`: it is recovering. */
  readonly position: Position
  readonly writes: number
  /** An old copy, which no leader has brought up to date since. */
  readonly isPutBack: boolean
  /** Where it has last seen the nodes whose disks were put back. It knows of no other node more than that one holds. */
  readonly heard: Position
  readonly voters: readonly number[]
  readonly predecessors: readonly string[]
  /** It has found that its cluster lacks one of its writes. */
  readonly forked: boolean
}

export interface ModelNode {
  readonly id: number
  readonly name: string
  /** False: it was added later, and the settings of the others lack it. So no command can ask or start it. */
  readonly isListed: boolean
  /** In its memory while it runs, and on its disk while `files` are sound. */
  copy: Copy | null
  files: 'sound' | 'damaged' | 'deleted'
  /** The disk that lies in the place of its deleted files. */
  under: Copy | 'damaged' | null
  runs: boolean
  /** A late node takes part in its cluster, but its answers miss the operator's deadline. */
  link: 'good' | 'hangs' | 'late' | 'cut-off'
  space: 'free' | 'read-only' | 'full'
  hasSaved: boolean
  exitCode: number | null
  /** The leader whose log it has. 0: none. */
  leaderId: number
}

export type World = readonly ModelNode[]

/**
 * What happened before the trouble.
 * - `level`: all nodes got all writes.
 * - Otherwise only a majority got the last ones, and the troubled nodes are among them. The others have `heard` of
 *   that by gossip, or it is `unheard`, so that they cannot expose an old copy.
 */
export const PASTS = ['level', 'heard', 'unheard'] as const
export type Past = (typeof PASTS)[number]

/** How many members the cluster has, and how many of them are in the settings. */
export interface Size {
  readonly members: number
  readonly listed: number
}

export const FIVE: Size = { members: 5, listed: 5 }

/** The ids in the settings. */
export function listedIn(world: World): number[] {
  return world.filter(({ isListed }) => isListed).map(({ id }) => id)
}

const NO_TROUBLE: Trouble = { disk: 'sound', process: 'runs' }

/** expected.ts says what each trouble means. */
export function worldOf(situation: Situation, past: Past, { members, listed }: Size = FIVE): World {
  const names = musicNodes(members)
  const voters = names.map((_, at) => at + 1)
  const troubled = names.filter((name) => name in situation)
  const ahead = [...new Set([...troubled, ...names])].slice(
    0,
    Math.max(quorum(members), troubled.length),
  )
  const among = <T extends ModelNode['under']>(copy: T): T =>
    typeof copy === 'object' && copy ? { ...copy, voters } : copy
  const world = names.map((name, at): ModelNode => {
    const { disk, process } = situation[name] ?? NO_TROUBLE
    const behind = past === 'heard' ? copyAt('first', 'third') : copyAt('second', 'second')
    const own = past === 'level' || ahead.includes(name) ? copyAt('third', 'third') : behind
    const isDamaged = (disk === 'damaged-log' || disk === 'damaged-snapshot') && !OPENS[disk]
    const node: ModelNode = {
      id: at + 1,
      name,
      isListed: at < listed,
      copy: among(disk in OTHER_COPIES ? (OTHER_COPIES[disk] ?? null) : own),
      files: isDamaged
        ? 'damaged'
        : disk === 'deleted' || isReplacedUnderProcess(disk)
          ? 'deleted'
          : 'sound',
      under: among(disk === 'mounted-late' ? own : (SWAPPED[disk] ?? null)),
      runs: true,
      link: process === 'runs' || process === 'stopped' ? 'good' : process,
      space: disk === 'read-only' || disk === 'full' ? disk : 'free',
      hasSaved: false,
      exitCode: null,
      leaderId: 0,
    }
    if (process === 'stopped') end(node, null)
    else if (disk === 'read-only') end(node, 2)
    return node
  })
  if (past === 'level') {
    const hanging = world.filter(({ link }) => link === 'hangs')
    for (const node of hanging) node.link = 'good'
    settle(world)
    for (const node of hanging.filter(({ runs }) => runs)) node.link = 'hangs'
  }
  settle(world)
  return world
}

function copyAt(position: keyof typeof WRITES_UP_TO, heard: Position): Copy {
  const writes = WRITES_UP_TO[position]
  return {
    cluster: OWN_CLUSTER,
    position,
    writes,
    heard,
    voters: [],
    predecessors: [],
    forked: false,
    isPutBack: false,
  }
}

const OTHER_COPIES: Partial<Record<Trouble['disk'], Copy | null>> = {
  empty: null,
  'mounted-late': null,
  'old-copy': { ...copyAt('second', 'second'), isPutBack: true },
  foreign: { ...copyAt('third', 'third'), cluster: FOREIGN_CLUSTER, writes: FOREIGN_WRITE },
}

const SWAPPED: Partial<Record<Trouble['disk'], ModelNode['under']>> = {
  'swapped-old-copy': OTHER_COPIES['old-copy'] ?? null,
  'swapped-foreign': OTHER_COPIES.foreign ?? null,
  'swapped-damaged': 'damaged',
}

/** What can be read on the disk of a node. */
export function onDiskOf({ files, copy, under }: ModelNode): Copy | null {
  if (files === 'sound') return copy
  return under === 'damaged' ? null : under
}

/** The disk of a node that has lost its own, and knows its cluster. */
export function recoveringIn(world: World, cluster: string): Copy {
  return {
    ...copyAt('first', 'none'),
    voters: listedIn(world),
    cluster,
    position: 'none',
    writes: 0,
  }
}

export function clone(world: World): World {
  return world.map((node) => ({ ...node }))
}

/** The process ends, and its memory with it. */
export function end(node: ModelNode, exitCode: number | null): void {
  node.copy = onDiskOf(node)
  if (node.files === 'deleted') node.files = node.under === 'damaged' ? 'damaged' : 'sound'
  node.under = null
  if (node.link !== 'cut-off') node.link = 'good'
  Object.assign(node, { runs: false, hasSaved: false, leaderId: 0, exitCode })
}

export function start(node: ModelNode): void {
  if (node.runs) return
  if (node.space === 'read-only') end(node, 2)
  else if (node.files === 'damaged' || node.copy?.forked || !OPENS.sound) end(node, 74)
  else Object.assign(node, { runs: true, exitCode: null })
}

export function takesPart({ runs, hasSaved, link }: ModelNode): boolean {
  return runs && !hasSaved && (link === 'good' || link === 'late')
}

/** The writes that some memory or some readable disk holds. */
export function writesIn(world: World): number {
  return world.reduce(
    (all, node) => all | (node.copy?.writes ?? 0) | (onDiskOf(node)?.writes ?? 0),
    0,
  )
}

/** Lets the nodes do all that they do by themselves. */
export function settle(world: World): void {
  for (const node of world) node.leaderId = 0
  const exposes = ({ id, copy: known }: ModelNode, { id: other, copy }: ModelNode) =>
    id !== other &&
    known !== null &&
    copy !== null &&
    listensTo(known.cluster, copy.cluster) &&
    ENDS_AS_OLDER_COPY[copy.position][known.heard]
  const olderCopies = world.filter(
    (node) =>
      takesPart(node) &&
      node.copy?.isPutBack &&
      world.some((it) => takesPart(it) && exposes(it, node)),
  )
  for (const node of olderCopies) end(node, 74)
  const active = world.filter(takesPart)
  discover(
    world,
    active.filter(({ isListed }) => isListed),
  )
  for (const candidate of active) {
    if (candidate.runs && candidate.leaderId === 0) campaign(world, candidate)
  }
  // A voter that has ended may leave its leader without a majority.
  if (active.some(({ runs }) => !runs)) settle(world)
}

function discover(world: World, active: readonly ModelNode[]): void {
  const empty = active.filter(({ copy }) => copy === null)
  if (empty.length === 0) return
  const clusters = [...new Set(active.flatMap(({ copy }) => copy?.cluster ?? []))]
  const outcome =
    DISCOVERY[listedIn(world).length - 1]?.[Math.min(clusters.length, 2)]?.[empty.length - 1]
  for (const node of empty) {
    if (outcome === 'joins') node.copy = recoveringIn(world, clusters[0] ?? '')
    if (outcome === 'begins') node.copy = { ...recoveringIn(world, 'new'), position: 'first' }
  }
}

function campaign(world: World, candidate: ModelNode): void {
  const { copy: own } = candidate
  if (own === null || own.position === 'none') return
  const peers = world.filter(
    (node) => takesPart(node) && node.copy !== null && listensTo(node.copy.cluster, own.cluster),
  )
  const votes = peers.filter(
    ({ id, copy }) => copy && own.voters.includes(id) && GRANTS_VOTE[copy.position][own.position],
  )
  if (votes.length < quorum(own.voters.length)) return
  const lacksWrite = own.cluster === OWN_CLUSTER && own.writes !== OWN_WRITES
  const position = lacksWrite ? 'rewritten' : own.position
  const voters = world
    .map(({ id }) => id)
    .filter((id) => own.voters.includes(id) || peers.some((it) => it.id === id))
  for (const node of peers) {
    const { copy } = node
    if (copy === null) continue
    if ((copy.writes & ~own.writes) !== 0 && FINDS_LOST_WRITE[copy.position][position]) {
      node.copy = { ...copy, forked: true }
      end(node, 74)
      continue
    }
    // It learns nothing new about the nodes that are away.
    const heard = copy.position === 'none' ? 'none' : copy.heard
    const { cluster, writes } = own
    const { predecessors } = copy
    node.copy = {
      cluster,
      position,
      writes,
      heard,
      voters,
      predecessors,
      forked: false,
      isPutBack: false,
    }
    node.leaderId = candidate.id
  }
}

const numbers = new Map<string, number>()

/** A small number for each text. */
function numberOf(text: string): number {
  if (!numbers.has(text)) numbers.set(text, numbers.size + 1)
  return numbers.get(text) ?? 0
}

/**
 * Equal for worlds that are alike. It is short, because millions are kept. `marked` is a node that counts as special.
 * `renamed`: also for worlds that differ only in the numbering of their nodes.
 */
export function keyOf(world: World, marked: number | null = null, renamed = false): string {
  const keys = world.map(
    ({ id, isListed, copy, files, under, runs, link, space, hasSaved, exitCode }) => {
      const flags =
        +runs + 2 * +hasSaved + 4 * +(id === marked) + 8 * +isListed + 16 * (exitCode ?? 0)
      const key = String.fromCharCode(
        flags,
        numberOf(under === null ? files : JSON.stringify(under)),
        numberOf(link),
        numberOf(space),
      )
      if (copy === null) return `${key}\0`
      const { cluster, position, heard, writes, voters, predecessors, forked, isPutBack } = copy
      const marks =
        1 + 2 * +forked + 4 * +isPutBack + 8 * +voters.includes(id) + 16 * predecessors.length
      const names = [numberOf(cluster), numberOf(position), numberOf(heard)]
      return key + String.fromCharCode(marks, writes, voters.length, ...names)
    },
  )
  return (renamed ? keys.sort() : keys).join('')
}
