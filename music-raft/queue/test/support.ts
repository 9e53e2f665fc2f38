import fc from 'fast-check'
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

/** Commands with few ids, clients and request ids, and with small limits, so that every rule is used often. */
export const crowded: fc.Arbitrary<Command> = fc.record(
  {
    identity: fc.option(
      fc.record(
        {
          clientId: fc.nat(5).map(client),
          requestId: fc.nat(12),
          maxSessions: fc.integer({ min: 1, max: 5 }),
        },
        { noNullPrototype: true },
      ),
    ),
    operation: fc.oneof(
      { weight: 4, arbitrary: fc.nat(40).map((id) => ADD(`${id}`)) },
      {
        weight: 1,
        arbitrary: fc
          .tuple(fc.nat(40), fc.integer({ min: 1, max: 20 }))
          .map(([id, most]) => ADD(`${id}`, { maxTracks: most, title: 'other', duration: most })),
      },
      {
        weight: 1,
        arbitrary: fc
          .tuple(
            fc.array(fc.nat(40).map(String), { maxLength: 5 }),
            fc.integer({ min: 5, max: 40 }),
          )
          .map(([ids, most]) => ADDS(ids, most)),
      },
      { weight: 1, arbitrary: fc.nat(40).map((id) => REMOVE(`${id}`)) },
      {
        weight: 6,
        arbitrary: fc.tuple(fc.nat(40), fc.boolean()).map(([id, up]) => VOTE(`${id}`, up)),
      },
      { weight: 2, arbitrary: fc.integer({ min: 1, max: 8 }).map((keep) => PLAY(keep)) },
      {
        weight: 2,
        arbitrary: fc
          .tuple(fc.nat(40), fc.integer({ min: 1, max: 8 }))
          .map(([id, keep]) => PLAYTRACK(`${id}`, keep)),
      },
    ),
  },
  { noNullPrototype: true },
)
