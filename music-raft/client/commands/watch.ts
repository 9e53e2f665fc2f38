import { setTimeout as sleep } from 'node:timers/promises'
import { escapeControls } from '../../../common/escape-controls.ts'
import type { QueueList__Output } from '../../../protos/types/queue/QueueList.ts'
import { ATTEMPT_TIMEOUT_MS } from '../retry.ts'
import { printJson, type Session } from '../session.ts'
import { diverged, fetchStatus, type NodeStatus, statusTable } from '../status.ts'
import { table } from '../table.ts'
import { EXIT } from '../terminal.ts'

export interface WatchOptions {
  readonly intervalMs: number
  /** This many tracks are shown. 0: as many as fit on the screen. */
  readonly limit: number
  /** It ends after this many views. 0: when it is interrupted. */
  readonly count: number
}

/** The nodes as they are now, and the queue that was read last. */
interface View {
  readonly nodes: readonly NodeStatus[]
  /** null: it cannot be read. */
  readonly queue: QueueList__Output | null
  /** When that queue was read, in ISO 8601. Only there while no leader confirms it. */
  readonly staleSince?: string
}

const STATUS_TIMEOUT_MS = 1000
/** A view waits at least this long for its queue, however short the interval is. */
const MIN_WAIT_MS = 1000
const PIPE_TRACKS = 20
/** Lines on the screen besides nodes and tracks: headings, empty lines, the mark of an old queue, the prompt. */
const OTHER_LINES = 7

/**
 * Shows the cluster until it is interrupted. It polls for every view, and only when the last view was
 * written. A terminal is redrawn. A pipe gets a new view only when something has changed.
 */
export async function watch(session: Session, options: WatchOptions): Promise<number> {
  const { terminal, json } = session
  let before = ''
  let queue: View['queue'] = null
  let readAt = new Date()
  let reading: Promise<View['queue']> | null = null
  for (let shown = 0; !terminal.signal.aborted; ) {
    // Without a leader, a read is retried until --timeout. Meanwhile the nodes are shown with the last queue, unless
    // the views are counted. The first view has no last queue, so it waits as long as a slow leader may take.
    reading ??= readQueue(session, limitOf(session, options))
    const waitMs = Math.max(options.intervalMs, shown === 0 ? ATTEMPT_TIMEOUT_MS : MIN_WAIT_MS)
    const late = options.count === 0 ? [sleep(waitMs, 'late' as const, { ref: false })] : []
    const read: View['queue'] | 'late' = await Promise.race([reading, ...late])
    if (read !== 'late') [queue, reading, readAt] = [read, null, new Date()]
    const nodes = await fetchStatus(session.client.cluster, STATUS_TIMEOUT_MS)
    // A read that is only slow ends within one attempt.
    const isOverdue =
      Date.now() - readAt.getTime() > options.intervalMs + ATTEMPT_TIMEOUT_MS + STATUS_TIMEOUT_MS
    const isStale =
      read === 'late' &&
      queue !== null &&
      (isOverdue || !nodes.some(({ status }) => status?.leaderId))
    const view: View = { nodes, queue, ...(isStale && { staleSince: readAt.toISOString() }) }
    const text = json ? escapeControls(JSON.stringify(view)) : draw(view)
    if (terminal.outIsTerminal && !json) {
      await terminal.out(`\u001b[H\u001b[2J${text}`)
    } else if (fingerprint(view) !== before) {
      before = fingerprint(view)
      if (json) await printJson(session, view)
      else await terminal.out(`${text}\n`)
    }
    shown += 1
    if (shown === options.count) break
    if (read === 'late') continue
    const { signal } = terminal
    await sleep(options.intervalMs, undefined, { signal }).catch(() => undefined)
  }
  return EXIT.done
}

function limitOf({ terminal, client }: Session, { limit }: WatchOptions): number {
  if (limit > 0) return limit
  if (!terminal.outIsTerminal) return PIPE_TRACKS
  return Math.max(1, terminal.rows() - client.cluster.nodes.length - OTHER_LINES)
}

function readQueue({ client }: Session, limit: number): Promise<View['queue']> {
  // Without a leader this fails. The status then shows what is wrong.
  return client.getQueue({ limit }).then(
    ({ answer }) => answer,
    () => null,
  )
}

function draw({ nodes, queue, staleSince }: View): string {
  const warning = diverged(nodes)
  const head = statusTable(nodes) + (warning === null ? '' : `\n${warning}\n`)
  if (queue === null) return `${head}\nThe queue cannot be read now.\n`
  const tracks = table(
    ['#', 'VOTES', 'ID', 'TITLE', 'ARTIST', 'SECONDS'],
    queue.queue.map(({ id, title, artist, votes, duration }, index) => [
      index + 1,
      votes,
      id,
      title,
      artist,
      duration,
    ]),
  )
  const more = queue.more ? `… ${queue.total} in all\n` : ''
  const age = staleSince && Math.round((Date.now() - Date.parse(staleSince)) / 1000)
  const mark = staleSince ? `Not confirmed: this is the queue of ${age} s ago.\n` : ''
  return `${head}\n${mark}${tracks}${more}`
}

/** Two views are the same if these are equal. Memory and times since the last contact always change. */
function fingerprint({ nodes, queue, staleSince }: View): string {
  const states = nodes.map(({ status, problem }) =>
    status === null
      ? problem
      : [
          status.role,
          status.noMember,
          status.term,
          status.leaderId,
          status.lastApplied,
          status.snapshotIndex,
        ],
  )
  return JSON.stringify([states, queue, staleSince])
}
