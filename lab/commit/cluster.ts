import type { Recording } from '../../common/recording/format.ts'
import type { Coordinator } from '../../picture-2pc/protocol/coordinator.ts'
import type { Participant } from '../../picture-2pc/protocol/participant.ts'
import type { Name, Process, Protocol } from '../world/process.ts'
import { COORDINATOR } from './coordinator-driver.ts'
import { CoordinatorProcess } from './coordinator-process.ts'
import { CommitInvariants } from './invariants.ts'
import { messageKey } from './message-keys.ts'
import { ParticipantProcess } from './participant-process.ts'
import { tracesOf } from './recorded.ts'
import type { CommitTypes } from './types.ts'

export interface CommitCores {
  readonly Coordinator: typeof Coordinator
  readonly Participant: typeof Participant
}

export interface CommitSetup {
  /** The pictures that every participant has at the beginning. */
  readonly pictures: readonly string[]
  /** A recording of a real cluster. The nodes replay it until the viewer acts. */
  readonly recording?: Recording
}

const PARTICIPANTS: readonly Name[] = ['n1', 'n2', 'n3']

/** A cluster of one coordinator and three participants, which run the given cores. */
export function commitCluster(
  cores: CommitCores,
  { pictures, recording }: CommitSetup,
): Protocol<CommitTypes> {
  return {
    processes(fail) {
      const traces = recording === undefined ? null : tracesOf(recording, PARTICIPANTS)
      const isKnown = (name: Name) => traces?.participants.get(name)?.next !== null
      const observer = new CommitInvariants(PARTICIPANTS.filter(isKnown), fail)
      const coordinator = new CoordinatorProcess({
        participants: PARTICIPANTS,
        core: cores.Coordinator,
        observer,
        ...(traces !== null && { trace: traces.coordinator }),
      })
      const participants = PARTICIPANTS.map((name): [Name, Process<CommitTypes>] => {
        const peers = PARTICIPANTS.filter((other) => other !== name)
        const trace = traces?.participants.get(name)
        return [
          name,
          new ParticipantProcess({
            name,
            peers,
            pictures,
            core: cores.Participant,
            observer,
            coordinators: [COORDINATOR],
            ...(trace !== undefined && { trace }),
          }),
        ]
      })
      return new Map<Name, Process<CommitTypes>>([[COORDINATOR, coordinator], ...participants])
    },
    messageKey,
  }
}
