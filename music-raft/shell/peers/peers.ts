import type { Logger } from '../../../common/process/logger.ts'
import { isUnresolved } from '../../../common/process/name-lookups.ts'
import { hostOf } from '../../../common/rpc/client.ts'
import type { LogFormatter } from '../../../common/rpc/logging.ts'
import type { Certificates } from '../../../common/tls/certificates.ts'
import type { Configuration, Member, Message, NodeId } from '../../raft/messages.ts'
import type { KnownMembers } from '../membership/known-members.ts'
import { Refused } from '../requests/pending-requests.ts'
import type { Proposal } from '../state-machine.ts'
import type { DiskLogPosition } from '../storage/identity.ts'
import type { SnapshotFile } from '../storage/snapshot-file.ts'
import type { ForwardResult, PositionInfo } from './network.ts'
import { Peer, type PeerListener } from './peer.ts'
import { ReplyStreams } from './reply-streams.ts'
import { isResponse } from './wire.ts'

export interface PeersOptions {
  readonly membership: KnownMembers
  readonly configured: readonly Member[]
  readonly snapshot: Pick<SnapshotFile, 'openChecked'>
  readonly log: Logger
  readonly formatter: LogFormatter
  readonly certificates: Certificates | null | undefined
  /** See PeerOptions. */
  readonly keepaliveMs: number
}

/** A removed member is still sent a few heartbeats, so that it learns that it was removed. */
const REMOVAL_GRACE_MS = 15_000

/** Sends the messages of the core: requests to each peer, and replies back on the stream of their request. See Transport. */
export class Peers {
  readonly replies = new ReplyStreams()
  /** It is told what the peers answer. */
  protected listener: PeerListener = { submit: () => undefined, replaceSnapshot: () => undefined }
  readonly #options: PeersOptions
  readonly #addresses = new Map<NodeId, string>()
  readonly #peers = new Map<NodeId, Peer>()
  #isDisconnected = false
  #members: ReadonlySet<NodeId>
  #leaving: NodeJS.Timeout | null = null

  constructor(options: PeersOptions) {
    this.#options = options
    for (const { id, address } of options.configured) this.#addresses.set(id, address)
    this.#members = new Set(this.#addresses.keys())
  }

  /** Takes the addresses of a new configuration. Removed members stay reachable for a while. */
  reconfigure({ voters, learners }: Configuration): void {
    const members = [...voters, ...learners]
    for (const { id, address } of members) {
      if (!this.#options.membership.hasAddressOverride(id)) this.#addresses.set(id, address)
    }
    this.#members = new Set(members.map(({ id }) => id))
    this.#leaving ??= setTimeout(() => this.#closeRemoved(), REMOVAL_GRACE_MS).unref()
  }

  /** Closes the connections to removed members. */
  #closeRemoved(): void {
    this.#leaving = null
    for (const [id, peer] of this.#peers) {
      if (this.#members.has(id)) continue
      peer.close()
      this.#peers.delete(id)
    }
  }

  send(message: Message): void {
    if (isResponse(message)) {
      this.replies.send(message, this.#options.membership)
      return
    }
    const peer = this.find(message.to)
    if (peer === null) this.listener.submit({ kind: 'unreachable', peer: message.to })
    else peer.send(message)
  }

  forward(leader: NodeId, write: Proposal, timeoutMs: number): Promise<ForwardResult> {
    const { method, command, data, brief, triedFrom, trace } = write
    const fields = { method, command, data, brief, triedFrom }
    const sent = this.find(leader)?.forward(trace ? { ...fields, trace } : fields, timeoutMs)
    return sent ?? Promise.reject(new Refused('notLeader', null))
  }

  /** null: its address is not known, or this node has disconnected. */
  find(id: NodeId): Peer | null {
    const address = this.#addresses.get(id)
    if (address === undefined || this.#isDisconnected) return null
    const known = this.#peers.get(id)
    if (known?.address === address) return known
    known?.close()
    const peer = new Peer({ ...this.#options, id, address, listener: this.listener })
    this.#peers.set(id, peer)
    return peer
  }

  unresolved(): string[] {
    return [...this.#peers.values()].map(({ address }) => hostOf(address)).filter(isUnresolved)
  }

  leaderIs(id: NodeId): void {
    for (const [other, peer] of this.#peers) if (other !== id) peer.leaderGone()
  }

  async position(
    id: NodeId,
    timeoutMs: number,
    own: DiskLogPosition | null = null,
  ): Promise<PositionInfo | null> {
    try {
      return (await this.find(id)?.position(timeoutMs, own)) ?? null
    } catch (error) {
      // That is a defect here. Taken for a dead peer, it would make the start wait for ever, and say nothing.
      if (error instanceof TypeError) throw error
      return null
    }
  }

  /** Closes all connections, for good. */
  protected disconnect(): void {
    this.#isDisconnected = true
    if (this.#leaving !== null) clearTimeout(this.#leaving)
    for (const peer of this.#peers.values()) peer.close()
    this.#peers.clear()
  }
}
