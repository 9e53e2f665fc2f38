import type { Clock } from '../../../common/clock.ts'
import { OlderCopy } from '../../../common/disk/storage-errors.ts'
import { NO_CONFIGURATION } from '../../raft/configuration.ts'
import type { LogIndex, LogPosition, Message, NodeId, Term } from '../../raft/messages.ts'
import type { Status } from '../../raft/status.ts'
import type { Observer } from '../observer.ts'
import type { PositionInfo, Transport } from '../peers/network.ts'
import type { DiskLogPosition, Identity } from '../storage/identity.ts'
import type { IdentityFile } from '../storage/identity-file.ts'
import type { RaftStorage } from '../storage/raft-storage.ts'

/** What a node tells another one about its disk. */
export type KnownPosition = Pick<PositionInfo, 'isReplaced' | 'knownTerm' | 'knownIndex'>

export const NOTHING_KNOWN: KnownPosition = { isReplaced: false, knownTerm: 0, knownIndex: 0 }

export interface StaleDiskDetectorDependencies {
  readonly identity: IdentityFile
  readonly storage: Pick<RaftStorage, 'clusterId' | 'position'>
  readonly peers: Pick<Transport, 'position'>
  readonly clock: Clock
  fatal(error: unknown): void
}

type CoreStatus = () => Pick<Status, 'configuration' | 'lastApplied'>

/** A start waits this long for nodes that may be down. */
const STARTUP_TIMEOUT_MS = 1000
const RPC_TIMEOUT_MS = 5000
/** While the log grows, a node gossips its log position this often, and saves those of its peers. */
const GOSSIP_INTERVAL_MS = 2000
/** This many ids of replaced disks are kept for each node. */
const MAX_REPLACED = 100
/** Stands for a disk whose node has acknowledged entries, but has not sent its disk id yet. */
export const UNKNOWN_DISK = '?'

/**
 * Detects a rolled-back disk, one that lacks what its node has acknowledged:
 * 1. Node 3 acknowledges an entry. With it the entry is on a majority, and a client is told that it is committed.
 * 2. Somebody restores a stale copy of its disk, or puts back a disk that was replaced meanwhile.
 * 3. Node 3 votes for a candidate that lacks the entry, and the entry is lost.
 *
 * So each node remembers the log position and disk id of every peer. The leader learns them from each acknowledgement,
 * and all nodes gossip them every few seconds. A node that starts asks the others. If one of them knows of more than
 * its disk holds, it exits before it votes. If nobody who knows better can be reached, the rollback goes undetected: a
 * cluster must work without some of its nodes.
 *
 * Log positions are compared by their terms first. In one term, a follower never drops an entry that it has
 * acknowledged.
 */
export class StaleDiskDetector implements Observer {
  readonly #deps: StaleDiskDetectorDependencies
  readonly #positions: Map<NodeId, Identity['heard'][string]>
  /** The nodes that did not answer at the start, and the second request to them, while that is in flight. */
  readonly #missed = new Map<NodeId, Promise<void> | null>()
  /** The position gossiped in the last round. */
  #lastGossiped = ''
  #nextGossipAt = 0
  /** null until the node has a core. */
  #status: CoreStatus | null = null

