import { PICTURE_NODES, type Situation, type Trouble } from '../../../test/support/situations.ts'
import type { CoordinatorSnapshot } from '../../coordinator/driver.ts'
import type { HelloReply } from '../../protocol/messages.ts'
import type { ParticipantSnapshot } from '../../protocol/participant-state.ts'
import { recover } from '../handshake.ts'
import { COORDINATOR, Cores, PARTICIPANTS, participantCore } from './cores.ts'
import { CURRENT, DISK_BYTES, FOREIGN, type Interned, intern, OLD, SIZES } from './disks.ts'

/**
 * A model of the pictures' cluster. The states of its nodes are real ones, and the real cores say who accepts whom.
 *
 * | disk | comes about |
 * |---|---|
 * | empty, old-copy, foreign, read-only | while the node is down. It is then started, and may refuse the disk |
 * | damaged-log, damaged-snapshot, damaged-picture, full, deleted | under its process, unless that is `stopped` |
 * | mounted-late, swapped-… | under its process, when all have started |
 *
 * All old copies are of one moment, and all foreign disks are of one earlier cluster. A process hangs, is late or is cut
 * off only after the handshake. The last two stay so until a person mends them.
 */
export interface World {
  readonly coordinator: ModelNode<CoordinatorSnapshot>
  readonly participants: readonly ModelNode<ParticipantSnapshot>[]
  /** What the running coordinator has in its memory alone. */
  readonly handshake: Interned<Handshake>
}

export interface ModelNode<State = unknown> {
  /** The same for equal nodes. */
  readonly id: number
  readonly name: string
  readonly process: 'runs' | 'hangs' | 'stopped'
  readonly network: 'sound' | 'late' | 'cut-off'
  readonly disk: 'sound' | 'empty' | 'damaged' | 'deleted'
  /** Whether a repair has written its memory to its disk. */
  readonly isSaved: boolean
  /** In its memory, on its disk, or both. */
  readonly state: Interned<State> | null
  /** The disk that lies in the place of its deleted files. Its pictures count only when the process has ended. */
  readonly under: Interned<State> | 'damaged' | null
  /** The pictures of which it has a sound file. */
  readonly files: readonly string[]
  readonly isWritable: boolean
  readonly freeBytes: number
  /** How many new logs it has begun. */
  readonly logs: number
}

interface Handshake {
  readonly helloReplies: readonly (readonly [string, HelloReply])[]
  readonly isFenced: boolean
  readonly isAccepted: boolean
}

const NO_HANDSHAKE = intern<Handshake>({ helloReplies: [], isFenced: false, isAccepted: false })
const DONE = intern<Handshake>({
  helloReplies: CURRENT.helloReplies,
  isFenced: false,
  isAccepted: true,
})

export function nodesOf({ coordinator, participants }: World): readonly ModelNode[] {
  return [coordinator, ...participants]
}

export function nodeOf(world: World, name: string): ModelNode {
  return world.participants.find((each) => each.name === name) ?? world.coordinator
}

/** The same for equal worlds. */
export function keyOf({ coordinator, participants, handshake }: World): string {
  return participants.reduce((key, { id }) => `${key} ${id}`, `${handshake.id} ${coordinator.id}`)
}

const knownNodes = new Map<string, ModelNode>()

/** Equal nodes are one object, so that what a survey sees of a node is worked out only once. */
function changed<N extends ModelNode>(node: N, changes: Partial<ModelNode>): N {
  const { process = node.process, network = node.network, disk = node.disk } = changes
  const { isSaved = node.isSaved, state = node.state, files = node.files } = changes
  const { isWritable = node.isWritable, freeBytes = node.freeBytes, logs = node.logs } = changes
  const { under = node.under } = changes
  const key = `${node.name} ${under === 'damaged' ? under : under?.id} ${process} ${network} ${disk} ${isSaved} ${state?.id} ${files} ${isWritable} ${freeBytes} ${logs}`
  return remembered(knownNodes, key, () => ({ ...node, ...changes, id: knownNodes.size })) as N
}

export function change(world: World, name: string, changes: Partial<ModelNode>): World {
  const { coordinator, participants, handshake } = world
  if (name === COORDINATOR)
    return { coordinator: changed(coordinator, changes), participants, handshake }
  return {
    coordinator,
    participants: participants.map((each) => (each.name === name ? changed(each, changes) : each)),
    handshake,
  }
}

