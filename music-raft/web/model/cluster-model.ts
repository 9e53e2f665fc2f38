import type { PeerEvent } from '../../../common/event-stream/event.ts'
import { ClockOffset } from '../../../common/web/model/clock-offset.ts'
import type { Connection } from '../../../common/web/model/connection.ts'
import {
  type AnyEvent,
  isEvent,
  type ReadResult,
  StreamReader,
} from '../../../common/web/model/stream-reader.ts'
import {
  RAFT_RETAINED_KINDS,
  type RaftNodeState,
  type RaftStreamEvent,
} from '../../server/event-stream/types.ts'
import { BoundedList } from './bounded-list.ts'
import { EventHistory } from './event-history.ts'
import { Rates } from './rates.ts'
import { RoleHistory } from './roles.ts'

/** A node sends its status every second. After this much silence it counts as unresponsive. */
const SILENCE_MS = 3000
const OPENING_MS = 1500
/** How many lost connections are remembered. */
const MAX_BLIND = 200

/**
 * Everything that this page knows about the cluster. It comes only from the events. This class uses no clock and no
 * DOM.
 */
export class ClusterModel {
  readonly reader = new StreamReader<RaftNodeState>(RAFT_RETAINED_KINDS)
  readonly roles = new RoleHistory()
  readonly history = new EventHistory()
  readonly rates = new Rates()
  /** Converts times between the clock of this page's node and the clock of the page. */
  offset = new ClockOffset()
  /** Which other nodes the node of this page can reach, by their names. */
  readonly reach = new Map<string, PeerEvent>()
  /** The node that sends this stream. Null before the first event. */
  asked: string | null = null
  #connection: Connection
  /** The times without a connection, by the clock of this page's node. */
  readonly #blind = new BoundedList<{ from: number; until: number | null }>(MAX_BLIND)
  /** When the last event came, by this page's clock. */
  heardAt = 0
  /** The highest commit index that was heard, and its cluster. A node forgets its own when it restarts. */
  highestCommit = { clusterId: '', index: 0 }
  #commitIndex = 0
  #commitTime = 0
  /** Rates are counted from this time on, because a stream begins with states of different ages. */
  #countFrom = 0
  /** Nodes that were already unresponsive when the page was opened. */
  readonly #foundSilent = new Set<number>()

  constructor(connection: Connection) {
    this.#connection = connection
  }

  get connection(): Connection {
    return this.#connection
  }

  get blind(): Iterable<{ readonly from: number; readonly until: number | null }> {
    return this.#blind
  }

  connected(connection: Connection): void {
    this.#connection = connection
    const last = this.#blind.at(-1)
    const open = last !== undefined && last.until === null
    if (connection.kind === 'live' && open) last.until = this.offset.toThere(connection.since)
    if (connection.kind !== 'lost' || connection.before === null || open) return
    const from = this.offset.toThere(connection.before)
    this.#blind.push({ from, until: null })
    if (this.asked !== null) {
      this.roles.mark(Number(this.asked), { time: from, state: 'unheard', term: 0 })
    }
  }

  take(events: readonly unknown[], heardAt: number): void {
    this.heardAt = heardAt
    for (const event of events) this.#takeOne(event, heardAt)
  }

