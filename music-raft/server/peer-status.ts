import type { LogIndex } from '../raft/messages.ts'
import type { PeerStatus, Status } from '../raft/status.ts'
import type { Timing } from '../shell/settings.ts'

/** For a follower that is down for days, every second note is dropped when there are this many. */
const MAX_NOTES = 1024

/** A follower as `GET /status` shows it. Its names are released (test/released/fields.txt). */
export interface PeerJson extends PeerStatus {
  /** How long the oldest entry that it lacks has waited. */
  readonly behindTicks: number
  /** It has said for an election timeout that its requests do not reach the leader. */
  readonly cutOff: boolean
}

/** Notes when the entries arrived that some follower still lacks. */
export class PeerBacklog {
  readonly #timing: Pick<Timing, 'electionTimeoutMinTicks'>
  /** At `tick`, the log reached up to `index`. */
  #notes: { readonly tick: number; readonly index: LogIndex }[] = []

  constructor(timing: Pick<Timing, 'electionTimeoutMinTicks'>) {
    this.#timing = timing
  }

  /** Call it at each tick. */
  note({ tick, lastIndex, peers }: Status): void {
    const stored = Math.min(lastIndex, ...peers.map(({ matchIndex }) => matchIndex))
    const newest = this.#notes.at(-1)?.index ?? stored
    if (lastIndex > newest) this.#notes.push({ tick, index: lastIndex })
    const needed = this.#notes.findIndex(({ index }) => index > stored)
    this.#notes.splice(0, needed === -1 || peers.length === 0 ? this.#notes.length : needed)
    if (this.#notes.length > MAX_NOTES) this.#notes = this.#notes.filter((_, at) => at % 2 === 0)
  }

  peersOf({ tick, peers }: Status): PeerJson[] {
    return peers.map((peer) => ({
      ...peer,
      behindTicks: tick - (this.#notes.find(({ index }) => index > peer.matchIndex)?.tick ?? tick),
      // A follower first says so when its requests have gone unanswered for one election timeout.
      cutOff: peer.unheardTicks >= 2 * this.#timing.electionTimeoutMinTicks,
    }))
  }
}
