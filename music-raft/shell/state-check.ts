import type { Entry, LogIndex, Term } from '../raft/messages.ts'
import { CHECK } from './entry-kinds.ts'
import type { Observer } from './observer.ts'
import type { StateMachine } from './state-machine.ts'

/** Every node keeps the hash of its state after each entry whose index is a multiple of this. */
const HASH_EVERY = 1024
const HASHES_KEPT = 64

/** Two nodes have applied the same entries and have different states. */
export interface Divergence {
  readonly index: LogIndex
  readonly own: string
  readonly leader: string
}

export interface StateCheckListener {
  /** Puts a CHECK entry with these data into the log. */
  propose(data: Uint8Array): void
  /** Called once. */
  diverged(divergence: Divergence): void
}

/** The leader puts the hash of its state into the log, and every node compares it with its own. */
export class StateCheck implements Observer {
  /** The first divergence that was found. null: none. Only a human can say which state is right. */
  divergence: Divergence | null = null
  readonly #machine: Pick<StateMachine<unknown>, 'stateHash'>
  readonly #listener: StateCheckListener | undefined
  readonly #hashes = new Map<LogIndex, string>()
  #isLeader = false

  constructor(machine: Pick<StateMachine<unknown>, 'stateHash'>, listener?: StateCheckListener) {
    this.#machine = machine
    this.#listener = listener
  }

  leadershipChanged(term: Term | null): void {
    this.#isLeader = term !== null
  }

  applied({ index, command, data }: Entry): void {
    if (command === CHECK) this.#compare(data)
    if (index % HASH_EVERY === 0) this.#remember(index)
  }

  #remember(index: LogIndex): void {
    const hash = this.#machine.stateHash()
    this.#hashes.set(index, hash)
    for (const old of this.#hashes.keys()) {
      if (old <= index - HASH_EVERY * HASHES_KEPT) this.#hashes.delete(old)
    }
    if (this.#isLeader) this.#listener?.propose(encodeCheck(index, hash))
  }

  #compare(data: Uint8Array): void {
    const [index = '', leader = ''] = Buffer.from(data).toString('latin1').split(' ')
    const own = this.#hashes.get(Number(index))
    // If this node has restored a newer snapshot, it does not know its own hash at this index.
    if (own === undefined || own === leader) return
    if (this.divergence !== null) return
    this.divergence = { index: Number(index), own, leader }
    this.#listener?.diverged(this.divergence)
  }
}

/** The data of a CHECK entry: the hash of the leader's state after `index`. */
export function encodeCheck(index: LogIndex, hash: string): Uint8Array {
  return Buffer.from(`${index} ${hash}`, 'latin1')
}