export function bytesOf(files: readonly string[]): number {
  return files.reduce((sum, name) => sum + (SIZES[name] ?? 0), 0)
}

export function picturesIn(state: Interned<ParticipantSnapshot> | null): readonly string[] {
  return state?.value.pictures.map(([name]) => name).sort() ?? []
}

function onDiskOf(moment: typeof CURRENT, name: string) {
  const state = moment.participants.get(name) ?? null
  const files = picturesIn(state)
  return { state: state ?? moment.coordinator, files, freeBytes: DISK_BYTES - bytesOf(files) }
}

function healthy<State>(name: string): ModelNode<State> {
  const sound = {
    process: 'runs',
    network: 'sound',
    disk: 'sound',
    isSaved: false,
    under: null,
    isWritable: true,
    logs: 0,
  }
  return changed({ id: 0, name, ...sound, ...onDiskOf(CURRENT, name) } as ModelNode<State>, {})
}

const HEALTHY: World = {
  coordinator: healthy(COORDINATOR),
  participants: PARTICIPANTS.map((name) => healthy(name)),
  handshake: DONE,
}

export const EMPTY = {
  disk: 'empty',
  isSaved: false,
  state: null,
  files: [],
  freeBytes: DISK_BYTES,
} as const

export function worldOf(situation: Situation): World {
  const troubles = Object.entries(situation)
  const isSwapped = ({ disk }: Trouble) =>
    ['empty', 'old-copy', 'foreign', 'read-only', 'mounted-late'].includes(disk)
  let world = HEALTHY
  for (const [name, trouble] of troubles) {
    if (isSwapped(trouble)) world = stop(world, name)
    world = change(world, name, harmOf(name, trouble))
    if (trouble.process === 'stopped') world = stop(world, name)
  }
  const restarted = troubles.filter(([, each]) => isSwapped(each) && each.process !== 'stopped')
  world = start(
    world,
    restarted.map(([name]) => name),
  )
  for (const [name, { disk, process }] of troubles) {
    const under = UNDER[disk]?.(name)
    if (under !== undefined) world = replaceUnder(world, name, under)
    if (nodeOf(world, name).process === 'stopped' || process === 'runs' || process === 'stopped')
      continue
    // A late coordinator only makes the survey wait.
    if (name === COORDINATOR && process === 'late') continue
    world = change(world, name, process === 'hangs' ? { process } : { network: process })
  }
  return world
}

const UNDER: Partial<Record<Trouble['disk'], (name: string) => ModelNode['under']>> = {
  'mounted-late': (name) => onDiskOf(CURRENT, name).state,
  'swapped-old-copy': (name) => onDiskOf(OLD, name).state,
  'swapped-foreign': (name) => onDiskOf(FOREIGN, name).state,
  'swapped-damaged': () => 'damaged',
}

/** A process may have ended meanwhile, because it was refused. */
function replaceUnder(world: World, name: string, under: ModelNode['under']): World {
  const replaced = change(world, name, { disk: 'deleted', files: [], under, freeBytes: DISK_BYTES })
  return nodeOf(world, name).process === 'stopped' ? stop(replaced, name) : replaced
}

/** The state in the log on the disk of a node, if that can be read. */
export function loggedBy<State>({
  disk,
  state,
  under,
  isSaved,
}: ModelNode<State>): Interned<State> | null {
  if (under !== null) return under === 'damaged' ? null : under
  return disk === 'sound' && !isSaved ? state : null
}

function harmOf(name: string, { disk }: Trouble): Partial<ModelNode> {
  switch (disk) {
    case 'sound':
    case 'swapped-old-copy':
    case 'swapped-foreign':
    case 'swapped-damaged':
      return {}
    case 'mounted-late':
    case 'empty':
      return EMPTY
    case 'damaged-log':
    case 'damaged-snapshot':
      return { disk: 'damaged' }
    case 'damaged-picture':
      return { files: ['early'] }
    case 'old-copy':
      return onDiskOf(OLD, name)
    case 'foreign':
      return onDiskOf(FOREIGN, name)
    case 'read-only':
      return { isWritable: false }
    case 'full':
      return { freeBytes: 0 }
    case 'deleted':
      return { disk: 'deleted', files: [], freeBytes: DISK_BYTES }
  }
}

function uncovered(name: string, under: NonNullable<ModelNode['under']>): Partial<ModelNode> {
  if (under === 'damaged') return { under: null, disk: 'damaged' }
  const files = name === COORDINATOR ? [] : picturesIn(under as Interned<ParticipantSnapshot>)
  return { under: null, disk: 'sound', state: under, files, freeBytes: DISK_BYTES - bytesOf(files) }
}