  #takeOne(given: unknown, heardAt: number): void {
    const lastTime = isEvent(given) ? this.reader.node(given.node)?.lastTime : undefined
    const taken = this.reader.take(given, heardAt)
    if (taken === null) return
    const event = taken.event as AnyEvent & RaftStreamEvent
    if (event.kind === 'hello') {
      this.#askedIs(event.node)
      this.#countFrom = event.time + OPENING_MS
    }
    if (event.node === this.asked) this.offset.take(event.time, heardAt)
    if (event.kind === 'peer') this.#peer(event, event.node)
    if (taken.gap > 0) this.history.add({ ...head(event), kind: 'gap', count: taken.gap })
    if (event.kind === 'dropped') this.history.add(event)
    if (event.kind === 'snapshot' && Array.isArray(event.story)) this.#retained(event.story)
    if (taken.restarted) this.#restarted(event, lastTime ?? event.time)
    if (RAFT_RETAINED_KINDS.has(event.kind)) this.#tell(event)
    if (!taken.repeated && !taken.past) this.#live(event, taken)
  }

  /** After a failover, another node may answer now. What the earlier node could reach does not matter any more. */
  #askedIs(node: string): void {
    if (this.asked !== null && this.asked !== node) {
      this.reach.clear()
      this.offset = new ClockOffset()
    }
    this.asked = node
    this.reach.delete(node)
  }

  #peer(event: PeerEvent & AnyEvent, told: string): void {
    if (told !== this.asked) return
    const before = this.reach.get(event.peer)
    this.reach.set(event.peer, event)
    const id = Number(event.peer)
    if (!Number.isSafeInteger(id)) return
    if (event.reachable) this.#foundSilent.delete(id)
    else {
      // The node that sends this stream may never have heard it. Then this page may have, through another node.
      const time = event.lastHeard ?? this.reader.node(event.peer)?.lastTime
      if (time !== undefined) this.roles.mark(id, { time, state: 'unheard', term: 0 })
    }
    // Every stream begins with the nodes that can be reached. These are no new events.
    if (before !== undefined && before.reachable !== event.reachable) this.history.add(event)
    else if (before === undefined && !event.reachable) this.history.add(event)
  }

  /** A role ends with its incarnation, also if nobody has reported that the node was away. */
  #restarted(event: AnyEvent, lastTime: number): void {
    this.roles.mark(Number(event.node), { time: lastTime, state: 'unheard', term: 0 })
    this.history.add({ ...head(event), kind: 'restarted' })
  }

  #retained(story: readonly unknown[]): void {
    for (const told of story) {
      if (isRetained(told)) this.#tell(told)
    }
  }

  #tell(event: AnyEvent): void {
    this.history.add(event)
    const rare = event as AnyEvent & RaftStreamEvent
    if (rare.kind === 'roleChanged') {
      const { time, role: state, term } = rare
      this.roles.mark(Number(rare.node), { time, state, term })
    }
  }

  #live(event: AnyEvent & RaftStreamEvent, { reading }: ReadResult<RaftNodeState>): void {
    const node = Number(event.node)
    const time = event.time
    if (event.node === this.asked) this.rates.hear(time)
    switch (event.kind) {
      case 'message':
        // Each message has an event at both ends. It is counted only where it was sent.
        if (event.direction === 'sent') this.rates.add('messages', time)
        break
      case 'messages':
        for (const { direction, count } of event.counts) {
          if (direction === 'sent') this.rates.add('messages', time, count)
        }
        break
      case 'snapshot':
      case 'status': {
        const { role: state, term } = event.state
        this.roles.mark(node, { time, state, term })
        this.#rememberCommit(event.state)
        if (state === 'leader') this.#findSilent(event)
        break
      }
      default:
    }
    this.#committed(reading.state?.commitIndex ?? 0, time)
  }

  #rememberCommit({ clusterId, commitIndex: index }: RaftNodeState): void {
    const known = clusterId === this.highestCommit.clusterId ? this.highestCommit.index : 0
    if (index > known) this.highestCommit = { clusterId, index }
  }

  /** If this page never had contact with a node, only the leader knows since when it is unresponsive. */
  #findSilent(event: AnyEvent & Extract<RaftStreamEvent, { kind: 'snapshot' | 'status' }>): void {
    for (const { id, lastContactMs } of event.state.members) {
      const reach = this.reach.get(String(id))
      const isNew = reach?.reachable === false && reach.lastHeard === null
      if (!isNew || lastContactMs < SILENCE_MS || this.#foundSilent.has(id)) continue
      this.#foundSilent.add(id)
      const time = event.time - lastContactMs
      this.roles.mark(id, { time, state: 'unheard', term: 0 })
      this.history.add({ ...head(event), time, kind: 'silent', peer: String(id) })
    }
  }

  /** Counts committed entries. It does not matter which node reports them first. */
  #committed(index: number, time: number): void {
    // After a silence it is not known in which second they were committed.
    const continued = time - this.#commitTime < SILENCE_MS && time > this.#countFrom
    this.#commitTime = Math.max(this.#commitTime, time)
    if (index <= this.#commitIndex) return
    if (continued) this.rates.add('committed', time, index - this.#commitIndex)
    this.#commitIndex = index
  }
}

function head({ node, start, sequence, time }: AnyEvent): AnyEvent {
  return { node, start, sequence, time, kind: '' }
}

function isRetained(value: unknown): value is AnyEvent {
  return (
    typeof value === 'object' &&
    value !== null &&
    'kind' in value &&
    'node' in value &&
    'time' in value &&
    'sequence' in value &&
    RAFT_RETAINED_KINDS.has(String(value.kind))
  )
}
