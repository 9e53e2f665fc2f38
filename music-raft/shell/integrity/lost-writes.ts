import type { Clock } from '../../../common/clock.ts'
import { CorruptLog } from '../../../common/disk/storage-errors.ts'
import type { Logger } from '../../../common/process/logger.ts'
import { RUN_DOCTOR } from '../../../common/run-doctor.ts'
import type { Entry, LogIndex, LogPosition, Message } from '../../raft/messages.ts'
import type { Status } from '../../raft/status.ts'
import { malformed } from '../../raft/validate.ts'
import type { LocalMember } from '../local-member.ts'
import type { Observer } from '../observer.ts'
import type { Identity } from '../storage/identity.ts'
import type { IdentityFile } from '../storage/identity-file.ts'
import { LogDigests } from './log-digests.ts'

/** While entries are committed, the last one is saved this often. */
const SAVE_INTERVAL_MS = 1000
const CAUSE = `Another node has voted with an older copy of its disk. ${RUN_DOCTOR}`

export interface LostWriteDependencies {
  readonly member: Pick<LocalMember, 'id' | 'log'> & {
    readonly raft: Pick<Status, 'commitIndex'>
    readonly loop: Pick<Status, 'lastApplied'> | null
    readonly leadership: Pick<LocalMember['leadership'], 'term' | 'leaderId'>
    readonly membership: Pick<LocalMember['membership'], 'isMember'>
  }
  readonly identity: Pick<IdentityFile, 'current' | 'update' | 'track' | 'save'>
  readonly log: Pick<Logger, 'error'>
  readonly clock: Pick<Clock, 'now'>
  fatal(error: unknown): void
}

/**
 * Detects that the cluster has lost a committed entry. That happens if a stale copy of a disk votes while all nodes that
 * know better are down (stale-disk-detector.ts). When such a node returns, a message of the leader proves the loss:
 * - The leader's log has another term in the place of an entry that this node has seen committed. An ordinary failover
 *   replaces only entries that were not committed.
 * - The leader answers a read with an index before that entry.
 * - Both logs have the same term at an index, and other entries up to there (log-digests.ts).
 *
 * If the leader can overwrite the lost entries, the node reports them and goes on. Otherwise it would serve another
 * history than the leader, so it ends. There is no proof if the leader sends a snapshot that ends after the entries.
 */
export class LostWriteDetector implements Observer {
  readonly #deps: LostWriteDependencies
  /** The last entry that this node has seen committed. */
  #committed: LogPosition
  /** It was seen in this term or an earlier one. The hard state on the disk may be older than the identity. */
  readonly #committedInTerm: number
  /** The last ReadIndex that was sent, and what was committed then. */
  #read = { sequence: 0, committedIndex: 0 }
  #digests: LogDigests | null = null
  #savedIndex: LogIndex
  #nextSaveAt = Number.NEGATIVE_INFINITY
  #hasEnded = false

  constructor(deps: LostWriteDependencies) {
    this.#deps = deps
    const {
      committed = { term: 0, index: 0 },
      committedInTerm = 0,
      lostWrite,
    } = deps.identity.current
    this.#committed = committed
    this.#committedInTerm = committedInTerm
    this.#savedIndex = committed.index
    if (lostWrite !== undefined) deps.log.error(lostWriteText(lostWrite))
  }

