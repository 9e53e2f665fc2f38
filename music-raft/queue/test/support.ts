import type { SessionRequest } from '../../raft/sessions.ts'
import type { Command, Operation } from '../command.ts'
import type { Outcome } from '../outcome.ts'
import { QueueMachine } from '../queue.ts'
import { DEFAULT_LIMITS, type NewTrack, type RequestIdentity } from '../validate.ts'
import { newTrack } from './tracks.ts'

const { maxTracks, maxHistory, maxSessions } = DEFAULT_LIMITS

type Identity = RequestIdentity & Partial<SessionRequest>

const track = (id: string): NewTrack =>
  newTrack({
    id,
    title: `Title of ${id}`,
    artist: 'Me',
    duration: 100,
  })

export const ADD = (id: string, more: Partial<Operation & { kind: 'ADD' }> = {}): Operation => ({
  kind: 'ADD',
  ...track(id),
  maxTracks,
  ...more,
})
export const ADDS = (ids: readonly string[], most = maxTracks): Operation => ({
  kind: 'ADDS',
  tracks: ids.map(track),
  maxTracks: most,
})
export const REMOVE = (id: string): Operation => ({ kind: 'REMOVE', id })
export const VOTE = (id: string, up = true): Operation => ({ kind: 'VOTE', id, up })
export const PLAY = (keep = maxHistory): Operation => ({ kind: 'PLAY', maxHistory: keep })
export const PLAYTRACK = (id: string, keep = maxHistory): Operation => ({
  kind: 'PLAYTRACK',
  maxHistory: keep,
  id,
})

/** A UUID for each number. */
export const client = (n: number): string =>
  `00000000-0000-4000-8000-${n.toString(16).padStart(12, '0')}`

export function commandOf(operation: Operation, identity?: Identity): Command {
  return { operation, identity: identity ? { maxSessions, ...identity } : null }
}

/** A queue with a short way to apply commands. */
export class Replica {
  readonly machine: QueueMachine

  constructor(machine = new QueueMachine()) {
    this.machine = machine
  }

  do(operation: Operation, identity?: Identity): Outcome {
    return this.machine.apply(commandOf(operation, identity))
  }

  ids(): string[] {
    return this.machine.queuePage({ offset: 0, limit: 1e9 }).tracks.map(({ id }) => id)
  }

  played(): string[] {
    return this.machine.historyPage({ offset: 0, limit: 1e9 }).tracks.map(({ id }) => id)
  }
}
