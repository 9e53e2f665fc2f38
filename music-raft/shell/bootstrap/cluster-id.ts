import type { Term } from '../../raft/messages.ts'
import { CLUSTER } from '../entry-kinds.ts'
import type { LocalMember } from '../local-member.ts'
import type { Observer } from '../observer.ts'

/** The first leader sets the cluster id by a log entry. If two entries set it, the first one counts on all nodes. */
export class ClusterIdProposer implements Observer {
  readonly #member: LocalMember
  readonly #uuid: () => string
  #isLeader = false
  #isProposing = false

  constructor(member: LocalMember, uuid: () => string) {
    this.#member = member
    this.#uuid = uuid
  }

  leadershipChanged(term: Term | null): void {
    this.#isLeader = term !== null
    this.ticked()
  }

  /** It tries until the cluster has an id, because a leader that is transferring leadership refuses new entries. */
  ticked(): void {
    const member = this.#member
    if (member.membership.clusterId() !== '') member.observers.delete(this)
    else if (this.#isLeader && !this.#isProposing) void this.#propose()
  }

  async #propose(): Promise<void> {
    this.#isProposing = true
    const data = Buffer.from(this.#uuid(), 'latin1')
    await this.#member
      .request((requestId) => ({ kind: 'propose', requestId, command: CLUSTER, data }))
      .catch(() => undefined)
    this.#isProposing = false
  }
}
