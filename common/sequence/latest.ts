// Which write or transaction is the latest, and whether the nodes have left later ones out.
import { commonClock, type Kept, type KeptRecord, type TraceHead } from './trace.ts'

type Records = readonly KeptRecord<TraceHead>[]

/** When the subject of these records began. The times of its events would be wrong once a clock has been set. */
export function beginOf(records: Records, { nodes }: Kept<TraceHead>): number {
  const measured = records.flatMap(({ beganAt: time, events: [first] }) =>
    first === undefined ? [] : { node: first.node, time },
  )
  return Math.min(...measured.map(commonClock(nodes)))
}

/** Whether a node has left out a call or a transaction that began after the subject of these records. */
export function hasSkippedSince(records: Records, { skipped = [] }: Kept<TraceHead>): boolean {
  return skipped.some(({ node, afterSequence }) =>
    records.some(({ events: [first] }) => first?.node === node && first.sequence <= afterSequence),
  )
}
