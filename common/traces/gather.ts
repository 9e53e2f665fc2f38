import type { Absence, FaultEvent, Kept, Subject, TraceHead, Witness } from '../sequence/trace.ts'
import type { Part } from './store.ts'

/** A node that can be asked for its events. */
export interface Source<Event extends TraceHead> {
  readonly node: string
  /** Null: only the faults. Never rejects. */
  read(subject: Subject | null): Promise<Part<Event> | Absence>
}

export type Faults = readonly (TraceHead & FaultEvent)[]

/** Asks all nodes at once. `supervised`: what `npm start` has done to them. A killed node cannot tell that itself. */
export async function gather<Event extends TraceHead>(
  sources: readonly Source<Event>[],
  subject: Subject | null,
  supervised: Faults | Promise<Faults> = [],
  wallTime: () => number = Date.now,
): Promise<Kept<Event>> {
  const answers = await Promise.all(
    sources.map(async ({ node, read }): Promise<[Witness, Part<Event> | null]> => {
      const askedAt = wallTime()
      const part = await read(subject)
      if (typeof part === 'string') return [{ node, absence: part, startedAt: 0, aheadMs: 0 }, null]
      // If both clocks agree, the node has answered between the question and now.
      const aheadMs = part.now - Math.min(Math.max(part.now, askedAt), wallTime())
      return [{ node, absence: null, startedAt: part.startedAt, aheadMs }, part]
    }),
  )
  const parts = answers.flatMap(([, part]) => part ?? [])
  const known = await supervised
  const starts = parts
    .filter(({ node }) => !known.some((fault) => fault.node === node))
    .map(({ node, startedAt: time }) => ({ node, time, kind: 'fault', fault: 'start' }) as const)
  return {
    nodes: answers.map(([witness]) => witness),
    records: parts.flatMap(({ records }) => records),
    faults: [...known, ...starts, ...parts.flatMap(({ faults }) => faults)],
  }
}
