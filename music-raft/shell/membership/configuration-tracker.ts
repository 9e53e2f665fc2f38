import { decodeConfiguration } from '../../raft/configuration.ts'
import { CONFIG, type Configuration, type Entry, type LogIndex } from '../../raft/messages.ts'
import type { RaftEvent } from '../../raft/ready.ts'
import type { Status } from '../../raft/status.ts'
import { CLUSTER } from '../entry-kinds.ts'
import type { LocalMember } from '../local-member.ts'
import type { LeaderEvent, Observer } from '../observer.ts'
import type { Transport } from '../peers/network.ts'
import type { IdentityFile } from '../storage/identity-file.ts'

/** Keeps the KnownMembers and the transport up to date with the core: the cluster id, the members, and the leader. */
export class ConfigurationTracker implements Observer {
  readonly #member: LocalMember
  readonly #transport: Pick<Transport, 'reconfigure' | 'leaderIs'>
  readonly #identity: IdentityFile
  /** Entries up to here may be older than the settings. While a new disk is being filled, all may be. */
  #pastIndex: LogIndex = Number.POSITIVE_INFINITY

  constructor(
    member: LocalMember,
    transport: Pick<Transport, 'reconfigure' | 'leaderIs'>,
    identity: IdentityFile,
  ) {
    this.#member = member
    this.#transport = transport
    this.#identity = identity
  }

  /** Initializes from the state that the core has loaded from disk. */
  restored({ recovering, lastIndex, configuration }: Status): void {
    this.#member.membership.outdated = this.#identity.current.outdated
    if (!recovering) this.#pastIndex = lastIndex
    this.#reconfigure(configuration)
  }

  started(): void {
    this.#member.membership.acceptsClusterId = true
  }

  leaderChanged({ leaderId }: LeaderEvent): void {
    if (leaderId !== null) this.#transport.leaderIs(leaderId)
  }

  event(event: RaftEvent): void {
    if (event.kind === 'configChanged') this.#reconfigure(event.configuration)
    if (event.kind === 'recovered' && event.id === this.#member.id) {
      this.#pastIndex = this.#member.log.lastIndex
    }
  }

  applied({ command, data, index }: Entry): void {
    if (command === CLUSTER) this.#member.membership.join(Buffer.from(data).toString('latin1'))
    if (command === CONFIG && index > this.#pastIndex) this.#noteAdded(data)
  }

  #reconfigure(configuration: Configuration): void {
    this.#member.membership.configuration = configuration
    this.#transport.reconfigure(configuration)
  }

  /** Every node that is added begins as a learner. */
  #noteAdded(data: Uint8Array): void {
    const { membership } = this.#member
    for (const learner of decodeConfiguration(data)?.learners ?? []) membership.added(learner)
    this.#transport.reconfigure(membership.configuration)
    this.#identity.update({ outdated: membership.outdated })
    void this.#identity.save()
  }
}
