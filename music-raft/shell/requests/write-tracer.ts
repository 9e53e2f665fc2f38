import type { NodeId } from '../../raft/messages.ts'
import type { RequestId } from '../../raft/ready.ts'
import type { ForwardResult, Transport } from '../peers/network.ts'
import type { Proposal } from '../state-machine.ts'

type Pass = (write: Proposal) => Promise<ForwardResult>

/** Follows the writes that have a `trace` on their way to the log. It hears of no others. */
export interface WriteTracer {
  /** This node forwards the write, by calling `send`. */
  forward(leader: NodeId, write: Proposal, send: Pass): Promise<ForwardResult>
  /** Another node has forwarded the write. `take` proposes it, and never rejects. */
  forwarded(write: Proposal, take: Pass): Promise<ForwardResult>
  /** The core gets the write as this request. */
  proposed(trace: string, requestId: RequestId): void
}

/** The two ways of a forwarded write, with the tracer in between. */
export function tracedForwarding(
  tracer: WriteTracer | undefined,
  transport: Pick<Transport, 'forward'>,
  proposer: { readonly forwarded: Pass },
): Pick<Transport, 'forward'> & { readonly forwarded: Pass } {
  const take: Pass = (write) => proposer.forwarded(write)
  return {
    forward: (leader, write, timeoutMs) =>
      write.trace && tracer
        ? tracer.forward(leader, write, (traced) => transport.forward(leader, traced, timeoutMs))
        : transport.forward(leader, write, timeoutMs),
    forwarded: (write) => (write.trace && tracer ? tracer.forwarded(write, take) : take(write)),
  }
}
