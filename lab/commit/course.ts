import { commonControls } from '../run/controls.ts'
import { AWAY, type Control, type Coordinates, type Course, type NodeLook } from '../run/course.ts'
import type { RequestCodec } from '../run/link.ts'
import type { Name } from '../world/process.ts'
import type { Moment, Recording } from '../world/recording.ts'
import { commitChapters } from './chapters.ts'
import { type CommitCores, commitCluster } from './cluster.ts'
import { COORDINATOR } from './coordinator-driver.ts'
import { messageDetails, nodeDetails } from './details.ts'
import type { CommitLesson } from './lesson.ts'
import { disksDiffer, participants } from './queries.ts'
import { stepsOf } from './steps.ts'
import type { CommitRequest, CommitTypes, CoordinatorView, ParticipantView } from './types.ts'
import { actionWords, nodeWords, pictureWords, pillOf, withNames, wordsOf } from './words.ts'

/** `buggyCores` has a version of the cores for each known bug, by the id of the bug. */
export function commitCourse(
  cores: CommitCores,
  buggyCores: {
    readonly Coordinator: Readonly<Record<string, CommitCores['Coordinator']>>
    readonly Participant: Readonly<Record<string, CommitCores['Participant']>>
  },
): Course<CommitTypes, CommitLesson> {
  return {
    hello: 'All three hold the same pictures, and nobody has asked for anything.',
    lamps: [
      {
        id: 'allOrNone',
        title: 'All or none',
        means: 'No two computers decide differently.',
      },
      {
        id: 'oneNo',
        title: 'One no is enough',
        means: 'Nobody decides to delete unless all said yes.',
      },
      {
        id: 'final',
        title: 'No way back',
        means: 'A computer that has decided never changes its decision.',
      },
    ],
    hasBug: (bug) => bug in buggyCores.Coordinator,
    protocol: (lesson, bug) => {
      if (bug === null) return commitCluster(cores, lesson)
      const [Coordinator, Participant] = [buggyCores.Coordinator[bug], buggyCores.Participant[bug]]
      if (!Coordinator || !Participant) throw new RangeError(`this page has no bug ${bug}`)
      return commitCluster({ Coordinator, Participant }, lesson)
    },
    layout: () => LAYOUT,
    nameOf: nodeWords,
    withNames,
    showsHarm: disksDiffer,
    look,
    pill: pillOf,
    messageDetails,
    nodeDetails,
    words: wordsOf,
    actionWords,
    steps: stepsOf,
    chapters: commitChapters,
    requestCodec,
    controls,
    keys: {},
    isClientRequest: ({ kind }) => kind === 'deleteAll',
    clientRequest,
  }
}

const LAYOUT: ReadonlyMap<Name, Coordinates> = new Map([
  [COORDINATOR, { x: 0, y: -0.95 }],
  ['n1', { x: -0.92, y: 0.45 }],
  ['n2', { x: 0, y: 0.92 }],
  ['n3', { x: 0.92, y: 0.45 }],
])

const requestCodec: RequestCodec<CommitRequest> = {
  write: (request) =>
    request.kind === 'deleteAll' ? ['deleteAll', encodeFilename(request.filename)] : [request.kind],
  read([kind, text = '']) {
    if (kind === 'fill' || kind === 'empty') return { kind }
    const filename = decodeFilename(text)
    return kind === 'deleteAll' && filename !== '' ? { kind, filename } : null
  },
}

/** In links, the separator characters in a file name must be escaped. */
function encodeFilename(filename: string): string {
  return encodeURIComponent(filename).replaceAll('.', '%2E').replaceAll('~', '%7E')
}

/** Returns an empty string if the encoding is invalid. */
function decodeFilename(text: string): string {
  try {
    return text.length <= MAX_NAME_LENGTH ? decodeURIComponent(text) : ''
  } catch {
    return ''
  }
}

/** Of a file name in a link. Each of its 255 bytes can take three characters there. */
const MAX_NAME_LENGTH = 3 * 255

const PHASES = {
  idle: { mood: 'calm', note: 'Ready' },
  voting: { mood: 'asking', note: 'Counts votes' },
  commit: { mood: 'leading', note: 'Delete!' },
  abort: { mood: 'worried', note: 'Keep it' },
} as const

function look({ at, health, view }: Moment<CoordinatorView | ParticipantView>): NodeLook {
  if (view.kind === 'participant') return lookOfParticipant({ at, health, view })
  const rest = { role: 'Coordinator', timer: null }
  return health === 'up'
    ? { ...rest, ...PHASES[view.phase], colour: 6 }
    : { ...rest, ...AWAY[health] }
}

export function lookOfParticipant({ health, view }: Moment<ParticipantView>): NodeLook {
  const rest = { role: 'Participant', isLocked: view.locks.length > 0, timer: null }
  if (health !== 'up') return { ...rest, ...AWAY[health] }
  if (view.inDoubtSince !== null) return { ...rest, mood: 'worried', note: 'In doubt', colour: 2 }
  return { ...rest, mood: 'calm', note: view.isFull ? 'Disk full' : 'Ready', colour: 1 }
}

function controls(
  node: Name,
  recording: Recording<CommitTypes>,
  at: number,
): Control<CommitRequest>[] {
  const moment = recording.moment(node, at)
  const common = commonControls(node, recording, at)
  const isParticipant = moment?.health === 'up' && moment.view.kind === 'participant'
  return isParticipant ? [fillDisk(node, moment.view), ...common] : [...common]
}

/** On a full disk, a participant cannot write its prepare record, so it votes no. */
export function fillDisk(node: Name, { isFull }: ParticipantView): Control<CommitRequest> {
  const [kind, label] = isFull
    ? (['empty', 'Make room on its disk'] as const)
    : (['fill', 'Fill its disk'] as const)
  return { id: kind, label, icon: 'disk', actions: [{ kind: 'ask', node, request: { kind } }] }
}

/** The first picture that a participant still has. Empty if there is none. */
export function firstPicture(recording: Parameters<typeof participants>[0], at: number): string {
  const held = participants(recording, at).flatMap(({ view }) => view.pictures)
  const all = participants(recording, 0)[0]?.view.pictures ?? []
  return all.find((picture) => held.includes(picture)) ?? held[0] ?? ''
}

function clientRequest(recording: Recording<CommitTypes>, at: number) {
  const filename = firstPicture(recording, at)
  const control: Control<CommitRequest> = {
    id: 'delete-all',
    label: `Delete ${pictureWords(filename)} everywhere`,
    icon: 'cross',
    actions: [{ kind: 'ask', node: COORDINATOR, request: { kind: 'deleteAll', filename } }],
  }
  const health = recording.moment(COORDINATOR, at)?.health
  if (health === 'unknown') return { control, why: 'The part of the coordinator is missing' }
  if (health !== 'up') return { control, why: 'The coordinator does not answer' }
  return { control, why: filename === '' ? 'No picture is left' : null }
}
