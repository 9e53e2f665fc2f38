import type { Clock } from '../../common/clock.ts'
import { writeIdentity } from '../../common/identity.ts'
import type { FileSystem } from '../../common/record-log/file-system.ts'
import { DiskFull, OlderCopy, TooManyOpenFiles } from '../../common/storage-errors.ts'
import type { LogIndex, Message, NodeId, Position, Term } from '../raft/messages.ts'
import type { Status } from '../raft/status.ts'
import type { Answer } from './peers/peer.ts'
import type { Peers } from './peers/peers.ts'
import type { Disk } from './storage/disk.ts'
import type { Identity, Place } from './storage/identity.ts'

/** What a node tells another one about its disk. */
export type Known = Pick<Answer, 'isReplaced' | 'knownTerm' | 'knownIndex'>

export const NOTHING_KNOWN: Known = { isReplaced: false, knownTerm: 0, knownIndex: 0 }

export interface KnownDisksParts {
  readonly disk: Pick<Disk, 'directory' | 'identity' | 'storage'>
  readonly fileSystem: FileSystem | undefined
  readonly peers: Pick<Peers, 'position'>
  readonly clock: Clock
  status(): Pick<Status, 'configuration' | 'lastApplied'>
  fatal(error: unknown): void
}

/** A start waits this long for nodes that may be down. */
const START_WITHIN_MS = 1000
const ANSWER_WITHIN_MS = 5000
/** While the log grows, a node tells the others so this often, and saves what it has heard. */
const ROUND_MS = 2000
/** Of each node, this many disks are remembered that were replaced. */
const MOST_REPLACED = 100
/** Stands for a disk whose node has confirmed entries, but has not told its name yet. */
export const UNNAMED = '?'

/**
 * Recognises a disk that does not hold what its node has promised:
 * 1. Node 3 confirms an entry. With it the entry is on a majority, and a client is told that it is safe.
 * 2. Somebody puts an older copy of its disk back, or an old disk in whose place another one was used meanwhile.
 * 3. Node 3 votes for a candidate that lacks the entry, and the entry is lost.
 *
 * So each node remembers how far the log of every other one reaches, and on which disk. The leader knows that from each
 * confirmation, and all nodes tell it to each other every few seconds. A node that starts asks the others. If one of them
 * knows of more than its disk holds, it ends before it votes. If nobody who knows better can be reached, it cannot be
 * recognised: a cluster must work without some of its nodes.
 *
 * Places are compared by their terms first. In one term, a follower never drops an entry that it has confirmed.
 */
export class KnownDisks {
  readonly #parts: KnownDisksParts
  readonly #heard: Map<NodeId, Identity['heard'][string]>
  /** The nodes that did not answer at the start, and the second question to them, while that is under way. */
  readonly #missed = new Map<NodeId, Promise<void> | null>()
  /** What the others were told in the last round. */
  #told = ''
  #roundAt = 0
  #saved = ''
  #saving: Promise<void> = Promise.resolve()

  constructor(parts: KnownDisksParts) {
    this.#parts = parts
    const heard = Object.entries(parts.disk.identity.heard)
    this.#heard = new Map(heard.map(([id, place]) => [Number(id), place]))
  }

  /** Asks the other members before this one takes part. Rejects with OlderCopy. */
  async ask(): Promise<void> {
    const asking = this.#others.map(async (id) => {
      if (!(await this.#tell(id, START_WITHIN_MS))) this.#missed.set(id, null)
    })
    await Promise.all(asking)
  }

