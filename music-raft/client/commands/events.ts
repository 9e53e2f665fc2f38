import { setTimeout as sleep } from 'node:timers/promises'
import { escapeControls } from '../../../common/escape-controls.ts'
import type { WatchReply__Output } from '../../../protos/types/admin/WatchReply.ts'
import type { NodeChannels } from '../cluster.ts'
import type { Session } from '../session.ts'
import { EXIT } from '../terminal.ts'
import { failureOf } from '../verdict.ts'
import { lineOf } from './event-lines.ts'

export interface EventsOptions {
  /** It ends after this many events. 0: when it is interrupted. */
  readonly count: number
  /** Also prints what happens all the time: heartbeats, arrivals of messages, states. */
  readonly verbose: boolean
}

/** A stream may stay open for ever. An idle timeout ends it. */
const STREAM_MS = 24 * 3_600_000
/** A live node sends an event or a heartbeat every second. */
const IDLE_TIMEOUT_MS = 5000
const PAUSE_MS = 500

/**
 * Prints the events of the cluster, as one node receives them, until it is interrupted. After an idle timeout, it fails
 * over to the next node. A node that was used before resumes after the last event that it sent.
 */
export async function watchEvents(session: Session, options: EventsOptions): Promise<number> {
  const { client, terminal } = session
  const lastEventIds = new Map<NodeChannels, string>()
  const printer = new Printer(session, options)
  let problem = ''
  for (let at = client.cluster.leader; !terminal.signal.aborted; at += 1) {
    const node = client.cluster.at(at)
    const before = printer.printed
    const ended = await follow(node, lastEventIds, printer, terminal.signal)
    if (terminal.signal.aborted || printer.isDone) break
    if (printer.printed > before) problem = ''
    const { message, refused } = ended
    const said = `node ${node.endpoint.id} is not heard: ${message}`
    if (said !== problem) terminal.err(`music-queue: ${said}\n`)
    if (refused) return EXIT.refused
    problem = said
    await sleep(PAUSE_MS, undefined, { signal: terminal.signal }).catch(() => undefined)
  }
  return EXIT.done
}

interface Ended {
  readonly message: string
  /** A retry would fail in the same way. */
  readonly refused: boolean
}

async function follow(
  node: NodeChannels,
  lastEventIds: Map<NodeChannels, string>,
  printer: Printer,
  interrupted: AbortSignal,
): Promise<Ended> {
  const silence = new AbortController()
  const over = () => silence.abort() // this cancels the call
  interrupted.addEventListener('abort', over, { once: true })
  let watchdog = setTimeout(over, IDLE_TIMEOUT_MS)
  const request = { cluster: true, after: lastEventIds.get(node) ?? '' }
  const options = { deadlineMs: STREAM_MS, signal: silence.signal }
  try {
    const stream = node.admin.serverStream('Watch', request, options)
    for await (const { events, id } of stream as AsyncIterable<WatchReply__Output>) {
      // While our own output is blocked, the idle timeout is suspended.
      clearTimeout(watchdog)
      for (const text of events) await printer.print(text)
      if (id !== '') lastEventIds.set(node, id)
      if (printer.isDone) break
      watchdog = setTimeout(over, IDLE_TIMEOUT_MS)
    }
    return { message: 'it ended the stream', refused: false }
  } catch (error) {
    const { verdict, message } = failureOf(error)
    const why = silence.signal.aborted ? `silent for ${IDLE_TIMEOUT_MS / 1000} s` : message
    return { message: why, refused: verdict === 'refused' }
  } finally {
    over()
    clearTimeout(watchdog)
    interrupted.removeEventListener('abort', over)
  }
}

class Printer {
  printed = 0
  readonly #session: Session
  readonly #options: EventsOptions

  constructor(session: Session, options: EventsOptions) {
    this.#session = session
    this.#options = options
  }

  get isDone(): boolean {
    return this.#options.count > 0 && this.printed >= this.#options.count
  }

  async print(text: string): Promise<void> {
    if (this.isDone || this.#session.terminal.signal.aborted) return
    const { terminal, json } = this.#session
    const line = json ? escapeControls(text) : lineOf(text, this.#options.verbose)
    if (line === null) return
    this.printed += 1
    await terminal.out(`${line}\n`)
  }
}
