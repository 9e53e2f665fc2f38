import type { Clock } from '../../common/clock.ts'
import type { Logger } from '../../common/process/logger.ts'
import type { NodeId } from '../raft/messages.ts'
import type { ClusterMember } from './member.ts'
import type { Observer } from './observer.ts'
import { FOLLOWER_TROUBLES, type FollowerTrouble, type StallSettings, troubleOf } from './stall.ts'

const CHECK_MS = 1000

/** A leader logs when one of its followers gets into trouble, and when that is over. */
export class FollowerLog implements Observer {
  readonly #member: Pick<ClusterMember, 'raft' | 'leadership'>
  readonly #settings: StallSettings
  readonly #log: Logger
  readonly #clock: Pick<Clock, 'now'>
  readonly #logged = new Map<NodeId, FollowerTrouble | null>()
  #checkAt = Number.NEGATIVE_INFINITY

  constructor(
    member: Pick<ClusterMember, 'raft' | 'leadership'>,
    settings: StallSettings,
    log: Logger,
    clock: Pick<Clock, 'now'>,
  ) {
    this.#member = member
    this.#settings = settings
    this.#log = log
    this.#clock = clock
  }

  leaderChanged(): void {
    this.#logged.clear()
  }

  ticked(): void {
    if (this.#member.leadership.role !== 'leader' || this.#clock.now() < this.#checkAt) return
    this.#checkAt = this.#clock.now() + CHECK_MS
    const { id, peers } = this.#member.raft
    for (const peer of peers) {
      const trouble = troubleOf(peer, this.#settings)
      if (trouble === (this.#logged.get(peer.id) ?? null)) continue
      this.#logged.set(peer.id, trouble)
      const fields = { peer: String(peer.id), trouble }
      const finds = `Node ${id} finds that Node ${peer.id}`
      if (trouble === null) this.#log.info(fields, `${finds} keeps up again`)
      else this.#log.warn(fields, `${finds} ${FOLLOWER_TROUBLES[trouble]}`)
    }
  }
}