  /**
   * Calls `take` when a request of this node may be handled. One that did not answer at the start is asked once more first.
   * Otherwise its term and its entries would hide that this disk is an older copy.
   */
  whenAsked(id: NodeId, take: () => void): void {
    if (!this.#missed.has(id)) return take()
    const asking =
      this.#missed.get(id) ??
      this.#tell(id, ANSWER_WITHIN_MS).then(() => void this.#missed.delete(id))
    this.#missed.set(id, asking)
    asking.then(take).catch(this.#parts.fatal)
  }

  /** Notes what another node confirms. Messages also begin the rounds, so an idle node needs no timer for them. */
  received(message: Message): void {
    const { from, type, term } = message
    const { clock, disk } = this.#parts
    if (disk.storage.clusterId === '') return // nothing is acknowledged before the cluster has a name
    if (type === 'AppendEntriesResponse' && message.success && message.recovering === 0) {
      if (!this.#heard.has(from)) {
        this.#heard.set(from, { disk: UNNAMED, term, index: 0, replaced: [] })
      }
      this.#confirmed(from, term, message.matchIndex)
    }
    if (type === 'RequestVoteResponse' && message.voteGranted && !message.preVote) {
      this.#confirmed(from, term, 0)
    }
    if (this.#roundAt <= clock.now()) this.#round()
  }

  #round(): void {
    const { clock, fatal } = this.#parts
    this.#roundAt = clock.now() + ROUND_MS
    void this.save()
    const place = JSON.stringify(this.#place)
    if (place === this.#told) return
    this.#told = place
    for (const id of this.#others) this.#tell(id, ANSWER_WITHIN_MS).catch(fatal)
  }

  /** What this node has heard of another one. */
  of(id: NodeId): Place | undefined {
    return this.#heard.get(id)
  }

  /**
   * Another node tells how far its log reaches. Resolves with what this node has heard before. If the other does not know
   * the name of the cluster yet, it may be of another one, so nothing is remembered of it.
   */
  async hear(id: NodeId, place: Place, isOfThisCluster: boolean): Promise<Known> {
    const known = this.#heard.get(id)
    if (known?.replaced.includes(place.disk)) return { ...NOTHING_KNOWN, isReplaced: true }
    const isSame = known?.disk === place.disk || known?.disk === UNNAMED
    const answer = isSame
      ? { isReplaced: false, knownTerm: known.term, knownIndex: known.index }
      : NOTHING_KNOWN
    if (!isOfThisCluster) return answer
    // Another disk that reaches less far may be an old one, of which this node has never heard.
    if (known !== undefined && isBefore(place, known)) return answer
    const replaced = known === undefined || isSame ? [] : [known.disk]
    this.#heard.set(id, {
      ...place,
      replaced: [...(known?.replaced ?? []), ...replaced].slice(-MOST_REPLACED),
    })
    if (!isSame) await this.save()
    return answer
  }

  /** Writes the identity of the disk, if it has changed. If that is not possible now, the next call writes it. */
  save(): Promise<void> {
    const { disk, fileSystem, fatal } = this.#parts
    const write = async () => {
      const heard = Object.fromEntries(this.#heard)
      const identity = { ...disk.identity, cluster: disk.storage.clusterId, heard }
      const text = JSON.stringify(identity)
      if (text !== this.#saved) await writeIdentity(disk.directory, identity, fileSystem)
      this.#saved = text
    }
    this.#saving = this.#saving.then(write).catch((error: unknown) => {
      if (!(error instanceof DiskFull || error instanceof TooManyOpenFiles)) fatal(error)
    })
    return this.#saving
  }

  #confirmed(id: NodeId, term: Term, index: LogIndex): void {
    const known = this.#heard.get(id)
    if (known === undefined || !isBefore(known, { term, index })) return
    this.#heard.set(id, { ...known, term, index })
  }

  get #others(): NodeId[] {
    const { voters, learners } = this.#parts.status().configuration
    const { nodeId } = this.#parts.disk.identity
    return [...voters, ...learners].map(({ id }) => id).filter((id) => id !== nodeId)
  }

  /** Only applied entries count, because a leader may replace the others. null: this disk has promised nothing yet. */
  get #place(): Place | null {
    const { disk, status } = this.#parts
    const { reached } = disk.storage
    if (reached === null || reached.term === 0) return null
    const index = Math.min(reached.index, status().lastApplied)
    return { disk: disk.identity.disk, term: reached.term, index }
  }

  /** Tells a node how far this disk reaches, and hears what it knew. False: it does not answer. Rejects with OlderCopy. */
  async #tell(id: NodeId, withinMs: number): Promise<boolean> {
    const { peers, disk } = this.#parts
    const place = this.#place
    if (place === null) return true
    const answer = await peers.position(id, withinMs, place)
    if (answer === null) return false
    // Meanwhile this node may have confirmed more. So its disk is compared as it is now, and not as it was asked about.
    const now = disk.storage.reached ?? place
    const known = { term: answer.knownTerm, index: answer.knownIndex }
    if (answer.isReplaced || isBefore(now, known)) throw new OlderCopy()
    return true
  }
}

function isBefore(a: Position, b: Position): boolean {
  return a.term < b.term || (a.term === b.term && a.index < b.index)
}
