/**
 * Why no events come, as far as the page can know.
 * - `offline`: the browser says that its device has no network.
 * - `noNode`: a gateway answers, and says that it reaches no node.
 * - `server`: the server does not answer or refuses, and the network is not the reason.
 * - `unknown`: it is the server, or the network between.
 */
export type Cause = 'offline' | 'noNode' | 'server' | 'unknown'

/** The state of the connection. Times are by this page's clock. */
export type Connection =
  | { readonly kind: 'connecting'; readonly before: number | null }
  | { readonly kind: 'live'; readonly since: number }
  | {
      readonly kind: 'lost'
      /** When the last event came. Null if none has come. */
      readonly before: number | null
      readonly cause: Cause
      readonly reason: string
    }

/** The cause of a silence. A page from this very machine needs no network. */
export function causeOfSilence(hostname: string, isOnline: boolean): Cause {
  const isLocal = /^(localhost|.*\.localhost|127\.[\d.]+|\[::1\])$/.test(hostname)
  if (isLocal) return isOnline ? 'server' : 'unknown'
  return isOnline ? 'unknown' : 'offline'
}

export function causeOf(connection: Connection): Cause | null {
  return connection.kind === 'lost' ? connection.cause : null
}

/** Who does not answer, in a sentence without its full stop. `server` and `noNode` begin with a capital letter. */
export function silenceWords(cause: Cause | null, server: string, noNode: string): string {
  switch (cause) {
    case 'offline':
      return 'This device has no network'
    case 'noNode':
      return noNode
    case 'server':
      return `${server} does not answer`
    default:
      return `${server} is out of reach: it is down, or this device has lost its network`
  }
}
