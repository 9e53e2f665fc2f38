import type { SessionRequest } from '../raft/sessions.ts'
import type { NewTrack } from './validate.ts'

/** A change that a client asks for, with the limit that it must keep (see `Limits`). */
export type Operation =
  | ({ readonly kind: 'ADD'; readonly maxTracks: number } & NewTrack)
  /** Several ADD in one command. They are applied one after the other, and each has its own answer. */
  | { readonly kind: 'ADDS'; readonly maxTracks: number; readonly tracks: readonly NewTrack[] }
  | { readonly kind: 'REMOVE'; readonly id: string }
  | { readonly kind: 'VOTE'; readonly id: string; readonly up: boolean }
  | { readonly kind: 'PLAY'; readonly maxHistory: number }
  /** Plays this track and no other, so that two people who mean the same track do not skip the next one. */
  | { readonly kind: 'PLAYTRACK'; readonly maxHistory: number; readonly id: string }

export type CommandName = Operation['kind']

/**
 * The log entry of a request that its client retries. It says since when, so that no node applies it a second time if
 * the client's session has expired.
 */
export const REPEAT = 'REPEAT'

/** A change as all nodes apply it. */
export interface Command {
  /** null: the client sent no idempotency key. Then a retry is applied again. */
  readonly identity: SessionRequest | null
  readonly operation: Operation
}
