// The part of `io` that both exercises have. It checks its arguments, because nobody has checked the file's types.
import { inspect } from 'node:util'
import type { Node } from './node.ts'

const MAX_JSON_LENGTH = 10_000_000
const MAX_NULLED_NUMBERS = 6

type Replacer = (this: unknown, key: string, value: unknown) => unknown

interface Outside {
  /** Where JSON has turned NaN or an infinity into null, in words. Null: the run is not drawn, so nobody looks. */
  readonly nulledNumbers: Set<string> | null
  send(to: string, type: string, json: string): void
  persist(json: string): void
  setTimer(name: string, ms: number): void
}

/** Any value of the learner's code, short enough for a sentence. */
export function shown(value: unknown): string {
  const limits = { depth: 1, maxArrayLength: 5, maxStringLength: 60 }
  return inspect(value, { ...limits, breakLength: Number.POSITIVE_INFINITY })
}

export function ioOf(node: Node, ids: readonly string[], outside: Outside): object {
  const peers = ids.filter((id) => id !== node.id)
  const { nulledNumbers } = outside
  return {
    id: node.id,
    peers: [...peers],
    saved: JSON.parse(node.disk),
    send(to: string, message?: { readonly type?: unknown }) {
      if (!peers.includes(to)) throw new Error(`io.send: ${shown(to)} is not one of io.peers`)
      if (typeof message?.type !== 'string') {
        throw new Error(`io.send: the type of a message is a string, not ${shown(message?.type)}`)
      }
      const replacer = nulledNumbers && noteNulled(nulledNumbers, `a message ${message.type}`)
      outside.send(to, message.type, toJson(message, replacer))
    },
    persist(value: unknown) {
      const replacer = nulledNumbers && noteNulled(nulledNumbers, 'a disk')
      outside.persist(toJson(value ?? null, replacer))
    },
    setTimer(name: unknown, ms: unknown) {
      if (typeof name !== 'string' || typeof ms !== 'number' || Number.isNaN(ms)) {
        throw new Error(
          `io.setTimer needs a name and milliseconds, not ${shown(name)} and ${shown(ms)}`,
        )
      }
      outside.setTimer(name, ms)
    },
    clearTimer(name: string) {
      node.timers.delete(name)
    },
  }
}

function noteNulled(notes: Set<string>, place: string): Replacer {
  return function (key, value) {
    if (typeof value === 'number' && !Number.isFinite(value) && notes.size < MAX_NULLED_NUMBERS) {
      const field = Array.isArray(this) ? 'an array' : shown(key)
      notes.add(key === '' ? `${value} as ${place}` : `${value} in ${field} of ${place}`)
    }
    return value
  }
}

function toJson(value: unknown, replacer: Replacer | null): string {
  const json: string | undefined = JSON.stringify(value)
  if (json === undefined) throw new Error(`${shown(value)} is not JSON`)
  if (json.length > MAX_JSON_LENGTH) throw new Error('A message or a disk holds at most 10 MB')
  if (replacer !== null && json.includes('null')) JSON.stringify(value, replacer)
  // JSON silently turns a Set or a Map into {}. Looking for them is slow, so it is done only after a {}.
  return json.includes('{}') ? JSON.stringify(value, refuseCollections) : json
}

function refuseCollections(key: string, value: unknown): unknown {
  if (!(value instanceof Set || value instanceof Map)) return value
  const name = key === '' ? 'The value' : `"${key}"`
  throw new Error(`${name} is a Set or Map, which JSON cannot hold: use an array or an object`)
}
