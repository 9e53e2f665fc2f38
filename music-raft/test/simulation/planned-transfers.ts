import type { NodeId } from '../../raft/messages.ts'
import type { World } from './world.ts'

/** With sound disks and links, the new leader is elected and its followers are ready within this time. */
export const ELECTION_MS = 250

/**
 * The leadership transfers of leaders that pause for a snapshot (shell/health/hand-over.ts). No fault causes them, so they can come
 * at any time, and each takes an election. A cluster without pauses has none.
 */
export class PlannedTransfers {
  readonly #world: World
  /** When each began, and when its leader stepped down (`ended`) or gave it up (`failed`). */
  readonly #all: {
    term: number
    target: NodeId
    began: number
    ended?: number
    failed?: number
  }[] = []

  /** The nodes must be running. */
  constructor(world: World) {
    this.#world = world
    for (const { running, server } of world.nodes) {
      running?.replicated?.observe({
        event: (event) => {
          const { now } = world.scheduler
          if (event.kind === 'transferStarted' && server?.loop?.isPaused) {
            this.#all.push({ term: server.leadership.term, target: event.target, began: now })
          }
          const last = this.#all.at(-1)
          if (last && event.kind === 'transferEnded')
            last[event.outcome === 'transferred' ? 'ended' : 'failed'] = now
        },
      })
    }
  }

  get isElecting(): boolean {
    const { now } = this.#world.scheduler
    return this.#all.some(({ began, ended = began }) => now < ended + ELECTION_MS)
  }

  /** When a leader last stepped down for one of these nodes. */
  lastTo(nodes: readonly NodeId[]): number {
    const ends = this.#all.flatMap(({ target, ended }) => (nodes.includes(target) && ended) || [])
    return Math.max(...ends)
  }

  /** Whether the leader of this term offered its leadership at this time or later. */
  offeredSince(time: number, term: number | undefined): boolean {
    return this.#all.some((each) => each.term === term && (each.failed ?? time) >= time)
  }

  /** Whether the election of a transfer was under way at this time or later. */
  electedSince(time: number): boolean {
    return this.#all.some(({ ended }) => ended !== undefined && time < ended + ELECTION_MS)
  }
}
