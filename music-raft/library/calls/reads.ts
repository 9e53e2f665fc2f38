import { type Clock, sleep } from '../../../common/clock.ts'
import type { ReplicatedNode } from '../../shell/assembly.ts'
import { Refused } from '../../shell/requests/pending-requests.ts'
import { REQUEST_TIMEOUT_MS } from '../settings.ts'
import type { Call, Serve } from './call-queue.ts'

const POLL_MS = 10

export type Query = (state: unknown) => unknown

/**
 * Resolves when a read of this node's state is linearizable (§6.4). It gets the whole request timeout, whatever time its
 * callers have left: in a backlog the oldest never has much, so a slow read would never finish.
 */
export function catchUp(
  node: ReplicatedNode,
  clock: Clock,
  ms = REQUEST_TIMEOUT_MS,
): Promise<void> {
  return new Promise((resolve, reject) => {
    const cancel = clock.after(ms, () => reject(new Refused('readTimeout', null)))
    void node.read().then(resolve, reject).then(cancel)
  })
}

/**
 * Like `catchUp`, but the time does not run out while the node pauses for a snapshot: that is its own work, and ends by
 * itself.
 */
export async function catchUpPatiently(node: ReplicatedNode, clock: Clock): Promise<void> {
  const { member } = node
  const wasPaused = member.loop?.isPaused
  try {
    return await catchUp(node, clock)
  } catch (error) {
    if (!wasPaused && !member.loop?.isPaused) throw error
  }
  while (member.loop?.isPaused && !member.isEnded) await sleep(clock, POLL_MS)
  return catchUp(node, clock)
}

/**
 * Serves reads from this node's state alone. After a start they wait until it has replayed the entries that it knows to be
 * committed. Call it before the node starts.
 */
export function staleReads(
  node: ReplicatedNode,
  replica: { readonly state: unknown },
): Serve<Query> {
  const { member, disk } = node
  let replayTo = Number.POSITIVE_INFINITY
  node.observe({
    started: () => {
      replayTo = member.raft.commitIndex
    },
  })
  return async (batch) => {
    // The replay may have shown that the state is wrong.
    if (member.isEnded) throw new Error('this node has stopped')
    if (disk.identity.hasBegun && (member.loop?.lastApplied ?? 0) < replayTo) {
      throw new Error('this node is still replaying its log')
    }
    answerReads(batch, replica.state)
  }
}

export function answerReads(batch: readonly Call<Query>[], state: unknown): void {
  for (const { request: query, resolve, reject } of batch) {
    try {
      resolve(query(state))
    } catch (error) {
      reject(error)
    }
  }
}
