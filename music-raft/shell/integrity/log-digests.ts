import { crc32c } from '@node-rs/crc32'
import type { LogDigest, LogIndex, LogPosition, Message, Term } from '../../raft/messages.ts'
import type { LogView } from '../../raft/node.ts'

/** The digest of a log up to one of its entries. */
export type DigestAt = LogPosition & LogDigest

/**
 * Raft relies on Log Matching (§3.5): two logs with the same term at an index are the same up to there. A rolled-back disk
 * can break that, because it can vote twice in a term. Then two leaders write different entries with the same terms and
 * indexes. So a leader sends a digest of its log with its messages, and a follower compares it with its own.
 *
 * A digest is the sum of the checksums of all entries after some committed index, usually 0. It depends on nothing but
 * the log, so two digests with the same start differ only if the logs differ. A node that lacks the first entries,
 * because a snapshot has replaced them, goes on from the digest that it has saved, or else from the leader's.
 */
export class LogDigests {
  readonly #log: LogView
  /** The index that the first items of both lists belong to. */
  #first: LogIndex = 0
  /** For each entry, the sum of the checksums up to it. Only the differences have a meaning. */
  #sums: number[] = []
  /** For each entry, its term. It shows when the core has replaced the entry. */
  #terms: (Term | null)[] = []
  /** Digests cover the entries after this index. */
  #after: LogIndex = 0
  /** The item of #sums for that index, which may be before the first one. */
  #base = 0

  constructor(log: LogView, saved?: DigestAt) {
    this.#log = log
    if (saved !== undefined) this.adopt(saved)
  }

  /** null: the log does not hold this entry, or its digests begin after it. */
  at({ term, index }: LogPosition): LogDigest | null {
    if (this.#log.term(index) !== term) return null
    this.#update()
    const sum = this.#sums[index - this.#first]
    if (sum === undefined || index < this.#after) return null
    return { after: this.#after, sum: (sum - this.#base) >>> 0 }
  }

  /** The message with the digest of this log, if it tells the receiver that their logs match. */
  stamped(message: Message): Message {
    const position = this.#positionOf(message)
    const logDigest = position && this.at(position)
    return logDigest ? ({ ...message, logDigest } as Message) : message
  }

  /** The sender's digest at the last entry that both logs hold with the same term. null: the message shows none. */
  ofSender(message: Message): DigestAt | null {
    if (!('logDigest' in message) || !message.logDigest) return null
    const position = this.#positionOf(message)
    if (position === null) return null
    const log = this.#log
    const { after } = message.logDigest
    let { sum } = message.logDigest
    let { term, index } = position
    for (const entry of message.type === 'AppendEntries' ? message.entries : []) {
      // Entries before the log cannot be compared, but a later one covers them.
      if (entry.index >= log.firstIndex - 1 && log.term(entry.index) !== entry.term) break
      sum = (sum + crc32c(entry.encoded)) >>> 0
      term = entry.term
      index = entry.index
    }
    const isValid = Number.isSafeInteger(after) && after >= 0 && after <= position.index
    return isValid && log.term(index) === term ? { term, index, after, sum } : null
  }

  /** Compares another node's digest with the same entries here. 'unknown': its start is another one than here. */
  compare({ index, after, sum }: DigestAt): 'same' | 'different' | 'unknown' {
    this.#update()
    const base = after === this.#after ? this.#base : this.#sums[after - this.#first]
    const own = this.#sums[index - this.#first]
    if (own === undefined || base === undefined) return 'unknown'
    if ((own - base) >>> 0 !== sum) return 'different'
    return after === this.#after ? 'same' : 'unknown'
  }

  /** Goes on from this digest, if the log holds its entry. */
  adopt({ term, index, after, sum }: DigestAt): void {
    this.#update()
    const own = this.#sums[index - this.#first]
    if (own === undefined || this.#log.term(index) !== term) return
    this.#after = after
    this.#base = (own - sum) >>> 0
  }

  /** The entry that the digest in a message ends with. null: such a message has none. */
  #positionOf(message: Message): LogPosition | null {
    if (message.type === 'AppendEntries') {
      return { term: message.prevLogTerm, index: message.prevLogIndex }
    }
    if (message.type !== 'ReadIndexResponse' || !message.success) return null
    return { term: message.term, index: message.readIndex } // §6.4: it is of the leader's term
  }

  /** Follows the log: forgets the entries that it has dropped, and adds the new ones. */
  #update(): void {
    const log = this.#log
    const start = log.firstIndex - 1
    let last = this.#first + this.#sums.length - 1
    while (last >= this.#first && this.#terms[last - this.#first] !== log.term(last)) last -= 1
    if (last < Math.max(this.#first, this.#after)) {
      // The log no longer overlaps the known digests, for example after InstallSnapshot.
      last = start
      this.#first = start
      this.#sums = [0]
      this.#terms = [log.term(start)]
      this.#after = start
      this.#base = 0
    }
    if (start > this.#first || last < this.#first + this.#sums.length - 1) {
      this.#sums = this.#sums.slice(start - this.#first, last - this.#first + 1)
      this.#terms = this.#terms.slice(start - this.#first, last - this.#first + 1)
      this.#first = start
    }
    let sum = this.#sums.at(-1) ?? 0
    for (let entry = log.entry(last + 1); entry !== null; entry = log.entry(entry.index + 1)) {
      sum = (sum + crc32c(entry.encoded)) >>> 0
      this.#sums.push(sum)
      this.#terms.push(entry.term)
    }
  }
}
