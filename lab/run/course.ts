import type { Step } from '../../common/sequence/sequence.ts'
import type { Flight } from '../world/flight.ts'
import type { Name, Protocol, Types } from '../world/process.ts'
import type { Moment, Recording, TimedEvent } from '../world/recording.ts'
import type { Action, TimedAction } from '../world/world.ts'
import type { Details } from './details.ts'
import type { Lesson, Seen } from './lesson.ts'
import type { Chapter, Pill, Words } from './line.ts'
import type { RequestCodec } from './link.ts'
import type { Stretch } from './stretch.ts'

export type Mood =
  | 'calm'
  | 'asking'
  | 'leading'
  | 'worried'
  | 'asleep'
  | 'frozen'
  | 'broken'
  | 'unknown'

/** How a node is drawn. */
export interface NodeLook {
  readonly mood: Mood
  readonly role: string
  /** A short text in small print under the role. */
  readonly note: string
  /** Nodes with the same number have the same colour. 0 is grey. */
  readonly colour: number
  /** A label below the node, for example the votes of a candidate. */
  readonly label?: string
  /** The other node that has the vote of this one in its present term. */
  readonly votedFor?: Name
  /** Whether the node keeps something locked. */
  readonly isLocked?: boolean
  /** The timer is drawn as a ring that gets shorter. */
  readonly timer: { readonly from: number; readonly until: number } | null
}

/** The mood of a node that does not run, and the word for it. */
export const AWAY = {
  down: { mood: 'asleep', note: 'Off', colour: 0 },
  stopped: { mood: 'broken', note: 'Gave up', colour: 0 },
  unknown: { mood: 'unknown', note: 'Unknown', colour: 0 },
  paused: { mood: 'frozen', note: 'Frozen', colour: 0 },
} as const

/** The place of a node in the drawing. Both numbers are from -1 to 1. */
export interface Coordinates {
  readonly x: number
  readonly y: number
}

/** An invariant of the protocol. The page shows a lamp for it. */
export interface InvariantLamp {
  readonly id: string
  readonly title: string
  /** What it means, in one sentence. */
  readonly means: string
  /** Whether this invariant holds only up to a limit, for example while a majority of the disks is left. */
  readonly hasLimit?: boolean
  /** The assertion that keeps a node from violating it, and what the node then refuses to do. */
  readonly guard?: { readonly assertion: RegExp; readonly refused: string }
}

export type ControlIcon =
  | 'play'
  | 'power'
  | 'cut'
  | 'join'
  | 'clock'
  | 'pause'
  | 'disk'
  | 'plus'
  | 'cross'

/** Something that the viewer can do with the node or message that was clicked. */
export interface Control<Request> {
  /** The name of this choice in the menu, for tests. */
  readonly id: string
  readonly label: string
  readonly icon: ControlIcon
  readonly actions: readonly Action<Request>[]
}

/** Everything that the page needs to know about a protocol. */
export interface Course<T extends Types, L extends Lesson<T>> {
  /** Shown until something has happened. */
  readonly hello: string
  readonly lamps: readonly InvariantLamp[]
  /** Whether this bug can be switched on. A build leaves it out if the code that it patches was edited. */
  hasBug(bug: string): boolean
  /** `bug` is the id of the known bug that the core has. Null for a correct core. */
  protocol(lesson: L, bug: string | null): Protocol<T>
  layout(names: readonly Name[]): ReadonlyMap<Name, Coordinates>
  nameOf(node: Name): string
  /** A sentence of a core or of a checker, with the names that the page shows. */
  withNames(text: string, recording: Recording<T>): string
  /** Whether the disks show what a violation has done. A search goes on until they do. */
  showsHarm?(seen: Seen<T>): boolean
  look(moment: Moment<T['view']>): NodeLook
  pill(message: T['message']): Pill
  /** The fields of a message. */
  messageDetails(flight: Flight<T['message']>, recording: Recording<T>): Details
  /** The state of a node, on disk and in memory. */
  nodeDetails(node: Name, recording: Recording<T>, at: number): Details
  /** Describes an event in words. Null if it is not important enough for a line. */
  words(event: TimedEvent<T['event']>, recording: Recording<T>): Words | null
  /** Describes an action of the viewer in words. Null if an event of a node says the same. */
  actionWords(action: TimedAction<T['request']>): string | null
  /** The chapters that only the protocol knows, such as elections. Only for protocols that can be recorded. */
  chapters?(recording: Recording<T>): readonly Chapter[]
  /** The messages and events of a part of a run, for its sequence diagram. The lane of a node is its `nameOf`. */
  steps(stretch: Stretch<T>): readonly Step[]
  /** Encodes and decodes requests in links. */
  readonly requestCodec: RequestCodec<T['request']>
  /** What the viewer can do with a running node. */
  controls(node: Name, recording: Recording<T>, at: number): readonly Control<T['request']>[]
  /** The actions that have their own key. */
  readonly keys: Readonly<
    Record<string, (recording: Recording<T>, at: number) => readonly Action<T['request']>[]>
  >
  /** False for what is done to a node, such as filling its disk. */
  isClientRequest(request: T['request']): boolean
  /** The client request to the whole cluster. `why` says why this is not possible at the moment, or is null. */
  clientRequest(
    recording: Recording<T>,
    at: number,
  ): { readonly control: Control<T['request']>; why: string | null }
}
