import type { RaftNode } from '../../music-raft/raft/node.ts'
import { commonControls } from '../run/controls.ts'
import { AWAY, type Control, type Coordinates, type Course, type NodeLook } from '../run/course.ts'
import type { RequestCodec } from '../run/link.ts'
import { withNodeNames } from '../run/names.ts'
import type { Name } from '../world/process.ts'
import type { Moment, Recording } from '../world/recording.ts'
import type { Action } from '../world/world.ts'
import { raftChapters } from './chapters.ts'
import { raftCluster } from './cluster.ts'
import { messageDetails, nodeDetails, ROLE_NAMES } from './details.ts'
import type { RaftLesson } from './lesson.ts'
import { pillOf } from './pills.ts'
import { leaders } from './queries.ts'
import type { RaftRequest, RaftTypes, RaftView } from './raft-process.ts'
import { songName } from './songs.ts'
import { stepsOf } from './steps.ts'
import { actionWords, nodeWords, wordsOf } from './words.ts'

/** `buggyCores` has a version of the core for each known bug, by the id of the bug. */
export function raftCourse(
  core: typeof RaftNode,
  buggyCores: Readonly<Record<string, typeof RaftNode>>,
): Course<RaftTypes, RaftLesson> {
  return {
    hello: 'The ring around each computer shows how long it still waits for a leader.',
    lamps: [
      {
        id: 'oneLeader',
        title: 'One leader a term',
        means: 'No two computers lead in the same term (Election Safety).',
        guard: { assertion: /a vote is given once/, refused: 'change its vote within a term' },
      },
      {
        id: 'kept',
        title: 'Safe songs stay',
        means:
          'A song or ★ that was called safe (committed) is in the playlist of every later leader (Leader Completeness).',
        guard: { assertion: /may not be dropped/, refused: 'delete an entry that was called safe' },
      },
      {
        id: 'same',
        title: 'All play the same',
        means:
          'No two computers play different entries at the same place, or index (State Machine Safety). Playlists that share an entry are equal up to it (Log Matching).',
      },
      {
        id: 'majority',
        title: 'Most disks remember',
        hasLimit: true,
        means:
          'Raft survives the loss of two disks of five. If three disks are lost at once, nobody can be elected, and safe songs may be gone.',
      },
    ],
    hasBug: (bug) => bug in buggyCores,
    protocol: (lesson, bug) => {
      const chosen = bug === null ? core : buggyCores[bug]
      if (chosen === undefined) throw new RangeError(`this page has no bug ${bug}`)
      return raftCluster(chosen, lesson.cluster)
    },
    layout,
    nameOf: nodeWords,
    withNames: (text) => withNodeNames(text, nodeWords),
    look,
    pill: pillOf,
    messageDetails,
    nodeDetails,
    words: wordsOf,
    actionWords,
    steps: stepsOf,
    chapters: raftChapters,
    requestCodec,
    controls,
    keys: { r: restartLeader, a: timeOutAll },
    isClientRequest: ({ kind }) => kind === 'add',
    clientRequest: (recording, at) => {
      const [leader] = leaders(recording, at)
      const control = addSong(leader ?? '', recording)
      return { control, why: leader === undefined ? whyNoSongs(recording, at) : null }
    },
  }
}

function whyNoSongs(recording: Recording<RaftTypes>, at: number): string {
  const unknown = [...recording.moments.keys()].find((node) => {
    const moment = recording.moment(node, at)
    return moment?.health === 'unknown' && moment.view.role === 'leader'
  })
  return unknown === undefined
    ? 'No leader, no new songs'
    : `${nodeWords(unknown)} leads, but its part is missing`
}

/** Puts the nodes in a ring, with the first one at the top. */
function layout(names: readonly Name[]): ReadonlyMap<Name, Coordinates> {
  return new Map(
    names.map((name, index) => {
      const angle = (index / names.length) * 2 * Math.PI - Math.PI / 2
      return [name, { x: Math.cos(angle), y: Math.sin(angle) }]
    }),
  )
}

const MOODS = {
  leader: 'leading',
  candidate: 'asking',
  preCandidate: 'asking',
  follower: 'calm',
} as const

function look({ health, view }: Moment<RaftView>): NodeLook {
  const note = `Term ${view.term}`
  if (health === 'unknown') {
    const heard = `${view.role === 'leader' ? 'Leads' : 'In'} term ${view.term}`
    return {
      ...AWAY.unknown,
      role: 'Unknown',
      note: view.term === 0 ? 'Not heard' : heard,
      timer: null,
    }
  }
  if (health !== 'up') return { ...AWAY[health], role: AWAY[health].note, note, timer: null }
  const { timer, term: colour } = view
  if (view.recovering) return { mood: 'worried', role: 'New disk', note, colour, timer }
  const hasVoted = view.role === 'follower' && view.votedFor !== null
  return {
    mood: MOODS[view.role],
    role: ROLE_NAMES[view.role],
    note,
    colour,
    timer,
    ...(view.role === 'preCandidate' && { label: 'asking' }),
    ...(view.votes > 0 && { label: `${view.votes} of ${view.size} votes` }),
    ...(hasVoted && { votedFor: `n${view.votedFor}` }),
  }
}

const requestCodec: RequestCodec<RaftRequest> = {
  write: (request) => (request.kind === 'add' ? ['add', request.song] : ['timeout']),
  read([kind, song = '']) {
    if (kind === 'timeout') return { kind }
    return kind === 'add' && /^[A-Z]\d{0,3}$/.test(song) ? { kind, song } : null
  },
}

/** Adds a song with the first name that is not used in this run. */
function addSong(node: Name, recording: Recording<RaftTypes>): Control<RaftRequest> {
  const asked = recording.requests.flatMap((each) => (each.kind === 'add' ? each.song : []))
  const before = [...recording.moments.values()].flatMap(([first]) => first?.view.log ?? [])
  const taken = new Set([...asked, ...before.map(({ song }) => song)])
  let count = 0
  while (taken.has(songName(count))) count += 1
  const song = songName(count)
  const actions = [{ kind: 'ask', node, request: { kind: 'add', song } }] as const
  return { id: 'add', label: `Add song ${song}`, icon: 'plus', actions }
}

function restartLeader(
  recording: Recording<RaftTypes>,
  at: number,
): readonly Action<RaftRequest>[] {
  const [node] = leaders(recording, at)
  return node === undefined
    ? []
    : [
        { kind: 'crash', node },
        { kind: 'start', node },
      ]
}

function timeOutAll(recording: Recording<RaftTypes>, at: number): readonly Action<RaftRequest>[] {
  const up = [...recording.moments.keys()].filter(
    (node) => recording.moment(node, at)?.health === 'up',
  )
  return up.map((node) => ({ kind: 'ask', node, request: { kind: 'timeout' } }))
}

function controls(node: Name, recording: Recording<RaftTypes>, at: number): Control<RaftRequest>[] {
  const moment = recording.moment(node, at)
  const common = commonControls(node, recording, at)
  if (moment?.health === 'paused') return [...common]
  const timeout: Control<RaftRequest> = {
    id: 'timeout',
    label: 'Let its time run out',
    icon: 'clock',
    actions: [{ kind: 'ask', node, request: { kind: 'timeout' } }],
  }
  return [moment?.view.role === 'leader' ? addSong(node, recording) : timeout, ...common]
}
