import type { NodeId } from '../../raft/messages.ts'
import type { Input } from '../../raft/ready.ts'

/**
 * The time between two candidates. It must be enough for a whole election, or the second one splits the vote. It also
 * delays the election once for each node with a lower id that is down too, or whose log is behind.
 */
const STAGGER_MS = 150
/** A dead process refuses a connection at once. This is for a leader that is busy, or whose address is gone. */
const PROBE_TIMEOUT_MS = 500

/** What the detector needs of this node. */
export interface WatchingMember {
  readonly leadership: { readonly leaderId: NodeId | null }
  readonly peers: {
    find(id: NodeId): { probe(timeoutMs: number): Promise<boolean> } | null
    readonly replies: { hasAppendStream(from: NodeId): boolean }
  }
  submit(input: Input): void
}

/**
 * FAST_FAILOVER: notices that the leader's process has died, long before the election timeout. When a process dies, its
 * kernel closes its connections. But a firewall or a proxy can close those of a living leader too. So the core is told
 * only if the leader does not answer on a new connection either. A paused or partitioned leader closes nothing.
 */
export class FailureDetector {
  readonly #member: WatchingMember
  readonly #staggerTicks: number
  readonly #probed = new Set<NodeId>()

  constructor(member: WatchingMember, tickMs: number) {
    this.#member = member
    this.#staggerTicks = Math.ceil(STAGGER_MS / tickMs)
  }

  /** The stream on which `peer` sent AppendEntries has ended. Never rejects. */
  async streamEnded(peer: NodeId): Promise<void> {
    const { leadership, peers } = this.#member
    if (peer !== leadership.leaderId || this.#probed.has(peer)) return
    this.#probed.add(peer)
    // Without its address, nothing is known about it.
    const isAlive = (await peers.find(peer)?.probe(PROBE_TIMEOUT_MS)) ?? true
    this.#probed.delete(peer)
    if (isAlive || peers.replies.hasAppendStream(peer)) return
    this.#member.submit({ kind: 'peerDown', peer, staggerTicks: this.#staggerTicks })
  }
}
