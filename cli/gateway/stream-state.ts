import { serializeEvent } from '../../common/event-stream/event.ts'
import { MAX_RETAINED } from '../../common/event-stream/event-log.ts'
import type { AnyEvent } from '../../common/web/model/stream-reader.ts'

/** A node sends its state every second. One that is silent for this long, and not called unreachable, was removed. */
const GONE_MS = 10_000

interface KnownNode {
  /** Its last `snapshot` or `status`. */
  readonly state: AnyEvent
  readonly story: readonly unknown[]
  readonly heardAt: number
}

/** Follows the stream of a cluster, and keeps what a viewer needs who comes later. */
export class StreamState {
  /** The sequence number of the last event of the node that sends the stream. */
  sequence: number
  readonly #source: string
  readonly #retainedKinds: ReadonlySet<string>
  readonly #nodes = new Map<string, KnownNode>()
  /** The last `peer` event about each other node. */
  readonly #reach = new Map<string, AnyEvent>()

  constructor(hello: AnyEvent, retainedKinds: ReadonlySet<string>) {
    this.sequence = hello.sequence
    this.#source = hello.node
    this.#retainedKinds = retainedKinds
  }

  /** `now`: milliseconds of a monotonic clock. */
  take(event: AnyEvent, now: number): void {
    const { node, kind, story } = event
    const known = this.#nodes.get(node)
    if (node === this.#source) this.sequence = Math.max(this.sequence, event.sequence)
    if (kind === 'peer' && node === this.#source) this.#reach.set(String(event['peer']), event)
    else if (kind === 'snapshot') {
      this.#nodes.set(node, {
        state: event,
        story: Array.isArray(story) ? story : [],
        heardAt: now,
      })
    } else if (kind === 'status' && known !== undefined) {
      this.#nodes.set(node, { ...known, state: event, heardAt: now })
    } else if (this.#retainedKinds.has(kind) && known !== undefined) {
      this.#nodes.set(node, { ...known, story: [...known.story, event].slice(-MAX_RETAINED) })
    }
  }

  /** The events after `hello`: a `snapshot` of each node, and whether the source can reach it. */
  initialEvents(now: number): readonly string[] {
    const peers = [...this.#reach].flatMap(([peer, reach]) => {
      const isGone = reach['reachable'] && now - (this.#nodes.get(peer)?.heardAt ?? now) > GONE_MS
      return isGone ? [] : [serializeEvent(reach, reach), ...this.#snapshotOf(peer)]
    })
    return [...this.#snapshotOf(this.#source), ...peers]
  }

  #snapshotOf(node: string): readonly string[] {
    const known = this.#nodes.get(node)
    if (known === undefined) return []
    const snapshot = { ...known.state, kind: 'snapshot', story: known.story }
    return [serializeEvent(snapshot, snapshot)]
  }
}