/** What only the memory held is lost. */
export function stop(world: World, name: string): World {
  const { disk, isSaved, state, under } = nodeOf(world, name)
  const stopped = change(world, name, {
    process: 'stopped',
    disk: disk === 'deleted' ? 'empty' : disk,
    state: disk === 'sound' || isSaved ? state : null,
    ...(under !== null && !isSaved && uncovered(name, under)),
  })
  return name === COORDINATOR ? { ...stopped, handshake: NO_HANDSHAKE } : stopped
}

/**
 * Only the first start on a log is recorded. A later one changes nobody's opinion of that log, and without it many more
 * paths lead to the same world.
 */
export function start(before: World, names: readonly string[]): World {
  let world = before
  for (const name of names) {
    const node = nodeOf(world, name)
    if (node.process !== 'stopped' || !node.isWritable || node.isSaved || node.disk === 'damaged')
      continue
    world = change(world, name, { process: 'runs', disk: 'sound', ...firstStart(world, name) })
  }
  return settle(world)
}

const firstStarts = new Map<string, Partial<ModelNode>>()

function firstStart({ coordinator, participants }: World, name: string): Partial<ModelNode> {
  const participant = participants.find((each) => each.name === name)
  const { state, logs } = participant ?? coordinator
  const lineage = participant
    ? participant.state?.value.lineage
    : coordinator.state?.value.core.lineage
  if (lineage?.log) return {}
  const incarnation = `${name} ${logs}`
  return remembered(firstStarts, `${incarnation} ${state?.id}`, () => {
    if (participant !== undefined) {
      const core = participantCore(name, participant.state?.value ?? null)
      core.step({ kind: 'start', incarnation }, 0)
      return { state: intern(core.state.snapshot()), logs: logs + 1 }
    }
    const core = recover(name, PARTICIPANTS, null)
    core.step({ kind: 'start', incarnation }, 0)
    return { state: intern({ core: core.snapshot(), requests: [] }), logs: logs + 1 }
  })
}

export function remembered<T>(results: Map<string, T>, key: string, compute: () => T): T {
  const known = results.get(key)
  if (known !== undefined) return known
  const result = compute()
  results.set(key, result)
  return result
}

/** The participants that the coordinator can talk to. */
export function reachable({ coordinator, participants }: World): World['participants'] {
  const talks = ({ process, network }: ModelNode) => process === 'runs' && network !== 'cut-off'
  return talks(coordinator) ? participants.filter(talks) : []
}

/** The real cores with the states of this world, after their handshake. */
export function coresOf(world: World): Cores {
  const states = reachable(world).map(({ name, state }) => [name, state?.value ?? null] as const)
  const cores = new Cores(
    world.coordinator.state?.value.core ?? null,
    states,
    world.handshake.value.helloReplies,
  )
  cores.shakeHands()
  return cores
}

const handshakes = new Map<
  string,
  { handshake: World['handshake']; changes: [string, Partial<ModelNode> | null][] }
>()

/** Lets the coordinator shake hands with the participants that it can reach. */
export function settle(before: World): World {
  const { coordinator, handshake: earlier } = before
  if (coordinator.process !== 'runs' || earlier.value.isFenced) return before
  const nodes = reachable(before)
  const key = `${coordinator.state?.id} ${earlier.id} ${nodes.map(({ state }) => state?.id)}`
  const { handshake, changes } = remembered(handshakes, key, () => {
    const cores = coresOf(before)
    const { fenced: isFenced, allAccepted: isAccepted } = cores.coordinator
    const helloReplies = [...cores.helloReplies].sort(
      ([a], [b]) => PICTURE_NODES.indexOf(a) - PICTURE_NODES.indexOf(b),
    )
    return {
      handshake: intern({ helloReplies, isFenced, isAccepted }),
      changes: nodes.flatMap(({ name, state }): [string, Partial<ModelNode> | null][] => {
        if (cores.refused.has(name)) return [[name, null]]
        const after = intern(cores.stateOf(name))
        return after === state ? [] : [[name, { state: after }]]
      }),
    }
  })
  let world = { coordinator, participants: before.participants, handshake }
  for (const [name, changed] of changes)
    world = changed === null ? stop(world, name) : change(world, name, changed)
  return world
}
