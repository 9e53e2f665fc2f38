// Finds one write among the events that the nodes keep. Their keys are the id of a call, or the position of an entry.
import {
  commonClock,
  eventsOf,
  type Found,
  type Kept,
  listRanges,
  ONLY_IN_MEMORY,
  type Trace,
  withFaults,
} from '../../common/sequence/trace.ts'
import { entryKey, type RaftTraceEvent } from './events.ts'
import { exchangeOf, isMessage } from './steps.ts'

type Events = Trace<RaftTraceEvent>['events']

/** A call with its entries. It has several if it was tried again, and none if it was refused. */
interface Write {
  readonly indexes: readonly number[]
  readonly events: Events
}

/** `which`: the index of its entry. '': the latest write. */
export function findWrite(kept: Kept<RaftTraceEvent>, which: string): Found<RaftTraceEvent> {
  const timeOf = commonClock(kept.nodes)
  const beginOf = ({ events }: Write) => Math.min(...events.map(timeOf))
  const writes = writesOf(kept).sort((a, b) => beginOf(a) - beginOf(b))
  const fitting = writes.filter(({ indexes }) => which === '' || indexes.includes(Number(which)))
  // An index may have had several entries, of which one was applied.
  const isBest = (write: Write) => (which === '' ? !isFragment(write, kept) : isApplied(write))
  const write = fitting.findLast(isBest) ?? fitting.at(-1)
  if (write === undefined) {
    const indexes = listRanges(writes.flatMap((each) => each.indexes))
    if (indexes === '') return { missing: `No write is kept. ${ONLY_IN_MEMORY}` }
    return {
      missing: `No write of log[${which}] is kept. The indexes of those that are kept: ${indexes}.`,
    }
  }
  const index = which === '' ? (write.indexes.at(-1) ?? '') : Number(which)
  const events = withoutLatecomers(write.events)
  return withFaults(
    { subject: 'write', which: String(index), nodes: kept.nodes, events },
    kept.faults,
  )
}

function writesOf({ records }: Kept<RaftTraceEvent>): Write[] {
  const callOf = new Map<string, string>()
  for (const event of records.flatMap(({ events }) => events)) {
    if (event.kind !== 'appended' && event.kind !== 'forwarded') continue
    const { call, index, term } = event
    if (call && index && term) callOf.set(entryKey({ index, term }), call)
  }
  const nameOf = (key: string) => callOf.get(key) ?? key
  return [...new Set(records.map(({ key }) => nameOf(key)))].map((name) => {
    const keys = [name, ...callOf.keys()].filter((key) => nameOf(key) === name)
    const indexes = keys.flatMap((key) => /^(\d+) /.exec(key)?.[1] ?? []).map(Number)
    const events = eventsOf(records.filter(({ key }) => keys.includes(key)))
    return { indexes: indexes.sort((a, b) => a - b), events }
  })
}

function isApplied({ events }: Write): boolean {
  return events.some(({ kind }) => kind === 'applied')
}

/** Only followers have kept it, although its leader answers. That happens under load, and when a follower catches up. */
function isFragment({ events }: Write, { records }: Kept<RaftTraceEvent>): boolean {
  if (events.some(({ kind }) => kind === 'appended' || kind === 'called')) return false
  const terms = new Set(events.filter(isMessage).map(({ term }) => term))
  return records.some((record) =>
    record.events.some((event) => event.kind === 'appended' && terms.has(event.term)),
  )
}

/** Leaves out the followers that got the entry only when its leader had long committed it, and kept nothing more. */
function withoutLatecomers(events: Events): Events {
  if (!events.some(({ kind }) => kind === 'committed')) return events
  const messages = events.filter(isMessage).filter(({ type }) => type === 'AppendEntries')
  const sent = new Set(messages.filter(({ direction }) => direction === 'sent').map(exchangeOf))
  const leaders = new Set(events.filter(({ kind }) => kind === 'committed').map(({ node }) => node))
  const isLate = (node: string) => {
    const received = messages.filter((each) => each.node === node && each.direction === 'received')
    const isInTime = received.some((each) => sent.has(exchangeOf(each)))
    return received.length > 0 && !isInTime && !leaders.has(node)
  }
  return events.filter((event) => 'call' in event || !isLate(event.node))
}
