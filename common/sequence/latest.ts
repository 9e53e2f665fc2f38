// Which write or transaction is the latest, and whether the nodes have left later ones out.
import { commonClock, type Kept, type KeptRecord, type TraceHead } from './trace.ts'

type Records = readonly KeptRecord<TraceHead>[]

/**
 * When the subject of these records began. The times of its events are wrong once a clock has been set, so they count
 * only if all its nodes run release 1.2.0.
 */
export function beginOf(records: Records, { nodes }: Kept<TraceHead>): number {
  const measured = records.flatMap(({ beganAt: time, events: [first] }) =>
    time === undefined || first === undefined ? [] : { node: first.node, time },
  )
  const moments = measured.length > 0 ? measured : records.flatMap(({ events }) => events)
  return Math.min(...moments.map(commonClock(nodes)))
}

/** Whether a node has left out a call or a transaction that began after the subject of these records. */
export function hasSkippedSince(records: Records, { skipped = [] }: Kept<TraceHead>): boolean {
  return skipped.some(({ node, afterSequence }) =>
    records.some(({ events: [first] }) => first?.node === node && first.sequence <= afterSequence),
  )
}
