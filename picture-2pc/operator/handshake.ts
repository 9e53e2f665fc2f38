import { Coordinator } from '../protocol/coordinator.ts'
import type { CoordinatorRecord, CoordinatorState } from '../protocol/coordinator-io.ts'
import type { Hello } from '../protocol/messages.ts'
import { Participant } from '../protocol/participant.ts'
import type { ParticipantSnapshot } from '../protocol/participant-state.ts'
import type { DecisionLogDescription } from './description.ts'

// Runs the handshake of the real cores in memory, to learn what the next start would say about the disks.

/** No real incarnation has this name. */
const TRIAL = 'trial'

/** Whether a participant with this state stops when the coordinator with this log reaches it. */
export function isOutdated(
  coordinatorId: string,
  { id, lastCommits }: DecisionLogDescription,
  name: string,
  state: ParticipantSnapshot,
): boolean {
  const outputs = sendHello(name, state, {
    coordinatorId,
    log: { log: id, incarnation: TRIAL, position: 0 },
    supersedes: TRIAL,
    known: lastCommits.get(name) ?? null,
  })
  return outputs.some(({ kind }) => kind === 'outdated')
}

/**
 * Whether a coordinator with this state is fenced by these participants. `states` may lack some of them. Null there
 * stands for an empty disk.
 */
export function wouldBeFenced(
  name: string,
  participants: readonly string[],
  own: CoordinatorState,
  states: ReadonlyMap<string, ParticipantSnapshot | null>,
): boolean {
  const core = recover(name, participants, own)
  core.step({ kind: 'start', incarnation: TRIAL }, 0)
  const log = { log: own.lineage.log || TRIAL, incarnation: TRIAL, position: 0 }
  const hello = { coordinatorId: name, log, supersedes: null, known: null }
  for (const [from, state] of states) {
    for (const output of sendHello(from, state, hello)) {
      if (output.kind !== 'helloReply') continue
      core.step({ kind: 'helloReply', from, helloReply: output.helloReply }, 0)
    }
  }
  return core.fenced
}

/** The core of a coordinator after this checkpoint and these records. */
export function recover(
  id: string,
  participants: readonly string[],
  state: CoordinatorState | null,
  records: readonly CoordinatorRecord[] = [],
): Coordinator {
  const delivery = { ackTimeout: 1, first: 1, most: 1 }
  const config = { id, participants, voteTimeout: 1, delivery, maxOpen: 1, forgetEvery: 1 }
  return new Coordinator(config, 0, state, records)
}

function sendHello(
  id: string,
  state: ParticipantSnapshot | null,
  hello: Pick<Hello, 'coordinatorId' | 'log' | 'supersedes' | 'known'>,
) {
  const decisionRequests = { first: 1, most: 1 }
  const config = {
    id,
    coordinators: [hello.coordinatorId],
    peers: [],
    decisionRequests,
    maxPrepared: 1,
  }
  const core = new Participant(config, 0, state && { ...state, pictures: [] })
  core.step({ kind: 'start', incarnation: TRIAL }, 0)
  const message = { kind: 'Hello', ...hello, unfinished: [], next: 1 } as const
  return core.step({ kind: 'hello', callId: 1, message }, 0)
}
