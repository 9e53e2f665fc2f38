import type { CoordinatorConfig } from '../protocol/coordinator.ts'
import type {
  CoordinatorOutput,
  CoordinatorRecord,
  CoordinatorState,
} from '../protocol/coordinator-io.ts'
import type { ParticipantConfig } from '../protocol/participant.ts'
import type { ParticipantOutput } from '../protocol/participant-io.ts'
import type { ParticipantRecord } from '../protocol/participant-records.ts'
import type { ParticipantSnapshot } from '../protocol/participant-state.ts'
import type { Picture } from '../protocol/pictures.ts'
import { storedKind } from './stored-names.ts'

// What a recording holds about the cores of two-phase commit. In the file it has the names of stored-names.ts.
// This code also runs in browsers.

/** What the core of a coordinator was built with. The records of its log follow as objects of their own. */
export interface CoordinatorStart {
  readonly config: CoordinatorConfig
  readonly snapshot: CoordinatorState | null
}

/** What the core of a participant was built with. The pictures of its snapshot and the records of its log follow. */
export interface ParticipantStart {
  readonly config: ParticipantConfig
  readonly snapshot: ParticipantSnapshot | null
}

export type ParticipantHeld =
  | { readonly filename: string; readonly picture: Picture }
  | { readonly record: ParticipantRecord }

export type CoordinatorHeld = { readonly record: CoordinatorRecord }

/** A short summary of each output of the core. */
export function summarizeOutputs(
  outputs: readonly (CoordinatorOutput | ParticipantOutput)[],
): readonly string[] {
  return outputs.map((output) => {
    switch (output.kind) {
      case 'force':
      case 'write':
        return `${output.kind} ${storedKind(output.record.type)}`
      case 'send': {
        const { message, to } = output
        const id = 'transactionId' in message ? `${message.transactionId} ` : ''
        return `${message.kind} ${id}to ${to}`
      }
      case 'event':
        return output.event.kind
      case 'vote':
        return output.vote.granted ? 'vote commit' : `vote abort ${output.vote.reason}`
      case 'refuse':
        return `refuse ${output.reason}`
      default:
        return storedKind(output.kind)
    }
  })
}
