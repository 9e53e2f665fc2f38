import type { Http2Session } from 'node:http2'
import { streamOf } from '../private-fields.ts'

/** The window of the streams of each connection that was widened. */
const widened = new WeakMap<Http2Session, number>()

/** These are seven steps. Node.js ends a connection that has more than ten unacknowledged changes of its settings. */
const FIRST_STEP_BYTES = 96 * 1024
const LAST_STEP_BYTES = 64 * FIRST_STEP_BYTES
const PERIOD_MS = 1000

/**
 * Enlarges the HTTP/2 flow-control windows of the connection of a call that has begun. Each of its calls may then
 * hold `streamBytes` that are not read yet. The option of grpc-js is only for clients, and makes both windows equal.
 * A window is never narrowed: the defaults of Node.js may be larger, and the keepalive could then send no sign of life.
 */
export function widenWindow(call: object, connectionBytes: number, streamBytes: number): void {
  const session = streamOf(call)?.session
  if (session === undefined || session.closed || session.destroyed) return
  if (connectionBytes > (session.state.effectiveLocalWindowSize ?? 0)) {
    session.setLocalWindowSize(connectionBytes)
  }
  if (streamBytes <= localWindow(session)) return
  widened.set(session, streamBytes)
  session.settings({ initialWindowSize: streamBytes })
}

/**
 * Returns a function for whenever bytes of a call have arrived. It widens the window to at most what has arrived in one
 * second. So a long link fills up, and on a slow one the other calls of the connection do not wait behind megabytes.
 */
export function growingWindow(
  call: object,
  now = (): number => performance.now(),
): (bytes: number) => void {
  let next = FIRST_STEP_BYTES
  let since = now()
  let arrived = 0
  return (bytes) => {
    arrived += bytes
    if (now() - since > PERIOD_MS) [since, arrived] = [now(), 0]
    if (arrived < next || next > LAST_STEP_BYTES) return
    widenWindow(call, 2 * next, next)
    next *= 2
  }
}

/** How many bytes this end lets each call of a connection have in flight. */
export function localWindow(session: Http2Session): number {
  // `localSettings` change only when the other end has acknowledged them.
  return Math.max(widened.get(session) ?? 0, session.localSettings.initialWindowSize ?? 0)
}

/** How many bytes the other end lets a call have in flight. 0: the call has no connection yet. */
export function remoteWindow(call: object): number {
  return streamOf(call)?.session?.remoteSettings.initialWindowSize ?? 0
}
