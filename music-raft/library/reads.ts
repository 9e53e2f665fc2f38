import type { Clock } from '../../common/clock.ts'
import type { ReplicatedNode } from '../shell/assembly.ts'
import { Refused } from '../shell/pending-requests.ts'
import type { Call } from './call-queue.ts'

export type Query = (state: unknown) => unknown

/** Resolves when a read of this node's state is linearizable (§6.4). Rejects at the time `until`, at the latest. */
export function catchUp(node: ReplicatedNode, clock: Clock, until: number): Promise<void> {
  return new Promise((resolve, reject) => {
    const cancel = clock.after(Math.max(0, until - clock.now()), () =>
      reject(new Refused('readTimeout', null)),
    )
    void node.read().then(resolve, reject).then(cancel)
  })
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
