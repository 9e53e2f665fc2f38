import { type Recording, RecordingError } from '../../common/recording/format.ts'
import type { RecordedInput } from '../../music-raft/shell/recording/recorded.ts'
import { recordedWords } from '../run/recorded-words.ts'
import { correctClockSkew } from '../world/clocks.ts'
import { type Absence, withStops } from '../world/stops.ts'
import type { RaftLesson } from './lesson.ts'
import { received, sentWith } from './message-keys.ts'
import type { RaftPart } from './raft-process.ts'

/** Clusters have five nodes, and the lab has no room for many more. */
const MAX_NODES = 9

/** Replays a real cluster. The viewer can branch off at any moment. */
export function recordedRaft(recording: Recording): RaftLesson {
  const inStep = correctClockSkew(recording.parts, { sent: sentWith, received })
  const parts = withStops(inStep, recording.savedAt, absenceIn) as readonly RaftPart[]
  const members = parts.flatMap(({ start }) => start.restart.initialConfiguration.voters)
  const ids = [...parts.map(({ start }) => start.options.id), ...members.map(({ id }) => id)]
  const size = Math.max(...ids)
  if (!ids.every((id) => Number.isInteger(id) && id > 0) || size > MAX_NODES) {
    throw new RecordingError(`The lab shows only nodes with numbers from 1 to ${MAX_NODES}.`)
  }
  return {
    ...recordedWords(recording),
    cluster: { size, recording: { ...recording, parts } },
    seed: 1,
    begin: 0,
    steps: [],
    learned: '',
  }
}

/** A Raft node that is only cut off goes on recording its ticks. So after its last input, every absence is a proof. */
function absenceIn(any: unknown): Absence | null {
  const input = any as RecordedInput
  const isAbsence = input.kind === 'peerDown' || input.kind === 'unreachable'
  return isAbsence ? { node: String(input.peer), isProof: true } : null
}
