import { createHash } from 'node:crypto'
import type { Model } from './history.ts'
import type { ObservedPage, ObservedTrack, QueueInput, QueueOutput } from './queue-history.ts'

interface Queued extends ObservedTrack {
  /** How many tracks had been added before it. */
  readonly arrival: number
}

export interface QueueState {
  /** Most votes first, then first come. */
  readonly queue: readonly Queued[]
  readonly played: readonly ObservedTrack[]
  readonly added: number
}

interface Effect {
  readonly after: QueueState
  readonly answer: QueueOutput
}

/**
 * The music queue as its clients may think of it: one list on one machine. It is written from what the protos promise, and
 * shares no code with the queue that is checked with it.
 */
export const queueModel: Model<QueueState, QueueInput, QueueOutput> = {
  initial: { queue: [], played: [], added: 0 },
  key: (state) => createHash('md5').update(JSON.stringify(state)).digest('base64'),
  step(state, input, output) {
    const { after, answer } = effectOf(state, input)
    return output === null || textOf(output) === textOf(answer) ? after : null
  },
  changes(input, output) {
    if (input.rpc.startsWith('Get')) return false
    if (output === null) return true
    if ('code' in output) return output.code === 'APPLIED'
    if ('codes' in output) return output.codes.includes('APPLIED')
    return !('track' in output && output.track === null)
  },
}

function effectOf(state: QueueState, input: QueueInput): Effect {
  const { queue, played, added } = state
  switch (input.rpc) {
    case 'AddTrack':
      return add(state, input.track)
    case 'AddTracks': {
      let after = state
      const codes = input.tracks.map((track) => {
        const effect = add(after, track)
        after = effect.after
        return effect.code
      })
      return { after, answer: { codes, total: after.queue.length } }
    }
    case 'RemoveTrack': {
      const left = queue.filter(({ id }) => id !== input.id)
      if (left.length === queue.length) return placed(state, 'NOT_QUEUED', input.id)
      return placed({ queue: left, played, added }, 'APPLIED', input.id)
    }
    case 'VoteTrack': {
      if (!queue.some(({ id }) => id === input.id)) return placed(state, 'NOT_QUEUED', input.id)
      const vote = input.up ? 1 : -1
      const voted = queue.map((track) =>
        track.id === input.id ? { ...track, votes: track.votes + vote } : track,
      )
      return placed({ queue: sorted(voted), played, added }, 'APPLIED', input.id)
    }
    case 'PlayNext': {
      const [track, ...left] = queue
      if (track === undefined) return { after: state, answer: { track: null } }
      return { after: { queue: left, played: [...played, track], added }, answer: { track } }
    }
    case 'PlayTrack': {
      const track = queue.find(({ id }) => id === input.id)
      if (track === undefined) return placed(state, 'NOT_QUEUED', input.id)
      const left = queue.filter((other) => other !== track)
      return placed({ queue: left, played: [...played, track], added }, 'APPLIED', input.id)
    }
    case 'GetMetadata': {
      const track = queue.find(({ id }) => id === input.id) ?? null
      return { after: state, answer: { track } }
    }
    case 'GetQueue':
      return { after: state, answer: pageOf(queue, input.page) }
    case 'GetHistory':
      return { after: state, answer: pageOf(played, input.page) }
    default:
      return input satisfies never
  }
}

function add(state: QueueState, track: Omit<ObservedTrack, 'votes'>) {
  const { queue, played, added } = state
  if (queue.some(({ id }) => id === track.id)) return placed(state, 'ALREADY_QUEUED', track.id)
  const after = sorted([...queue, { ...track, votes: 0, arrival: added }])
  return placed({ queue: after, played, added: added + 1 }, 'APPLIED', track.id)
}

function sorted(queue: readonly Queued[]): readonly Queued[] {
  return queue.toSorted((a, b) => b.votes - a.votes || a.arrival - b.arrival)
}

/** The answer to a change: the place of the track, from 1, or 0 if it is not queued. */
function placed(after: QueueState, code: string, id: string) {
  const position = after.queue.findIndex((track) => track.id === id) + 1
  return { after, code, answer: { code, position, total: after.queue.length } }
}

function pageOf(
  list: readonly ObservedTrack[],
  { offset, limit }: ObservedPage = { offset: 0, limit: 0 },
): QueueOutput {
  const end = limit === 0 ? list.length : offset + limit
  return { tracks: list.slice(offset, end), total: list.length }
}

const TRACK: Readonly<Record<keyof ObservedTrack, true>> = {
  id: true,
  title: true,
  artist: true,
  votes: true,
  duration: true,
}
const FIELDS = ['code', 'codes', 'position', 'total', 'track', 'tracks', ...Object.keys(TRACK)]

/** The fields that clients see, always in the same order. */
function textOf(output: QueueOutput): string {
  return JSON.stringify(output, FIELDS)
}
