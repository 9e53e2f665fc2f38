import type { Clock } from '../../common/clock.ts'
import { transferLeadership } from './leadership.ts'
import type { ClusterMember } from './member.ts'
import type { Observer } from './observer.ts'
import { type StallSettings, troubleOf } from './stall.ts'

/** A small state takes long only on a busy machine, and is seldom worth a change of the leader. */
const HAND_OVER_AFTER_MS = { small: 1000, large: 250 }
const LARGE_BYTES = 64 * 1024 * 1024
const TRANSFER_TIMEOUT_MS = 1000
/** If all others have refused, for example because they pause too, they are asked again after this time. */
const RETRY_MS = 250

/**
 * While a node streams a snapshot, it applies no entries (`ReadyLoop.pause`). It still votes, stores entries and sends
 * heartbeats, so a paused follower holds up only its own reads. A paused leader could answer no write of any node. So it
 * hands leadership over when writes wait for it. A paused node refuses to take it (endpoint.ts).
 */
export class PauseHandOver implements Observer {
  readonly #member: ClusterMember
  readonly #settings: StallSettings
  readonly #clock: Clock
  #nextAt = Number.NEGATIVE_INFINITY

  constructor(member: ClusterMember, settings: StallSettings, clock: Clock) {
    this.#member = member
    this.#settings = settings
    this.#clock = clock
  }

  ticked(): void {
    const member = this.#member
    const { loop, leadership, requests } = member
    if (!loop?.isPaused || leadership.role !== 'leader') return
    const size = (member.raft.snapshot?.size ?? 0) < LARGE_BYTES ? 'small' : 'large'
    if (loop.pausedForMs < HAND_OVER_AFTER_MS[size]) return
    if (!requests.hasWrites || this.#clock.now() < this.#nextAt) return
    this.#nextAt = Number.POSITIVE_INFINITY
    // A follower in trouble would cost a failed election or a long transfer, and the pause ends by itself.
    const unfit = member.raft.peers
      .filter((peer) => troubleOf(peer, this.#settings) !== null)
      .map(({ id }) => id)
    void transferLeadership(member, leadership, this.#clock, TRANSFER_TIMEOUT_MS, unfit).then(
      () => {
        this.#nextAt = this.#clock.now() + RETRY_MS
      },
    )
  }

  /** The writes that this node has taken as the leader would wait until the pause ends. A retry is answered sooner. */
  leaderChanged(): void {
    const { loop, leadership, requests, log } = this.#member
    if (loop?.isPaused && leadership.role !== 'leader') requests.covered(log.lastIndex)
  }
}
