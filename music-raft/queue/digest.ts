import type { Operation } from './command.ts'
import type { NewTrack } from './validate.ts'

/** The prime number of the hash FNV-1a with 32 bits. */
const PRIME = 0x01000193
/** Ends each part. No text holds this character, so "ab", "c" and "a", "bc" have different hashes. */
const END = 0x10000

/**
 * Adds parts to the hash `start`. The result has 32 bits. It finds accidents, not attacks: the nodes of a
 * cluster trust each other.
 */
export function digest(start: number, ...parts: readonly (string | number)[]): number {
  return parts.reduce<number>((hash, part) => digestText(hash, String(part)), start) >>> 0
}

/** The result is signed: V8 would allocate a number for each hash above 2^31. */
function digestText(start: number, text: string): number {
  let hash = start | 0
  for (let at = 0; at < text.length; at++) hash = Math.imul(hash ^ text.charCodeAt(at), PRIME)
  return Math.imul(hash ^ END, PRIME)
}

/** All fields of `T`, in the order in which they are hashed. If one is missing, this does not compile. */
function fieldsOf<T extends object>(fields: Record<keyof T, true>): readonly (keyof T)[] {
  return Object.keys(fields) as (keyof T)[]
}

/**
 * What a client asks for. The limits come from the node that takes the request, and another node may take the retry.
 */
type RequestFields<K extends Operation['kind']> = Omit<
  Extract<Operation, { kind: K }>,
  'kind' | 'maxTracks' | 'maxHistory'
>

/** Older builds must get the same hash. So a field that is added here must not count while it is empty. */
const TRACK = fieldsOf<NewTrack>({ id: true, title: true, artist: true, duration: true })
const FIELDS = {
  ADD: TRACK satisfies readonly (keyof RequestFields<'ADD'>)[],
  REMOVE: fieldsOf<RequestFields<'REMOVE'>>({ id: true }),
  VOTE: fieldsOf<RequestFields<'VOTE'>>({ id: true, up: true }),
  PLAY: fieldsOf<RequestFields<'PLAY'>>({}),
  PLAYTRACK: fieldsOf<RequestFields<'PLAYTRACK'>>({ id: true }),
}

/** The hash of a client's request. */
export function digestOf(operation: Operation): number {
  const start = digest(0, operation.kind)
  if (operation.kind !== 'ADDS')
    return digestOfFields(start, FIELDS[operation.kind], operation) >>> 0
  const { kind: _, maxTracks: __, tracks, ...others } = operation
  others satisfies Record<string, never>
  return tracks.reduce((hash, track) => digestOfFields(hash, TRACK, track), start) >>> 0
}

function digestOfFields(start: number, fields: readonly string[], values: object): number {
  let hash = start
  for (const field of fields) {
    const value = (values as Readonly<Record<string, string | number | boolean>>)[field] ?? ''
    hash = digestText(hash, String(typeof value === 'boolean' ? Number(value) : value))
  }
  return hash
}
