import type { NodeId } from '../raft/messages.ts'
import type { PeerStatus } from '../raft/status.ts'
import type { ReadyLoop } from './loop.ts'
import { electionTimeoutMs, type NodeSettings, type Timing } from './settings.ts'

// A node is judged by the work that it has under way, not by its connections. Times are counted in ticks of the core,
// which leave out a pause of the process.

export type StallSettings = Timing & Pick<NodeSettings, 'requestTimeoutMs'>

type Work = Pick<ReadyLoop<unknown>, 'status' | 'savingForMs' | 'isPaused'>

/** For how many ticks requests have waited outside the core. */
export interface Waits {
  /** A write, for the leader to whom it was forwarded. */
  readonly forwardedTicks: number
  /** A call in a queue in front of the node, with all its attempts. */
  readonly queuedTicks: number
}

/** A shorter request timeout does not make a node under load count as broken. */
const MIN_STALL_MS = 5000
/** A node says that it is not ready a little before its requests time out. */
const READY_SHARE = 4 / 5
/**
 * A queued call waits for two batches. A leader that stays may need nearly 3 s for each (raft/step-down.ts), so with
 * the limit of one request, most nodes of a cluster that serves would not be ready.
 */
const QUEUED_MS = 5750

/** Work that has waited this many ticks is stalled: a request would have timed out. */
export function stallTicks(settings: StallSettings): number {
  const ms = Math.max(MIN_STALL_MS, settings.requestTimeoutMs, electionTimeoutMs(settings))
  return Math.ceil(ms / settings.tickMs)
}

/** Which work keeps this node from answering its clients in time, as a sentence. '': none does. */
export function stallOf(
  { status: raft, savingForMs, isPaused }: Work,
  { forwardedTicks, queuedTicks }: Waits,
  settings: StallSettings,
): string {
  // A node applies only what is on its own disk, so reads would have to wait for the disk.
  if (savingForMs > electionTimeoutMs(settings))
    return 'Its disk has finished no write for a while.'
  const { leaderId, configuration, commitIndex, savedIndex, lastApplied, lastIndex } = raft
  if (leaderId === null) return ''
  const limit = READY_SHARE * stallTicks(settings)
  if (raft.unansweredTicks >= limit) {
    const address = configuration.voters.find(({ id }) => id === leaderId)?.address
    return `Its requests get no answer from its leader, Node ${leaderId}${address ? ` at ${address}` : ''}.`
  }
  const queuedMs = Math.min(queuedTicks, raft.tick - raft.leaderSinceTick) * settings.tickMs
  if (raft.behindTicks < limit && raft.readTicks < limit && queuedMs < QUEUED_MS) {
    // A follower does not see the entries that its leader has yet to send.
    return forwardedTicks < limit
      ? ''
      : `Its leader, Node ${leaderId}, or the link to it, is too slow for its writes.`
  }
  if (isPaused) return 'It is writing a snapshot.'
  if (savedIndex < Math.min(commitIndex, lastIndex)) return 'Its disk is too slow for the writes.'
  if (lastApplied < commitIndex) return 'It applies the entries too slowly.'
  if (raft.role === 'leader') {
    const lacking = raft.peers.filter(({ matchIndex }) => matchIndex <= commitIndex)
    return commitIndex < lastIndex
      ? `No majority stores its entries in time: it waits for ${named(lacking)}.`
      : 'No majority answers it in time.'
  }
  const leader = `Node ${leaderId}`
  if (raft.leaderCommit > commitIndex) {
    return `It is behind its leader, ${leader}: the link between them, or its disk, is too slow.`
  }
  const requests = raft.readTicks < limit ? 'calls' : 'reads'
  return raft.behindTicks < limit
    ? `Its leader, ${leader}, or the link to it, is too slow for its ${requests}.`
    : `Its leader, ${leader}, commits no entries in time.`
}

function named(nodes: readonly { readonly id: NodeId }[]): string {
  return nodes.length === 0 ? 'its own disk' : nodes.map(({ id }) => `Node ${id}`).join(', ')
}

/** What a leader can find wrong with a follower, or with the link to it. */
export const FOLLOWER_TROUBLES = {
  silent: 'does not answer',
  cut_off: 'answers, but its own requests do not reach the leader',
  slow: 'is behind: the link to it, or its disk, is too slow',
} as const

export type FollowerTrouble = keyof typeof FOLLOWER_TROUBLES

export function troubleOf(peer: PeerStatus, settings: StallSettings): FollowerTrouble | null {
  const limit = stallTicks(settings)
  // One that has not answered in this term lacks the first entry of the term.
  if ((peer.silentTicks ?? peer.behindTicks) >= limit) return 'silent'
  if (peer.cutOff) return 'cut_off'
  return peer.behindTicks >= limit ? 'slow' : null
}
