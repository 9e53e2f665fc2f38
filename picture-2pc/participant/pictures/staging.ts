import { CodedError } from '../../../common/errors.ts'
import type { TransactionId } from '../../protocol/messages.ts'
import type { Staged } from '../../protocol/resource.ts'
import type { BlobStore } from './blob-store.ts'

/** This many uploads that were refused because the disk was full are remembered, so that the vote can say so. */
const MAX_WITHOUT_ROOM = 1000

interface Entry {
  /** null: the bytes are still coming. */
  staged: Staged | null
  /** The call that brought the bytes is over, so no vote can use them any more. */
  withdrawn: boolean
}

/**
 * The bytes of uploads, from their arrival until the vote. When the call that brought them ends, they are removed,
 * unless this node has voted yes. So a coordinator that refuses an upload, or dies, leaves nothing here. After a
 * restart of this node they are gone, and the vote is no.
 */
export class Staging {
  readonly #blobs: BlobStore
  readonly #entries = new Map<TransactionId, Entry>()
  readonly #withoutRoom = new Set<TransactionId>()

  constructor(blobs: BlobStore) {
    this.#blobs = blobs
  }

  /** Receives the bytes of one transaction, once. `likesOf` says how many likes they have here. Rejects as BlobStore.receive does. */
  async receive(
    transactionId: TransactionId,
    chunks: AsyncIterable<Uint8Array>,
    maxBytes: number,
    likesOf: (sha256: string) => number = () => 0,
  ): Promise<Required<Staged>> {
    if (this.#entries.has(transactionId)) {
      throw new CodedError('INVALID_ARGUMENT', 'bytes for this transaction came before')
    }
    const entry: Entry = { staged: null, withdrawn: false }
    this.#entries.set(transactionId, entry)
    try {
      const received = await this.#blobs.receive(chunks, maxBytes)
      const staged = { ...received, likes: likesOf(received.sha256) }
      if (this.#entries.get(transactionId) !== entry) {
        // The transaction ended while the bytes were still coming.
        this.#remove(staged)
        throw new CodedError('TRANSACTION_ABORTED')
      }
      entry.staged = staged
      return staged
    } catch (error) {
      if (this.#entries.get(transactionId) === entry) this.#entries.delete(transactionId)
      if (error instanceof CodedError && error.code === 'DISK_FULL') this.#noRoom(transactionId)
      throw error
    }
  }

  /** The bytes of an upload, for the vote on it. Null: they are not all here. */
  find(transactionId: TransactionId): Staged | null {
    const entry = this.#entries.get(transactionId)
    return entry === undefined || entry.withdrawn ? null : entry.staged
  }

  /** Whether the bytes were refused because the disk was full. */
  hadNoRoom(transactionId: TransactionId): boolean {
    return this.#withoutRoom.has(transactionId)
  }

  /** This node has voted yes, so the file belongs to the prepared transaction now. */
  claim(transactionId: TransactionId): void {
    this.#entries.delete(transactionId)
  }

  /** The transaction is over: removes the bytes that came for it. */
  drop(transactionId: TransactionId): void {
    const staged = this.#entries.get(transactionId)?.staged ?? null
    this.#entries.delete(transactionId)
    if (staged !== null) this.#remove(staged)
  }

  /**
   * The call that brought the bytes is over. A vote that uses them may be on its way to the disk at this moment. So
   * they are removed only after `votesGiven`, and only if no vote has claimed them by then.
   */
  async withdraw(transactionId: TransactionId, votesGiven: () => Promise<unknown>): Promise<void> {
    const entry = this.#entries.get(transactionId)
    if (entry === undefined) return
    entry.withdrawn = true
    try {
      await votesGiven()
    } catch {
      return // this node is stopping, and its next start removes the file
    }
    if (this.#entries.get(transactionId) === entry) this.drop(transactionId)
  }

  #noRoom(transactionId: TransactionId): void {
    this.#withoutRoom.add(transactionId)
    const [oldest = ''] = this.#withoutRoom
    if (this.#withoutRoom.size > MAX_WITHOUT_ROOM) this.#withoutRoom.delete(oldest)
  }

  #remove({ blob }: Staged): void {
    // If that fails, the next start removes the file.
    this.#blobs.remove(blob).catch(() => undefined)
  }
}
