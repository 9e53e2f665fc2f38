import { type Entry, type LogIndex, NOOP, type NodeId } from '../../raft/messages.ts'
import { CHECK } from '../entry-kinds.ts'
import type { StateMachine } from '../state-machine.ts'

/**
 * Every node keeps the hash of its state after each entry whose index is a multiple of this. After the first of these, it
 * also does so after each no-op, so that a new leader has a hash that all nodes can compare.
 */
const HASH_EVERY = 1024
const HASHES_KEPT = 64

/** The hashes of two nodes that have applied the same entries. If they differ, the nodes have diverged. */
export interface Comparison {
  readonly index: LogIndex
  readonly own: string
  readonly leader: string
}

/** Compares the hash of this node's state with those that leaders have put into the log. See divergence.ts. */
export class StateCheck {
  /** The last comparison that differed, or the one that agreed after it. null: none has differed. */
  verdict: Comparison | null
  /** The data of a CHECK entry for the newest hash. null: there is none yet. */
  latest: Uint8Array | null = null
  readonly #id: NodeId
  readonly #machine: Pick<StateMachine<unknown>, 'stateHash'>
  readonly #hashes = new Map<LogIndex, string>()

  constructor(
    id: NodeId,
    machine: Pick<StateMachine<unknown>, 'stateHash'>,
    verdict: Comparison | null = null,
  ) {
    this.#id = id
    this.#machine = machine
    this.verdict = verdict
  }

  /** null: none. Only a human can say which state is right. */
  get divergence(): Comparison | null {
    return this.verdict?.own === this.verdict?.leader ? null : this.verdict
  }

  applied({ index, command, data }: Entry): void {
    if (command === CHECK) this.#compare(data)
    if (index % HASH_EVERY === 0 || (command === NOOP && index > HASH_EVERY)) this.#remember(index)
  }

  #remember(index: LogIndex): void {
    const hash = this.#machine.stateHash()
    this.#hashes.set(index, hash)
    const [oldest = 0] = this.#hashes.keys()
    if (this.#hashes.size > HASHES_KEPT) this.#hashes.delete(oldest)
    this.latest = encodeCheck(index, hash, this.#id)
  }

  #compare(data: Uint8Array): void {
    const [at, leader = '', author] = Buffer.from(data).toString('latin1').split(' ')
    const index = Number(at)
    const own = this.#hashes.get(index)
    // A node that has restored a newer snapshot has no hash there. One that replays its log meets older comparisons.
    if (own === undefined || index < (this.verdict?.index ?? 0)) return
    // A match with a hash that this node proposed itself does not clear a divergence.
    if (own === leader && (this.divergence === null || Number(author) === this.#id)) return
    this.verdict = { index, own, leader }
  }
}

/** The data of a CHECK entry: the hash of the leader's state after `index`. An entry in a log may lack the third field, the author's id. */
export function encodeCheck(index: LogIndex, hash: string, leader: NodeId): Uint8Array {
  return Buffer.from(`${index} ${hash} ${leader}`, 'latin1')
}