  constructor(deps: StaleDiskDetectorDependencies) {
    this.#deps = deps
    const heard = Object.entries(deps.identity.current.heard)
    this.#positions = new Map(heard.map(([id, position]) => [Number(id), position]))
    deps.identity.track(() => ({ heard: Object.fromEntries(this.#positions) }))
  }

  /** Asks the other nodes before this one takes part. Rejects with OlderCopy. */
  async checkAtStartup(status: CoreStatus): Promise<void> {
    this.#status = status
    const checking = this.#others.map(async (id) => {
      if (!(await this.#exchange(id, STARTUP_TIMEOUT_MS))) this.#missed.set(id, null)
    })
    await Promise.all(checking)
  }

  /**
   * Calls `handle` when a request of this node may be handled. One that did not answer at the start is asked once more
   * first. Otherwise its term and its entries would hide that this disk was rolled back.
   */
  afterCheck(id: NodeId, handle: () => void): void {
    if (!this.#missed.has(id)) return handle()
    const checking =
      this.#missed.get(id) ??
      this.#exchange(id, RPC_TIMEOUT_MS).then(() => void this.#missed.delete(id))
    this.#missed.set(id, checking)
    checking.then(handle).catch(this.#deps.fatal)
  }

  /**
   * Notes what another node acknowledges. Messages also start the gossip rounds, so an idle node needs no timer for
   * them.
   */
  received(message: Message): void {
    const { from, type, term } = message
    const { clock, storage } = this.#deps
    if (storage.clusterId === '') return // nothing is acknowledged before the cluster has an id
    if (type === 'AppendEntriesResponse' && message.success && message.recovering === 0) {
      if (!this.#positions.has(from)) {
        this.#positions.set(from, { disk: UNKNOWN_DISK, term, index: 0, replaced: [] })
      }
      this.#acknowledged(from, term, message.matchIndex)
    }
    if (type === 'RequestVoteResponse' && message.voteGranted && !message.preVote) {
      this.#acknowledged(from, term, 0)
    }
    if (this.#nextGossipAt <= clock.now()) this.#gossip()
  }

  #gossip(): void {
    const { clock, identity, fatal } = this.#deps
    this.#nextGossipAt = clock.now() + GOSSIP_INTERVAL_MS
    void identity.save({ isRoutine: true })
    const position = JSON.stringify(this.#position)
    if (position === this.#lastGossiped) return
    this.#lastGossiped = position
    for (const id of this.#others) this.#exchange(id, RPC_TIMEOUT_MS).catch(fatal)
  }

  /** The last known log position of a peer. */
  positionOf(id: NodeId): DiskLogPosition | undefined {
    return this.#positions.get(id)
  }

  /**
   * Another node reports its log position. Resolves with the last one known here. If the other does not know the
   * cluster id yet, it may be of another one, so nothing is remembered of it.
   */
  async handlePosition(
    id: NodeId,
    position: DiskLogPosition,
    isOfThisCluster: boolean,
  ): Promise<KnownPosition> {
    const known = this.#positions.get(id)
    if (known?.replaced.includes(position.disk)) return { ...NOTHING_KNOWN, isReplaced: true }
    const isSame = known?.disk === position.disk || known?.disk === UNKNOWN_DISK
    const answer = isSame
      ? { isReplaced: false, knownTerm: known.term, knownIndex: known.index }
      : NOTHING_KNOWN
    // Until it is bootstrapped, the node writes its identity itself.
    if (!isOfThisCluster || this.#status === null) return answer
    // Another disk with an earlier position may be an old one that this node has never seen.
    if (known !== undefined && isBefore(position, known)) return answer
    const replaced = known === undefined || isSame ? [] : [known.disk]
    this.#positions.set(id, {
      ...position,
      replaced: [...(known?.replaced ?? []), ...replaced].slice(-MAX_REPLACED),
    })
    if (!isSame) await this.#deps.identity.save()
    return answer
  }

  #acknowledged(id: NodeId, term: Term, index: LogIndex): void {
    const known = this.#positions.get(id)
    if (known === undefined || !isBefore(known, { term, index })) return
    this.#positions.set(id, { ...known, term, index })
  }

  get #others(): NodeId[] {
    const { voters, learners } = this.#status?.().configuration ?? NO_CONFIGURATION
    // A copy from just after a recovery names no other member, though the awaited nodes may have joined since.
    const { nodeId, awaited = [] } = this.#deps.identity.current
    const members = [...voters, ...learners].map(({ id }) => id)
    return [...new Set([...members, ...awaited])].filter((id) => id !== nodeId)
  }

  /**
   * Only applied entries count, because a leader may replace the others. null: this node does not vote before it has
   * caught up. Term 0 is a position too: a copy from before the first election would vote a second time.
   */
  get #position(): DiskLogPosition | null {
    const { identity, storage } = this.#deps
    const { position: durable } = storage
    if (durable === null) return null
    const index = Math.min(durable.index, this.#status?.().lastApplied ?? 0)
    return { disk: identity.current.disk, term: durable.term, index }
  }

  /**
   * Sends a node this disk's log position, and gets the last one it knew. False: it does not answer. Rejects with
   * OlderCopy.
   */
  async #exchange(id: NodeId, timeoutMs: number): Promise<boolean> {
    const { peers, storage } = this.#deps
    const position = this.#position
    if (position === null) return true
    const answer = await peers.position(id, timeoutMs, position)
    if (answer === null) return false
    // Meanwhile this node may have acknowledged more. So its disk is compared as it is now, and not as it was asked
    // about.
    const now = storage.position ?? position
    const known = { term: answer.knownTerm, index: answer.knownIndex }
    if (answer.isReplaced || isBefore(now, known)) throw new OlderCopy()
    return true
  }
}

export function isBefore(a: LogPosition, b: LogPosition): boolean {
  return a.term < b.term || (a.term === b.term && a.index < b.index)
}
