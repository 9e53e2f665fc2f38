import type { Http2Session } from 'node:http2'
import type * as grpc from '@grpc/grpc-js'
import { http2ServersOf, tcpHandleOf } from '../private-fields.ts'
import { bytesUnread } from '../socket-queues.ts'

// Keepalive, in place of that of grpc-js, which closes a connection when a ping is not answered in time. On a slow link
// a ping waits behind the data, so that would end every large transfer. Here a connection is lost only if no byte moves
// either. The sender of data cannot see them move, so their receiver tells it: see `acknowledge`.

export interface Keepalive {
  /** The time from the answer to a ping to the next ping. */
  readonly timeMs: number
  /** While a ping is not answered, the other end may be silent for this long. */
  readonly timeoutMs: number
}

/** The timeout is counted in so many checks, so that a pause of this process is not blamed on the other end. */
const CHECKS = 6
/** A server that receives data sends something at least this often. */
const ACKNOWLEDGE_MS = 250

/** Calls `onLost` when the other end has vanished. */
export function keepAlive(session: Http2Session, options: Keepalive, onLost: () => void): void {
  let timer: NodeJS.Timeout
  const pingLater = () => {
    clearTimeout(timer)
    timer = setTimeout(ping, options.timeMs).unref()
  }
  const ping = () => {
    if (session.destroyed) return
    checkLater(trafficOf(session), 0)
    // A session that is closing refuses pings. Its calls may still go on, so the checks do too.
    session.ping((error) => error === null && pingLater())
  }
  const checkLater = (before: Traffic, silentChecks: number) => {
    const check = () => {
      if (session.destroyed) return
      const now = trafficOf(session)
      const hasRead = now.read > before.read
      if (hasRead) acknowledge(session)
      if (hasRead || now.unread > before.unread || now.unsent < before.unsent) checkLater(now, 0)
      else if (silentChecks + 1 < CHECKS) checkLater(now, silentChecks + 1)
      else onLost()
    }
    timer = setTimeout(check, options.timeoutMs / CHECKS).unref()
  }
  pingLater()
  session.once('close', () => clearTimeout(timer))
}

interface Traffic {
  readonly read: number
  /** What the kernel has not taken yet. It takes more only in large steps, which can be a minute apart on a slow link. */
  readonly unsent: number
  /** Node.js reads nothing while bytes are unsent. So the signs of life of the other end wait in the kernel. */
  readonly unread: number
}

function trafficOf({ socket }: Http2Session): Traffic {
  const { writeQueueSize: unsent = 0 } = tcpHandleOf(socket)
  return { read: socket.bytesRead, unsent, unread: unsent > 0 ? bytesUnread(socket) : 0 }
}

/** Sends a sign of life that needs no answer, and that every HTTP/2 peer accepts: a window that is one byte larger. */
function acknowledge(session: Http2Session): void {
  const { effectiveLocalWindowSize = 0 } = session.state
  session.setLocalWindowSize(effectiveLocalWindowSize + 1)
}

/** Installs keepalive on a gRPC server that listens. */
export function installKeepalive(server: grpc.Server, options: Keepalive): void {
  for (const http2 of http2ServersOf(server)) {
    http2.on('session', (session) => {
      keepAlive(session, options, () => session.destroy())
      const received = acknowledging(session)
      session.on('stream', (stream) => stream.on('data', received))
    })
  }
}

/** Returns a function for whenever data has arrived. It acknowledges them if nothing else was sent for a while. */
function acknowledging(session: Http2Session): () => void {
  let nextAt = 0
  let written = 0
  return () => {
    const now = performance.now()
    if (now < nextAt || session.destroyed) return
    nextAt = now + ACKNOWLEDGE_MS
    const { bytesWritten } = session.socket
    if (bytesWritten === written) acknowledge(session)
    written = bytesWritten
  }
}
