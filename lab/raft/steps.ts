import { CLIENT, type NoteStep, type Step } from '../../common/sequence/sequence.ts'
import {
  messageEnd,
  type RaftTraceBody,
  type RaftTraceEvent,
} from '../../music-raft/diagram/events.ts'
import { raftSteps } from '../../music-raft/diagram/steps.ts'
import { type Message, NOOP } from '../../music-raft/raft/messages.ts'
import type { End, Stretch } from '../run/stretch.ts'
import type { Name } from '../world/process.ts'
import type { TimedEvent } from '../world/recording.ts'
import { decisionWords } from './decision-words.ts'
import type { LabRaftEvent, RaftTypes } from './raft-process.ts'
import { ADD, type Cell } from './songs.ts'
import { nodeWords } from './words.ts'

/** What happened in a Raft cluster, as the steps of a sequence diagram. */
export function stepsOf(stretch: Stretch<RaftTypes>): readonly Step[] {
  const ends = stretch.ends.filter((end) => !repeatsOldMatch(end, stretch))
  const told = stretch.events.flatMap((each) =>
    bodiesOf(each).map((body) => traceEvent(each.node, each.at, body)),
  )
  const steps = stepsWith(ends, [...storedIn(stretch), ...told], (id) => nodeWords(`n${id}`))
  const all = [...steps, ...stretch.events.flatMap(oldTermNote)]
  return [...songsAtFirst(stretch), ...all.map((step) => withSongs(step, stretch))]
}

/** What the disks of a lesson hold when the diagram begins. */
function songsAtFirst({ recording, from }: Stretch<RaftTypes>): readonly NoteStep[] {
  if (recording.clock.length > 0) return []
  return [...recording.moments.keys()].flatMap((node) => {
    const songs = songsIn(recording.moment(node, from)?.view.log ?? [])
    const text = `begins with ${songs}`
    return songs === ''
      ? []
      : { kind: 'note', lane: nodeWords(node), time: from, tone: 'plain', text }
  })
}

/** Adds the songs to a note that names entries by their indexes. */
function withSongs(step: Step, { recording }: Stretch<RaftTypes>): Step {
  if (step.kind !== 'note' || step.text.startsWith('appends')) return step
  const [named, first, last = first, later] =
    /log\[(\d+)(?:\.\.(\d+))?\]( and later)?/.exec(step.text) ?? []
  const node = [...recording.moments.keys()].find((each) => nodeWords(each) === step.lane) ?? ''
  const log = recording.moment(node, step.time)?.view.log ?? []
  const songs = songsIn(
    log.filter(({ index }) => index >= Number(first) && (later || index <= Number(last))),
  )
  return songs === ''
    ? step
    : { ...step, text: step.text.replace(`${named}`, () => `${named} (${songs})`) }
}

/** So many songs are named in one note, the last ones. */
const MAX_SONGS = 4

function songsIn(cells: readonly Cell[]): string {
  const songs = cells.flatMap(({ song, term }) =>
    song === null ? [] : `song ${song} of term ${term}`,
  )
  return [...(songs.length > MAX_SONGS ? ['…'] : []), ...songs.slice(-MAX_SONGS)].join(', ')
}

/** Whether a follower only confirms what its leader knew before the diagram begins. */
function repeatsOldMatch({ flight }: End<Message>, stretch: Stretch<RaftTypes>): boolean {
  const { message, to } = flight
  if (message.type !== 'AppendEntriesResponse' || !message.success) return false
  const leader = stretch.recording.moment(to, stretch.from)?.view
  const known = leader?.peers.find(({ id }) => id === message.from)?.matchIndex ?? 0
  return leader?.term === message.term && message.matchIndex <= known
}

/** The steps of these messages and events. `laneOf` gives the lane of the Raft node with that id. */
export function stepsWith(
  ends: readonly End<Message>[],
  events: readonly RaftTraceEvent[],
  laneOf: (id: string) => string,
): readonly Step[] {
  const messages = ends.map(({ node, at, direction, flight }) =>
    traceEvent(node, at, messageEnd(direction, flight.message)),
  )
  const lane = (id: string) => (id === CLIENT.id ? id : laneOf(id))
  return raftSteps([...events, ...messages].sort((a, b) => a.time - b.time)).map((step) => {
    if (step.kind === 'note') return { ...step, lane: lane(step.lane) }
    const arrow = { ...step.arrow, from: lane(step.arrow.from), to: lane(step.arrow.to) }
    return { ...step, lane: lane(step.lane), arrow }
  })
}

function traceEvent(node: Name, time: number, body: RaftTraceBody): RaftTraceEvent {
  return { ...body, node: node.slice(1), time }
}

function bodiesOf({ event }: TimedEvent<LabRaftEvent>): readonly RaftTraceBody[] {
  switch (event.kind) {
    case 'becameLeader':
      return [event, { kind: 'appended', index: event.index, term: event.term, command: NOOP }]
    case 'taken': {
      const { index, term, asked } = event
      const command = asked.adds === 'one' ? ADD : 'the request'
      return [
        { kind: 'called', call: '', rpc: 'Request', text: asked.what },
        { kind: 'appended', index, term, command },
      ]
    }
    case 'acknowledged':
      return [
        { kind: 'applied', index: event.index, term: event.term, command: '' },
        { kind: 'answered', call: '', code: 'OK' },
      ]
    case 'refused':
      return [
        { kind: 'called', call: '', rpc: 'Request', text: event.asked.what },
        { kind: 'answered', call: '', code: event.reason },
      ]
    case 'inference':
    case 'voteDecided':
    case 'appendDecided':
    case 'replaced':
    case 'backedUp':
    case 'counted':
    case 'commitLearned':
      return []
    default:
      return [event]
  }
}

/** When the disks got new entries. */
function storedIn({ recording, from, until }: Stretch<RaftTypes>): readonly RaftTraceEvent[] {
  return [...recording.moments].flatMap(([node, moments]) =>
    moments.flatMap(({ at, health, view: { log } }, place) => {
      const before = moments[place - 1]
      if (at < from || at > until || health !== 'up' || before?.health !== 'up') return []
      if (before.view.log === log) return []
      const fresh = log.filter(
        ({ index, term }) =>
          !before.view.log.some((old) => old.index === index && old.term === term),
      )
      const [first, last] = [fresh[0], fresh.at(-1)]
      if (first === undefined || last === undefined) return []
      const { index, term } = last
      return traceEvent(node, at, { kind: 'stored', index, term, firstIndex: first.index })
    }),
  )
}

/** The core has no event for what it does not do. But Figure 8 is about just that. */
function oldTermNote({ at, node, event }: TimedEvent<LabRaftEvent>): NoteStep | [] {
  if (event.kind !== 'counted' || event.committed || event.holders.length < event.quorum) return []
  const text = `log[${event.entry.index}]: ${decisionWords('', event, true)?.why}`
  return { kind: 'note', lane: nodeWords(node), time: at, tone: 'main', text }
}
