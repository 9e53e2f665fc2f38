import type { Message } from '../../music-raft/raft/messages.ts'
import type { TransactionId } from '../../picture-2pc/protocol/messages.ts'
import type { CommitEvent, CommitMessage, ShownRecord } from '../commit/types.ts'
import { type Flight, sentAt } from '../world/flight.ts'
import type { Recording, TimedEvent } from '../world/recording.ts'

/** The cost of one delete on which all participants voted yes. */
export interface Cost {
  readonly messages: number
  /** The length of the longest chain of messages in which each one had to wait for the one before. */
  readonly messageDelays: number
  /** How many records had to be durable before the work could go on. */
  readonly forcedWrites: number
}

interface CostTypes {
  readonly message: CommitMessage | Message
  readonly request: unknown
  readonly event: { readonly kind: string }
  readonly view: { readonly records: readonly ShownRecord[] }
}

type CostFlight = Flight<CostTypes['message']>

/** After this time, all replicas of the last record are durable. */
const AFTER_MS = 1_500

/** With one coordinator, and without faults. */
export const SINGLE_COST: Cost = { messages: 12, messageDelays: 4, forcedWrites: 7 }

/** The cost of the first delete that all participants have carried out. Null if there is none yet. */
export function costOf(recording: Recording<CostTypes>, now: number): Cost | null {
  const events = recording.events as readonly TimedEvent<CommitEvent>[]
  const ended = events.find(({ event }) => event.kind === 'logged' && event.type === 'end')
  if (ended?.event.kind !== 'logged' || ended.at + AFTER_MS > now) return null
  const id = ended.event.transactionId
  const counted = flightsOf(
    recording.flights.filter((flight) => sentAt(flight) <= ended.at),
    id,
  )
  // A node writes each kind of record once, and a disk may have been emptied since.
  const records = [...recording.moments.values()].flatMap((moments) => {
    const seen = moments.flatMap(({ at, view }) => (at <= ended.at + AFTER_MS ? view.records : []))
    return [
      ...new Set(seen.flatMap(({ transactionId, type }) => (transactionId === id ? type : []))),
    ]
  })
  return {
    messages: counted.length,
    messageDelays: longestChain(counted),
    // An `end` record does not count, because it is not forced.
    forcedWrites: records.filter((type) => type === 'prepare' || type === 'commit').length,
  }
}

/** The messages of a transaction, and those that replicate its decision to the other logs. */
function flightsOf(flights: readonly CostFlight[], id: TransactionId): CostFlight[] {
  const copies = new Set<string>()
  return flights.filter(({ message, from, to }) => {
    if ('kind' in message) return 'transactionId' in message && message.transactionId === id
    if (message.type === 'AppendEntries') {
      const brings = message.entries.some(({ data }) => {
        const text = new TextDecoder().decode(data)
        return text.includes(`"${id}"`) && text.includes('"commit"')
      })
      if (brings) copies.add(`${to} ${from} ${message.sequence}`)
      return brings
    }
    return (
      message.type === 'AppendEntriesResponse' && copies.has(`${from} ${to} ${message.sequence}`)
    )
  })
}

function longestChain(flights: readonly CostFlight[]): number {
  const lengths = new Map<CostFlight, number>()
  for (const flight of flights) {
    const before = [...lengths].filter(
      ([{ to, end }]) => to === flight.from && end !== null && end.at <= sentAt(flight),
    )
    lengths.set(flight, 1 + Math.max(0, ...before.map(([, length]) => length)))
  }
  return Math.max(0, ...lengths.values())
}