  started(): void {
    const { member, identity } = this.#deps
    const digests = new LogDigests(member.log, identity.current.logDigest)
    this.#digests = digests
    identity.track(() => {
      const applied = this.#positionAt(member.loop?.lastApplied ?? 0)
      const digest = digests.at(applied)
      return {
        committed: this.#committed,
        committedInTerm: Math.max(this.#committedInTerm, member.leadership.term),
        logDigest: digest === null ? undefined : { ...applied, ...digest },
      }
    })
  }

  applied({ term, index }: Entry): void {
    // After a restart, old entries are applied again.
    if (index > this.#committed.index) this.#committed = { term, index }
  }

  ticked(): void {
    const { clock, identity } = this.#deps
    if (this.#committed.index === this.#savedIndex || clock.now() < this.#nextSaveAt) return
    this.#savedIndex = this.#committed.index
    this.#nextSaveAt = clock.now() + SAVE_INTERVAL_MS
    void identity.save({ isRoutine: true })
  }

  /** Every message of the core passes here before it is sent. */
  outgoing(message: Message): Message {
    // The response to a repeated request may be the one to its first copy. An older request can come between the copies.
    if (message.type === 'ReadIndex' && message.sequence > this.#read.sequence) {
      this.#read = { sequence: message.sequence, committedIndex: this.#committed.index }
    }
    return this.#digests?.stamped(message) ?? message
  }

  /** Checks a message before the core gets it. False: the core must not get it, and the node ends. */
  admits(message: Message): boolean {
    const digests = this.#digests
    if (digests === null || this.#hasEnded) return false
    const theirs = digests.ofSender(message)
    const verdict = theirs === null ? 'same' : digests.compare(theirs)
    const lacksCommitted = this.#lacksCommitted(message)
    if ((verdict === 'same' && !lacksCommitted) || !this.#isFromLeader(message)) return true
    if (theirs !== null && verdict === 'different') return this.#fork(theirs)
    if (theirs !== null) digests.adopt(theirs)
    return !lacksCommitted || this.#lose(message)
  }

  /** Whether the sender's log cannot hold the last committed entry. The terms in a log never decrease. */
  #lacksCommitted(message: Message): boolean {
    const committed = this.#committed
    switch (message.type) {
      case 'AppendEntries': {
        const { prevLogTerm: term, prevLogIndex: index, entries } = message
        if (excludes(committed, { term, index })) return true
        return index < committed.index && entries.some((entry) => excludes(committed, entry))
      }
      case 'InstallSnapshot': {
        const { lastIncludedTerm: term, lastIncludedIndex: index } = message.snapshot
        return excludes(committed, { term, index })
      }
      case 'ReadIndexResponse': {
        // The index is of an entry of the leader's term, and includes all that was committed when we asked (§6.4).
        const { success, sequence, term, readIndex: index } = message
        const isBehind = sequence === this.#read.sequence && index < this.#read.committedIndex
        return success && (isBehind || excludes(committed, { term, index }))
      }
      default:
        return false
    }
  }

  /** Otherwise one message of a non-member could end every node. */
  #isFromLeader(message: Message): boolean {
    const { id, leadership, membership } = this.#deps.member
    if (!membership.isMember(message.from) || malformed(id, message) !== null) return false
    // A leader of an earlier term need not have the entry, and the core ignores a second leader of this term.
    if (message.term < Math.max(leadership.term, this.#committedInTerm)) return false
    return message.term > leadership.term || (leadership.leaderId ?? message.from) === message.from
  }

  /** The leader lacks the last committed entry. Returns like `admits`. */
  #lose(message: Message): boolean {
    const lost = this.#committed
    if (message.term === lost.term) return this.#fork(lost)
    this.#report(lost, lostWriteText(lost))
    // The log can be overwritten. A state that includes the entry cannot.
    const { commitIndex } = this.#deps.member.raft
    if (commitIndex >= lost.index) {
      return this.#end(
        new CorruptLog('the state of this node', null, 'it includes the lost writes'),
      )
    }
    // The state may still include earlier entries that are lost too.
    this.#committed = this.#positionAt(commitIndex)
    this.#read.committedIndex = Math.min(this.#read.committedIndex, commitIndex)
    return this.admits(message)
  }

  /** A term has had two leaders. Raft cannot tell their entries apart, so this disk is of no use to the cluster. */
  #fork({ term, index }: LogPosition): false {
    const lost = this.#committed.index > index ? this.#committed : { term, index }
    const what = `the leader's log differs from this node's at or before entry ${index} of term ${term}`
    this.#deps.identity.update({ forked: true })
    this.#report(lost, `Acknowledged writes are lost: ${what}. ${CAUSE}`)
    return this.#end(forkedError())
  }

  #report(lostWrite: LogPosition, text: string): void {
    const { identity, log } = this.#deps
    if (identity.current.lostWrite !== undefined) return
    identity.update({ lostWrite })
    log.error(text)
    void identity.save()
  }

  #end(error: Error): false {
    const { identity, fatal } = this.#deps
    this.#hasEnded = true
    void identity.save().then(() => fatal(error))
    return false
  }

  #positionAt(index: LogIndex): LogPosition {
    return { term: this.#deps.member.log.term(index) ?? 0, index }
  }
}

/** Throws CorruptLog if the disk holds another history than its cluster. As a leader it would end all other nodes. */
export function checkNotForked({ forked, lostWrite }: Identity, log: Pick<Logger, 'error'>): void {
  if (forked !== true) return
  if (lostWrite !== undefined) log.error(lostWriteText(lostWrite))
  throw forkedError()
}

function forkedError(): CorruptLog {
  return new CorruptLog('the state of this node', null, 'it is of another history than its cluster')
}

function lostWriteText({ term, index }: LogPosition): string {
  return `Acknowledged writes are lost: this node saw entry ${index} of term ${term} committed, and a later leader does not have it. ${CAUSE}`
}

/** Whether a log with the entry `other` cannot hold the entry `committed`. */
function excludes(committed: LogPosition, other: LogPosition): boolean {
  if (committed.index === 0) return false
  return (
    (other.index <= committed.index && other.term > committed.term) ||
    (other.index >= committed.index && other.term < committed.term)
  )
}
