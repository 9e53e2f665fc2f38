import { signal } from '@preact/signals'
import { foundIn, tracePath } from '../../common/sequence/trace.ts'
import { EventClient } from '../../common/web/event-source.ts'
import { ClockOffset } from '../../common/web/model/clock-offset.ts'
import type { Connection } from '../../common/web/model/connection.ts'
import { isEvent } from '../../common/web/model/stream-reader.ts'
import { throttled } from '../../common/web/throttled.ts'
import { fetchJson, rested } from '../../common/web/view/use-fetched.ts'
import type { PictureTraceEvent } from '../diagram/events.ts'
import type { PictureStreamEvent } from '../shell/event-stream/types.ts'
import { type About, about, transactions } from './api.ts'
import { Board } from './model/board.ts'
import { summaryOf } from './model/summary.ts'
import type { Transaction } from './model/transaction.ts'

const board = new Board()
/** Everything that the events have reported. It is set again whenever the page must be drawn again. */
export const heard = signal<{ readonly board: Board }>({ board })
export const connection = signal<Connection>({ kind: 'connecting', before: null })
export const facts = signal<About>({
  node: '',
  startedAt: null,
  participants: [],
  maxPictureBytes: null,
  faults: false,
  control: false,
  records: false,
  machine: null,
})
/** How many events were dropped because this page was too slow. */
export const dropped = signal(0)

/** The pictures that may have changed. */
export interface PictureNews {
  /** The names of these pictures. */
  readonly touched: ReadonlySet<string>
  /** Other pictures may have changed too, but their names are not known. */
  readonly others: boolean
  /** A node can be reached again, so every picture may have changed. */
  readonly begunAnew: boolean
  /** The coordinator has just said that it reaches all participants. */
  readonly allAnswer: boolean
}

export type Listener = (news: PictureNews) => void

/** The page is not drawn more often than this. Nobody reads faster, and scrolling stays smooth under load. */
const DRAW_MS = 60
const REMEMBERED = 60
const INQUIRY_REST_MS = 150

const draw = throttled(DRAW_MS, () => {
  heard.value = { board }
})

/** Starts reading the events. Call it once. */
export function beginListening(listener: Listener): void {
  const client = new EventClient({
    url: './events?cluster=1',
    take: (events, heardAt) => take(events, heardAt, listener),
    connection: (state) => {
      connection.value = state
      if (state.kind === 'live') void recall()
      else if (facts.peek().node === '') void fetchFacts()
    },
  })
  void client.run()
}

function take(events: readonly unknown[], heardAt: number, listener: Listener): void {
  const touched = new Set<string>()
  const absent = board.absent
  let [begunAnew, others, hasState] = [false, false, false]
  for (const any of events) {
    if (!isEvent(any)) continue
    const event = any as PictureStreamEvent
    if (event.kind === 'hello') begunAnew = true
    if (event.kind === 'dropped') dropped.value += event.count
    if (event.kind === 'peer' && event.reachable) begunAnew = true
    offsetOf(event.node).take(event.time, heardAt)
    board.apply(event)
    const name = touchedBy(event)
    if (name !== null) touched.add(name)
    hasState ||= event.kind === 'status' && event.node === board.source
    others ||= event.kind === 'dropped'
    others ||= event.kind === 'forced' && event.records.some(({ type }) => PLAIN.has(type))
  }
  begunAnew ||= absent.some((name) => !board.absent.includes(name))
  listener({ touched, others, begunAnew, allAnswer: hasState && board.absent.length === 0 })
  if (begunAnew) inquired = new WeakMap()
  if (hasState) void inquire()
  draw()
}

const offsets = new Map<string, ClockOffset>()

function offsetOf(node: string): ClockOffset {
  const known = offsets.get(node) ?? new ClockOffset()
  offsets.set(node, known)
  return known
}

/** Turns a time of a node's clock into one of this page's clock. So ages are right even if the clocks differ. */
export function toHere(node: string, time: number): number {
  return offsetOf(node).toHere(time)
}

export async function fetchFacts(): Promise<void> {
  facts.value = await about().catch(() => facts.peek())
}

/** Reads what the coordinator did before this page was opened, and who the participants are. */
async function recall(): Promise<void> {
  try {
    const [known, remembered] = await Promise.all([about(), transactions(REMEMBERED)])
    facts.value = known
    for (const each of [...remembered].reverse()) {
      const summary = summaryOf(each)
      if (summary !== null) board.remember(summary, known.node)
    }
    draw()
  } catch {
    // The events still come. When the page connects again, it also asks again.
  }
}

/** Adds what the nodes have kept of a transaction. Returns false if no answer came. */
export async function recallTrace({ transactionId }: Transaction): Promise<boolean> {
  const body = await fetchJson(`./${tracePath('transaction', transactionId)}`)
  const found = foundIn<PictureTraceEvent>(body)
  if (found !== null && !('missing' in found)) board.recall(found)
  draw()
  return found !== null
}

/** The version that each transaction had when the nodes were asked about it. */
let inquired = new WeakMap<Transaction, number>()
let isInquiring = false

/**
 * Participants may learn a decision before this page has found the restarted coordinator again. No event repeats it, so the
 * page asks them. It asks again when a node is back, or the transaction has changed.
 */
async function inquire(): Promise<void> {
  if (isInquiring) return
  isInquiring = true
  for (const transaction of board.withoutOutcome()) {
    const [asked, { version }] = [inquired, transaction]
    if (asked.get(transaction) === version) continue
    if (!(await recallTrace(transaction))) break
    asked.set(transaction, version)
    await rested(INQUIRY_REST_MS)
  }
  isInquiring = false
}

/** The name of the picture that a participant has just changed or deleted. Null: it has not. */
function touchedBy(event: PictureStreamEvent): string | null {
  const isTold = event.kind === 'decided' && 'by' in event && event.decision === 'commit'
  return isTold ? event.filename : null
}

/** The records of local (non-transactional) operations on one participant. */
const PLAIN: ReadonlySet<string> = new Set(['upload', 'delete', 'like'])

/** The participants, in the order of the coordinator. */
export function participantNames(): readonly string[] {
  const { participants } = facts.value
  if (participants.length > 0) return participants
  return [...heard.value.board.nodes.keys()].filter((name) => name !== board.source).sort()
}
