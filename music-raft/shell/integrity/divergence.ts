import type { Clock } from '../../../common/clock.ts'
import type { Logger } from '../../../common/process/logger.ts'
import type { Entry, LogIndex, Term } from '../../raft/messages.ts'
import { CHECK } from '../entry-kinds.ts'
import { transferLeadership } from '../leadership.ts'
import type { LocalMember } from '../local-member.ts'
import type { Observer } from '../observer.ts'
import type { StateMachine } from '../state-machine.ts'
import type { IdentityFile } from '../storage/identity-file.ts'
import { type Comparison, StateCheck } from './state-check.ts'

/** A diverged leader offers its leadership this often, and for at most this long. */
const OFFER_MS = 3000

export interface DivergenceDependencies {
  readonly member: LocalMember
  readonly machine: Pick<StateMachine<unknown>, 'stateHash'>
  readonly identity: IdentityFile
  readonly log: Logger
  readonly clock: Clock
}

/**
 * The leader puts the hashes of its state into the log. A node whose hash differs has diverged, also after a restart,
 * until it agrees with the hash of another node. Meanwhile it is not ready and avoids leadership, as with a full disk.
 * It still votes and campaigns: if the old leader was the one that was wrong, all the others have diverged from it.
 */
export class DivergenceGuard implements Observer {
  readonly #deps: DivergenceDependencies
  readonly #check: StateCheck
  #isLeader = false
  #offerAt = Number.NEGATIVE_INFINITY
  /** A leadership transfer blocks writes, so its target must already have this recently committed entry. */
  #offerIndex: LogIndex = 0

  constructor(deps: DivergenceDependencies) {
    const { member, machine, identity, log } = deps
    const { comparison, diverged } = identity.current
    this.#deps = deps
    this.#check = new StateCheck(member.id, machine, comparison)
    if (this.#check.divergence !== null) this.#report(this.#check.divergence)
    else if (diverged) {
      log.warn(
        `Node ${member.id} has diverged from a leader under an older release. It serves unless a new comparison differs.`,
      )
    }
  }

  /** Why this node must not serve. null: it may. The only voter always may, because no other node could. */
  get divergence(): Comparison | null {
    const { id, membership } = this.#deps.member
    const { voters } = membership.configuration
    return voters.length === 1 && voters[0]?.id === id ? null : this.#check.divergence
  }

  leadershipChanged(term: Term | null): void {
    this.#isLeader = term !== null
    if (!this.#isLeader) return
    this.#offerIndex = this.#deps.member.loop?.lastApplied ?? 0
    if (this.divergence === null) this.#proposeHash()
    else void this.#offerLeadership()
  }

  applied(entry: Entry): void {
    const check = this.#check
    const { latest, verdict, divergence } = check
    check.applied(entry)
    if (check.latest !== latest) this.#proposeHash()
    if (check.verdict === verdict || check.verdict === null) return
    const { member, identity, log } = this.#deps
    identity.update({ diverged: check.divergence !== null, comparison: check.verdict })
    void identity.save()
    if (divergence === null) this.#report(check.verdict)
    else if (check.divergence === null) {
      log.info(`Node ${member.id} agrees with the leader again, after log[${check.verdict.index}]`)
    }
  }

  ticked(): void {
    if (!this.#isLeader || this.divergence === null) return
    if (this.#deps.clock.now() >= this.#offerAt) void this.#offerLeadership()
  }

  /** Try the transfer before proposing the hash: after it, correct followers would count as diverged and refuse to lead. */
  async #offerLeadership(): Promise<void> {
    const { member, clock } = this.#deps
    const { peers, commitIndex } = member.raft
    const behind = peers.filter((peer) => peer.matchIndex < this.#offerIndex).map(({ id }) => id)
    this.#offerIndex = commitIndex
    this.#offerAt = Number.POSITIVE_INFINITY
    await transferLeadership(member, member.leadership, clock, OFFER_MS, behind)
    this.#offerAt = clock.now() + OFFER_MS
    this.#proposeHash()
  }

  #proposeHash(): void {
    const { latest: data } = this.#check
    if (!this.#isLeader || data === null) return
    this.#deps.member.loop?.submit({ kind: 'propose', requestId: 0, command: CHECK, data })
  }

  #report({ index, own, leader }: Comparison): void {
    const { member, log } = this.#deps
    log.fatal(
      { index, own, leader },
      `Node ${member.id} DIVERGED: its state after log[${index}] has the hash ${own}, but the leader's state has ${leader}; stop this node, keep its data for a report, and start it with an empty DATA_DIR. If most nodes say this, do that to the leader instead`,
    )
  }
}
