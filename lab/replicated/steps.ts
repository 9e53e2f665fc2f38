import type { NoteStep, Step } from '../../common/sequence/sequence.ts'
import type { Message } from '../../music-raft/raft/messages.ts'
import { stepsOf as commitSteps } from '../commit/steps.ts'
import type { CommitEvent, CommitMessage } from '../commit/types.ts'
import { nodeWords } from '../commit/words.ts'
import { stepsWith } from '../raft/steps.ts'
import type { End, Stretch } from '../run/stretch.ts'
import type { TimedEvent } from '../world/recording.ts'
import type { ReplicatedTypes } from './types.ts'

const NOTES: Readonly<Record<string, Pick<NoteStep, 'text' | 'tone'>>> = {
  missesLeader: { text: 'election timeout', tone: 'bad' },
  tookOffice: { text: 'takes over as the coordinator', tone: 'main' },
  leftOffice: { text: 'is not in charge any more', tone: 'bad' },
}

/** The steps of both protocols in one sequence diagram. */
export function stepsOf({ events, ends }: Stretch<ReplicatedTypes>): readonly Step[] {
  const notes = events.flatMap(({ at, node, event }): NoteStep | [] => {
    const note = NOTES[event.kind]
    return note === undefined ? [] : { kind: 'note', lane: nodeWords(node), time: at, ...note }
  })
  const ofRaft = ends.filter((end): end is End<Message> => 'type' in end.flight.message)
  const ofCommit = {
    events: events.filter((each): each is TimedEvent<CommitEvent> => !(each.event.kind in NOTES)),
    ends: ends.filter((end): end is End<CommitMessage> => 'kind' in end.flight.message),
  }
  return [...notes, ...stepsWith(ofRaft, [], (id) => nodeWords(`c${id}`)), ...commitSteps(ofCommit)]
}
