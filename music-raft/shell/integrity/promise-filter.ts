import type { DirectoryState } from '../../../common/disk/directory-guard.ts'
import type { LogIndex, Message, Term } from '../../raft/messages.ts'

/**
 * A vote and an acknowledgement promise that something is on this node's disk. While its directory is displaced, the
 * core still saves to the open log, so that the node can apply entries and serve reads. But a restart would not find that
 * log. So no promise leaves the node then. To the others this looks like lost or late messages, which Raft allows.
 */
export class PromiseFilter {
  readonly #directory: DirectoryState
  /** The last entry that this node has acknowledged to the leader of `#term`. */
  #matchIndex: LogIndex = 0
  #term: Term = 0

  constructor(directory: DirectoryState) {
    this.#directory = directory
  }

  /** What to send in place of a message of the core. null: nothing. */
  outgoing(message: Message): Message | null {
    const { isDisplaced } = this.#directory
    switch (message.type) {
      case 'AppendEntriesResponse': {
        const acknowledged = message.term === this.#term ? this.#matchIndex : 0
        if (message.matchIndex <= acknowledged) return message
        // The response still goes out, because the leader needs it for its heartbeats and reads.
        if (isDisplaced) return { ...message, matchIndex: acknowledged }
        this.#term = message.term
        this.#matchIndex = message.matchIndex
        return message
      }
      case 'RequestVote': // a candidate counts its own vote
      case 'RequestVoteResponse':
      case 'InstallSnapshotResponse':
        return isDisplaced ? null : message
      default:
        return message
    }
  }
}
