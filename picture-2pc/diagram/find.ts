// Finds one transaction among the events that the nodes keep. Their keys are the ids of transactions.
import { beginOf, hasSkippedSince } from '../../common/sequence/latest.ts'
import {
  eventsOf,
  type Found,
  type Kept,
  ONLY_IN_MEMORY,
  withFaults,
} from '../../common/sequence/trace.ts'
import { shortId } from '../shell/message-words.ts'
import type { PictureTraceEvent } from './events.ts'
import { factsOf } from './steps.ts'

/** So many transactions are named if the one that was asked for is not kept. */
const MAX_NAMED = 20

/** `which`: its id, or the beginning of it. '': the latest transaction. */
export function findTransaction(
  kept: Kept<PictureTraceEvent>,
  which: string,
): Found<PictureTraceEvent> {
  const { records, nodes, faults, skipped = [] } = kept
  const all = [...new Set(records.map(({ key }) => key))]
    .map((id) => {
      const own = records.filter(({ key }) => key === id)
      return { id, own, events: eventsOf(own), begin: beginOf(own, kept) }
    })
    .sort((a, b) => b.begin - a.begin)
  const exact = all.filter(({ id }) => id === which)
  const fitting =
    exact.length > 0 ? exact : all.filter(({ id }) => id.startsWith(which.toLowerCase()))
  // What the coordinator has left out of its sample, a participant may have kept. That is only a fragment.
  const whole = all.find(({ events }) => events.some(({ kind }) => kind === 'began'))
  const begun = whole?.own.filter(({ events }) => events[0]?.kind === 'began') ?? []
  const found = which === '' && hasSkippedSince(begun, kept) ? whole : fitting[0]
  if (found !== undefined && (which === '' || fitting.length === 1)) {
    const { id, own, events } = found
    const isSampled = skipped.some(
      ({ node, afterSequence }) =>
        afterSequence >= 0 && !events.some((event) => event.node === node),
    )
    return withFaults(
      {
        subject: 'transaction',
        which: id,
        nodes,
        events,
        ...(isSampled && { sampled: true }),
        ...(which === '' && hasSkippedSince(own, kept) && { laterNotKept: true }),
      },
      faults,
    )
  }
  if (all.length === 0) return { missing: `No transaction is kept. ${ONLY_IN_MEMORY}` }
  const named = (found === undefined ? all : fitting).slice(0, MAX_NAMED).map(({ id, events }) => {
    const { operation = '', filename = '' } = factsOf(events).get(id) ?? {}
    return `${shortId(id)} ${operation} ${filename}`.trim()
  })
  const trouble =
    found === undefined ? `No transaction ${which} is kept` : `Several ids begin with ${which}`
  return { missing: `${trouble}. The latest are: ${named.join('; ')}.` }
}
