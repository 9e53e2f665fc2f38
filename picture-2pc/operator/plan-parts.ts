import type { Alternative, Step } from '../../common/operator/maintenance.ts'
import { type Assessed, type Assessment, livesOnMemory } from './assessment.ts'
import { runs } from './description.ts'
import { listed, megabytes } from './words.ts'

/** A new log has two segments of a megabyte, and a node counts as full with less than one more. */
export const NEW_LOG_BYTES = 3 * 1024 * 1024
/** The code of a refusal because the disk is too small for the repair. */
export const NO_ROOM = 'no-room-for-repair'

export const KEEP_ASIDE =
  'What is on the disk now is moved to a folder before-refill-N beside the new content.'

/** What `execute` does with a node. */
export type Work =
  | { readonly do: 'nothing' }
  /** Moves the new content of an interrupted repair into place. */
  | { readonly do: 'finish' }
  | Copy
  /** Replaces the files of these pictures. */
  | { readonly do: 'mend'; readonly pictures: readonly string[] }
  /** Gives the coordinator a log that goes on from its saved state. */
  | { readonly do: 'continue-log' }
  | { readonly do: 'new-log'; readonly leavesDoubts: boolean }
  /** Decides the transactions whose decisions were lost. */
  | { readonly do: 'settle'; readonly transactions: number }

/** Gives a participant a new disk. */
export interface Copy {
  readonly do: 'copy'
  /** It may be the participant itself. Null: it begins without pictures. */
  readonly source: string | null
  /** The cluster goes on from this copy, so it counts as complete even if its source does not. */
  readonly isNewBeginning: boolean
  /** Whether the pictures that only this participant has are added. */
  readonly keepsOwnPictures: boolean
}

export interface Repair {
  readonly kind: 'repair'
  readonly work: Work
  /** Empty: the node needs no repair. */
  readonly actions: readonly string[]
  readonly losses: readonly string[]
  /** The node must be stopped, and then a new plan be made. */
  readonly stops: boolean
  /** Before that, its memory must be written to its disk. */
  readonly savesState: boolean
}

export interface Refused {
  readonly kind: 'refusal'
  /** The code of its finding. */
  readonly code: string
  readonly text: string
  readonly next: readonly Step[]
  readonly alternatives: readonly Alternative[]
}

export type Plan = Repair | Refused

export const NO_REPAIR: Repair = {
  kind: 'repair',
  work: { do: 'nothing' },
  actions: [],
  losses: [],
  stops: false,
  savesState: false,
}

export function refusal(
  code: string,
  text: string,
  next: readonly Step[],
  alternatives: readonly Alternative[] = [],
): Refused {
  return { kind: 'refusal', code, text, next, alternatives }
}

/** A repair that works on the disk of the stopped node. */
export function repair(
  node: Assessed,
  work: Work,
  actions: readonly string[],
  losses: readonly string[],
): Repair {
  const savesState = node.process === 'answers' && livesOnMemory(node)
  return { kind: 'repair', work, actions, losses, stops: runs(node), savesState }
}

/** The same, if the disk has room for so many more bytes. */
export function withRoom({ name, disk, defect }: Assessed, bytes: number, plan: Repair): Plan {
  const needs = `The repair needs up to ${megabytes(bytes)} on the disk of ${name}`
  if (disk === null || bytes <= disk.freeBytes) {
    return { ...plan, actions: [...plan.actions, `${needs}.`] }
  }
  const text = `${defect === null ? '' : `The disk of ${name} ${defect.why}. `}${needs}, which has less.`
  const free = `Free ${megabytes(bytes - disk.freeBytes)} on the disk of ${name}.`
  return refusal(NO_ROOM, text, [{ do: 'manual', text: free }])
}

/** A disk that lies in the wrong place may be the only one that its owner has. */
export function* misplacedDiskLoss(cluster: Assessment, node: Assessed): Generator<string> {
  const { coordinator, participants, sources } = cluster
  if (node.disk?.condition !== 'foreign' || sources.some(({ name }) => name === node.name)) return
  const owner = [coordinator, ...participants].find(({ name }) => name === node.disk?.detail)
  if (owner === undefined || (owner.defect === null && !owner.isHidden)) return
  yield `This may be the only disk of ${owner.name}. To lose nothing, move it back there instead.`
}

/** The nodes that may have data which cannot be seen from here. */
export function hiddenNodes({ coordinator, participants }: Assessment): readonly Assessed[] {
  return [coordinator, ...participants].filter(({ isHidden }) => isHidden)
}

/** "Only if grpc-node2 and grpc-node3 are gone for good". */
export function ifGoneForGood(nodes: readonly Assessed[], step: Step): Alternative {
  const verb = nodes.length === 1 ? 'is' : 'are'
  return { when: `Only if ${listed(nodes)} ${verb} gone for good, or cannot start`, steps: [step] }
}

/**
 * How to hear from these nodes, which do not answer. Of those in other containers, only the next one after this
 * container is inspected. So an operator who follows the advice comes to each of them, and not to two in turn.
 */
export function stepsToHearFrom(
  { coordinator, participants }: Assessment,
  nodes: readonly Assessed[],
): readonly Step[] {
  const all = [coordinator, ...participants]
  const here = all.findIndex(({ directory }) => directory !== null)
  const inTurn = [...all.slice(here + 1), ...all.slice(0, here + 1)].filter((each) =>
    nodes.includes(each),
  )
  const local = inTurn.find(({ directory }) => directory !== null)
  if (local !== undefined) return [stepToHearFrom(local)]
  const down = nodes.filter(({ process }) => process === 'unknown').map(({ name }) => name)
  return [
    ...(down.length === 0 ? [] : [{ do: 'start', nodes: down } as const]),
    ...inTurn.slice(0, 1).map(({ name }) => ({ do: 'inspect', node: name }) as const),
  ]
}

function stepToHearFrom({ name, process, defect }: Assessed): Step {
  if (process === 'stopped') {
    return defect === null ? { do: 'start', nodes: [name] } : { do: 'repair', node: name }
  }
  if (process === 'unreachable') {
    return {
      do: 'manual',
      text: `Make sure that ${name} and the other nodes can reach each other.`,
    }
  }
  if (defect === null) return { do: 'restart', nodes: [name] }
  const text = `Make ${name} answer without ending its process: resume it if it is paused.`
  return { do: 'manual', text }
}
