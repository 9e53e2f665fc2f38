import { pillOf as commitPill, wordsOf as commitWords, nodeWords } from '../commit/words.ts'
import { pillOf as raftPill } from '../raft/pills.ts'
import type { Line, Pill } from '../run/line.ts'
import type { Recording, TimedEvent } from '../world/recording.ts'
import type { ReplicatedEvent, ReplicatedTypes } from './types.ts'

/** Describes an event in words. Null if it is not important enough for a line. */
export function wordsOf(
  { at, node, event }: TimedEvent<ReplicatedEvent>,
  recording: Recording<ReplicatedTypes>,
): Omit<Line, 'at'> | null {
  const who = nodeWords(node)
  switch (event.kind) {
    case 'missesLeader': {
      const text = `${who} hears nothing from the coordinator in charge, and asks to take over.`
      return { text, weight: 'main', rule: null }
    }
    case 'tookOffice': {
      const found = event.records === 1 ? '1 record' : `${event.records} records`
      const text = `${who} takes over. It has read ${found} of its copy of the shared log.`
      return { text, weight: 'main', rule: null }
    }
    case 'leftOffice':
      return { text: `${who} is not in charge any more.`, weight: 'main', rule: null }
    default:
      return commitWords({ at, node, event }, recording)
  }
}

/** How a message looks while it is in flight. */
export function pillOf(message: ReplicatedTypes['message']): Pill {
  return 'kind' in message ? commitPill(message) : raftPill(message)
}
