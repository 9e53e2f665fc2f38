import type { Logger } from '../../../common/process/logger.ts'
import type { Entry, Term } from '../../raft/messages.ts'
import { CHECK } from '../entry-kinds.ts'
import type { LocalMember } from '../local-member.ts'
import type { Observer } from '../observer.ts'
import type { StateMachine } from '../state-machine.ts'
import type { IdentityFile } from '../storage/identity-file.ts'
import type { ReplayCheck } from './replay-check.ts'
import { type Comparison, StateCheck } from './state-check.ts'

export interface DivergenceDependencies {
  readonly member: LocalMember
  readonly machine: Pick<StateMachine<unknown>, 'stateHash'>
  readonly identity: IdentityFile
  readonly replay: ReplayCheck | null
  readonly log: Logger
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

  constructor(deps: DivergenceDependencies) {
    const { member, machine, identity, log } = deps
    const { comparison, diverged } = identity.current
    this.#deps = deps
    this.#check = new StateCheck(member.id, machine, comparison)
    if (this.#check.divergence !== null) this.#report(this.#check.divergence)
    else if (diverged) {
      log.warn(
        `Node ${member.id} is marked as diverged, but its disk does not hold the comparison. It serves unless a new comparison differs.`,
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
    if (this.divergence === null) this.proposeHash()
  }

  applied(entry: Entry): void {
    // The last run has made this comparison. If it differed now, the mark would switch off the check of the replay.
    if (entry.command === CHECK && this.#deps.replay?.isPending) return
    const check = this.#check
    const { latest, verdict, divergence } = check
    check.applied(entry)
    if (check.latest !== latest) this.proposeHash()
    if (check.verdict === verdict || check.verdict === null) return
    const { member, identity, log } = this.#deps
    identity.update({ diverged: check.divergence !== null, comparison: check.verdict })
    void identity.save()
    if (divergence === null) this.#report(check.verdict)
    else if (check.divergence === null) {
      log.info(`Node ${member.id} agrees with the leader again, after log[${check.verdict.index}]`)
    }
  }

  /** A diverged leader first tries a transfer: after its hash, correct followers count as diverged and refuse to lead. */
  proposeHash(): void {
    const { latest: data } = this.#check
    if (!this.#isLeader || data === null) return
    this.#deps.member.loop?.submit({ kind: 'propose', requestId: 0, command: CHECK, data })
  }

  #report({ index, own, leader }: Comparison): void {
    const { member, log } = this.#deps
    log.fatal(
      { index, own, leader, alarm: 'divergence' },
      `Node ${member.id} DIVERGED: its state after log[${index}] has the hash ${own}, but the leader's state has ${leader}; stop this node, keep its data for a report, and start it with an empty DATA_DIR. If most nodes say this, do that to the leader instead`,
    )
  }
}
