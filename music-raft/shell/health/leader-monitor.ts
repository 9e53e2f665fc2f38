import type { Clock } from '../../../common/clock.ts'
import type { Logger } from '../../../common/process/logger.ts'
import type { NodeId } from '../../raft/messages.ts'
import type { DivergenceGuard } from '../integrity/divergence.ts'
import { transferLeadership } from '../leadership.ts'
import type { LocalMember } from '../local-member.ts'
import type { Observer } from '../observer.ts'
import { leaderInputs, transferOf } from './hand-over.ts'
import { FOLLOWER_TROUBLES, type FollowerTrouble, troubleOf } from './overdue.ts'

export interface LeaderMonitorDependencies {
  readonly member: LocalMember
  readonly diskSpace: { readonly isFull: boolean }
  readonly check: Pick<DivergenceGuard, 'divergence' | 'proposeHash'>
  readonly log: Logger
  readonly clock: Clock
}

/** Makes a leader do what hand-over.ts decides, and logs when the trouble of a follower begins and ends. */
export class LeaderMonitor implements Observer {
  readonly #deps: LeaderMonitorDependencies
  readonly #logged = new Map<NodeId, FollowerTrouble | null>()
  #displacedSince: number | null = null
  #transferAt = Number.NEGATIVE_INFINITY

  constructor(deps: LeaderMonitorDependencies) {
    this.#deps = deps
  }

  leaderChanged(): void {
    this.#logged.clear()
    this.#displacedSince = null
    // The writes that a paused node has taken as the leader would wait until the pause ends. A retry is answered sooner.
    const { loop, leadership, requests, log } = this.#deps.member
    if (loop?.isPaused && leadership.role !== 'leader') requests.covered(log.lastIndex)
  }

  leadershipChanged(): void {
    this.ticked()
  }

  ticked(): void {
    const { member, diskSpace, check, clock } = this.#deps
    const { loop, leadership, requests } = member
    if (loop === null || leadership.role !== 'leader') return
    const facts = member.facts()
    // The others may be displaced too, and then nobody could be elected. So such a leader only tries a transfer.
    const inputs = member.isDisplaced ? [] : leaderInputs(facts, loop.savingTicks)
    for (const input of inputs) loop.submit(input)
    this.#displacedSince = member.isDisplaced ? (this.#displacedSince ?? clock.now()) : null
    const displacedMs = clock.now() - (this.#displacedSince ?? clock.now())
    for (const peer of facts.raft.peers) this.#logChange(peer.id, troubleOf(peer, facts))
    const hasDiverged = check.divergence !== null
    const pausedMs = requests.hasWrites ? loop.pausedForMs : 0
    const isDiskFull = diskSpace.isFull
    const transfer = transferOf(facts, { isDiskFull, hasDiverged, pausedMs, displacedMs })
    if (transfer === null || clock.now() < this.#transferAt) return
    this.#transferAt = Number.POSITIVE_INFINITY
    const { timeoutMs, retryMs, except } = transfer
    void transferLeadership(member, leadership, clock, timeoutMs, except).then(() => {
      this.#transferAt = clock.now() + (leadership.role === 'leader' ? retryMs : 0)
      if (hasDiverged) check.proposeHash()
    })
  }

  #logChange(peer: NodeId, trouble: FollowerTrouble | null): void {
    if (trouble === (this.#logged.get(peer) ?? null)) return
    this.#logged.set(peer, trouble)
    const { member, log } = this.#deps
    const fields = { peer: String(peer), trouble }
    const finds = `Node ${member.id} finds that Node ${peer}`
    if (trouble === null) log.info(fields, `${finds} keeps up again`)
    else log.warn(fields, `${finds} ${FOLLOWER_TROUBLES[trouble]}`)
  }
}
