import type { FaultEvent, TraceHead } from '../../../common/sequence/trace.ts'

export type Fault = TraceHead & FaultEvent

export const MAX_FAULTS = 500

/** A time in which a node was cut off. */
export interface Partition {
  readonly cut: Fault
  /** Null: it still is. */
  readonly until: number | null
}

/** What was done to the nodes, the oldest first. A node that dies forgets its own faults, but this list keeps them. */
export function withNewFaults(known: readonly Fault[], told: readonly Fault[]): readonly Fault[] {
  const all = new Map([...known, ...told].map((each) => [keyOf(each), each]))
  return [...all.values()].sort((a, b) => a.time - b.time).slice(-MAX_FAULTS)
}

export function keyOf({ node, time, fault }: Fault): string {
  return `${node} ${time} ${fault}`
}

/** A partition ends with the next one, and with the process of its node. */
export function partitionsOf(faults: readonly Fault[]): readonly Partition[] {
  return faults.flatMap((cut, place) => {
    if (cut.fault !== 'cut' || !cut.from?.length) return []
    const end = faults
      .slice(place + 1)
      .find(
        ({ node, fault }) => node === cut.node && ['cut', 'kill', 'stop', 'start'].includes(fault),
      )
    return { cut, until: end?.time ?? null }
  })
}
