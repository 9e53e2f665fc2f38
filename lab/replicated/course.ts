import { commitCourse, fillDisk, firstPicture, lookOfParticipant } from '../commit/course.ts'
import type { CommitRequest } from '../commit/types.ts'
import { actionWords, nodeWords, withNames } from '../commit/words.ts'
import { commonControls } from '../run/controls.ts'
import { AWAY, type Control, type Course, type NodeLook } from '../run/course.ts'
import type { RequestCodec } from '../run/link.ts'
import type { Name } from '../world/process.ts'
import type { Moment, Recording } from '../world/recording.ts'
import { type ReplicatedCores, replicatedCluster } from './cluster.ts'
import { messageDetails, nodeDetails } from './details.ts'
import { stepsOf } from './steps.ts'
import type { ReplicatedLesson, ReplicatedTypes, ReplicaView } from './types.ts'
import { pillOf, wordsOf } from './words.ts'

type Request = ReplicatedTypes['request']

/**
 * The only rule that can be switched off here. It belongs to this combination of the protocols, not to one of the
 * cores.
 */
export const HASTY = 'lab-hasty-successor'

export function replicatedCourse(
  cores: ReplicatedCores,
): Course<ReplicatedTypes, ReplicatedLesson> {
  const single = commitCourse(cores, { Coordinator: {}, Participant: {} })
  return {
    hello: 'Three coordinators share one log. The coordinator with the crown is in charge.',
    lamps: [
      ...single.lamps,
      {
        id: 'majority',
        title: 'Most disks remember',
        hasLimit: true,
        means:
          'The shared log survives the loss of one disk of three. If two disks are lost at once, no coordinator can take charge, and decisions may be gone.',
      },
    ],
    hasBug: (bug) => bug === HASTY,
    protocol: (lesson, bug) => replicatedCluster(cores, lesson, bug === HASTY),
    layout: (names) =>
      new Map(
        names.map((name, index) => {
          // The coordinators are above and the participants below.
          const angle = (ANGLES[index] ?? 0) * (Math.PI / 180)
          return [name, { x: Math.cos(angle), y: Math.sin(angle) }]
        }),
      ),
    nameOf: nodeWords,
    withNames,
    look,
    pill: pillOf,
    messageDetails,
    nodeDetails,
    words: wordsOf,
    actionWords,
    steps: stepsOf,
    requestCodec: {
      write: (request) =>
        request.kind === 'timeout' ? ['timeout'] : single.requestCodec.write(request),
      read: (words) =>
        words[0] === 'timeout' ? { kind: 'timeout' } : single.requestCodec.read(words),
    } satisfies RequestCodec<Request>,
    controls,
    keys: {},
    isClientRequest: ({ kind }) => kind === 'deleteAll',
    clientRequest,
  }
}

const ANGLES = [-90, -25, -155, 155, 90, 25]

const PHASES = {
  idle: 'In charge',
  voting: 'Counts votes',
  commit: 'Delete!',
  abort: 'Keep it',
} as const

function look({ at, health, view }: Moment<ReplicatedTypes['view']>): NodeLook {
  if (view.kind === 'participant') return lookOfParticipant({ at, health, view })
  const { term, timer } = view.raft
  const role = 'Coordinator'
  if (health !== 'up') return { ...AWAY[health], role, timer: null }
  return { ...standingOf(view), role, colour: term === 0 ? 0 : 6, timer }
}

function standingOf({ isActive, phase, raft }: ReplicaView): Pick<NodeLook, 'mood' | 'note'> {
  if (isActive) return { mood: 'leading', note: PHASES[phase] }
  if (raft.role === 'leader') return { mood: 'asking', note: 'Reads the log' }
  if (raft.role === 'follower') return { mood: 'calm', note: 'Stands by' }
  return { mood: 'asking', note: 'Asks for votes' }
}

function controls(
  node: Name,
  recording: Recording<ReplicatedTypes>,
  at: number,
): Control<Request>[] {
  const moment = recording.moment(node, at)
  const common = commonControls(node, recording, at)
  if (moment?.health !== 'up') return [...common]
  if (moment.view.kind === 'participant') return [fillDisk(node, moment.view), ...common]
  const timeout: Control<Request> = {
    id: 'timeout',
    label: 'Let its time run out',
    icon: 'clock',
    actions: [{ kind: 'ask', node, request: { kind: 'timeout' } }],
  }
  return moment.view.isActive ? [...common] : [timeout, ...common]
}

function clientRequest(recording: Recording<ReplicatedTypes>, at: number) {
  const active = [...recording.moments.keys()].find((name) => {
    const moment = recording.moment(name, at)
    return moment?.health === 'up' && moment.view.kind === 'replica' && moment.view.isActive
  })
  const filename = firstPicture(recording, at)
  const request: CommitRequest = { kind: 'deleteAll', filename }
  const control: Control<Request> = {
    id: 'delete-all',
    label: `Delete the ${filename} everywhere`,
    icon: 'cross',
    actions: [{ kind: 'ask', node: active ?? '', request }],
  }
  if (active === undefined) return { control, why: 'No coordinator is in charge' }
  return { control, why: filename === '' ? 'No picture is left' : null }
}
