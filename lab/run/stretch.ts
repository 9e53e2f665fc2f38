import { type Flight, sentAt } from '../world/flight.ts'
import type { Name, Types } from '../world/process.ts'
import { countUntil, type Recording, type TimedEvent } from '../world/recording.ts'

/** A recording can have millions of events. A diagram has the last ones. */
export const MAX_EVENTS = 1_000

/** One end of a message. */
export interface End<Message> {
  readonly direction: 'sent' | 'received'
  readonly at: number
  readonly node: Name
  readonly flight: Flight<Message>
}

/** The part of a run that a diagram shows. Both lists are in order of time. */
export interface Stretch<T extends Types> {
  readonly recording: Recording<T>
  readonly from: number
  readonly until: number
  readonly events: readonly TimedEvent<T['event']>[]
  readonly ends: readonly End<T['message']>[]
}

export function stretchOf<T extends Types>(
  recording: Recording<T>,
  begin: number,
  until: number,
): Stretch<T> {
  const all = recording.events.slice(
    0,
    countUntil(recording.events, until, ({ at }) => at),
  )
  const from = Math.max(begin, all.at(-MAX_EVENTS)?.at ?? 0)
  const sent = recording.flights.slice(0, countUntil(recording.flights, until, sentAt))
  const ends = sent.flatMap((flight): End<T['message']>[] => {
    if (flight.end !== null && flight.end.at < from) return []
    const start = { direction: 'sent', at: sentAt(flight), node: flight.from, flight } as const
    const at = readAt(recording, flight)
    return at > until ? [start] : [start, { direction: 'received', at, node: flight.to, flight }]
  })
  const events = all.filter(({ at }) => at >= from)
  return { recording, from, until, events, ends: ends.sort((a, b) => a.at - b.at) }
}

/** When the receiver got the message. A frozen node gets it when it goes on. Infinite: not so far. */
function readAt<T extends Types>(recording: Recording<T>, { to, end }: Flight<unknown>): number {
  if (end?.arrived !== true) return Number.POSITIVE_INFINITY
  if (recording.moment(to, end.at)?.health !== 'paused') return end.at
  const next = recording.moments
    .get(to)
    ?.find(({ at, health }) => at > end.at && health !== 'paused')
  return next?.health === 'up' ? next.at : Number.POSITIVE_INFINITY
}
