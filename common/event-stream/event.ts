/** The fields that every event has. */
export interface EventHeader {
  /** The node where it happened. */
  readonly node: string
  /** The incarnation id. If it changes, the node was restarted. */
  readonly start: string
  /** The sequence number in this incarnation, from 1. A `snapshot` has the number of the last event before it. */
  readonly sequence: number
  /** Milliseconds since 1970, by the node's own clock. */
  readonly time: number
  readonly kind: string
}

/** Events about the stream itself. */
export type StreamEvent =
  /** First in every stream. */
  | {
      readonly kind: 'hello'
      /** `node`: the events of one node. `cluster`: of all nodes that this one can reach. */
      readonly stream: 'node' | 'cluster'
      /** `continued`: it resumes after the given id. `restarted`: the given id is from another incarnation. */
      readonly resumed: 'fresh' | 'continued' | 'restarted'
      /** How many events after the given id are missing; null: that is not known. */
      readonly missed: number | null
    }
  /** The viewer was too slow, so that many events are missing here. */
  | { readonly kind: 'dropped'; readonly count: number }

/** A node reports whether it can reach another one. It does so while somebody watches the cluster through it. */
export interface PeerEvent {
  readonly kind: 'peer'
  readonly peer: string
  readonly reachable: boolean
  /** Since when that is so, milliseconds since 1970. */
  readonly since: number
  /** Last contact: when its last event arrived; null: none has come since somebody watches. */
  readonly lastHeard: number | null
  /** Why it cannot be reached; '': it can. */
  readonly reason: string
}

/**
 * One end of a message between two nodes: `sent` at one of them, `received` at the other. Both ends have the same `type`,
 * `from`, `to` and `number`. A response has the number of its request.
 */
export interface MessageEnd {
  readonly kind: 'message'
  readonly direction: 'sent' | 'received'
  readonly type: string
  readonly from: string | number
  readonly to: string | number
  readonly number: number
}

const UNSAFE_CHARACTERS = /[<>&\u2028\u2029]/g

/**
 * The event as JSON on one line. Characters of HTML and line breaks are escaped, because names and titles come from
 * users, and a page could show them unescaped.
 */
export function serializeEvent(
  head: Omit<EventHeader, 'kind'>,
  event: { readonly kind: string },
): string {
  const { node, start, sequence, time } = head
  return serializeJson({ node, start, sequence, time, ...event })
}

/** JSON with the same escapes. */
export function serializeJson(value: object): string {
  return JSON.stringify(value).replace(
    UNSAFE_CHARACTERS,
    (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`,
  )
}

const MAX_TEXT_LENGTH = 256

/** Shortens a text, so that an event never becomes too long. */
export function truncate(text: string): string {
  // In V8, a slice keeps the whole text alive, also inside a concatenation. `join` copies the characters.
  return text.length <= MAX_TEXT_LENGTH ? text : [text.slice(0, MAX_TEXT_LENGTH - 1), '…'].join('')
}
