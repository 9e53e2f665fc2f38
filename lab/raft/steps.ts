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
import { ADD } from './songs.ts'
import { nodeWords } from './words.ts'

/** What happened in a Raft cluster, as the steps of a sequence diagram. */
export function stepsOf(stretch: Stretch<RaftTypes>): readonly Step[] {
  const ends = stretch.ends.filter((end) => !repeatsOldMatch(end, stretch))
  const told = stretch.events.flatMap((each) =>
    bodiesOf(each).map((body) => traceEvent(each.node, each.at, body)),
  )
  const steps = stepsWith(ends, [...storedIn(stretch), ...told], (id) => nodeWords(`n${id}`))
  return [...steps, ...stretch.events.flatMap(oldTermNote)]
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
