import type { CallOptions } from '../../common/rpc/client.ts'
import type { PictureClient } from '../shell/wire.ts'

/** Enough to connect to a participant that has just come back. */
const CONNECT_MS = 100

/**
 * A client for a participant that is known to be down. A process that hangs or a machine that is off refuses no
 * connection, so a call would wait for seconds. These calls are cancelled if there is no connection almost at once.
 */
export function failFast(client: PictureClient): PictureClient {
  const unlessConnected = (options: CallOptions): CallOptions => {
    const giveUp = new AbortController()
    setTimeout(() => client.connected() || giveUp.abort(), CONNECT_MS).unref()
    const signal = AbortSignal.any([giveUp.signal, ...(options.signal ? [options.signal] : [])])
    return { ...options, signal }
  }
  return {
    ...client,
    unary: (method, request, options) => client.unary(method, request, unlessConnected(options)),
    serverStream: (method, request, options) =>
      client.serverStream(method, request, unlessConnected(options)),
    clientStream: (method, options) => client.clientStream(method, unlessConnected(options)),
    bidirectional: (method, options) => client.bidirectional(method, unlessConnected(options)),
  }
}
