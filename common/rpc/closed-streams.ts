import { subscribe } from 'node:diagnostics_channel'
import type { Http2Stream } from 'node:http2'

const subscribed = new Set<'server' | 'client'>()

/**
 * From now on every HTTP/2 stream of this side loses its listeners when it is closed.
 *
 * V8 keeps a closed stream in memory until it collects the whole heap, and with the stream everything that its
 * listeners refer to. With grpc-js that is about 9 KB for each call, which small collections copy meanwhile.
 * On Node 20, the Map in which a session keeps its streams holds them. On Node 24 something else does too.
 * Measured in December 2026 with Node 24.21, one node and 90,000 writes, 256 at a time: a write takes a tenth
 * less CPU time with this. Node 20 does not report its streams, so this has no effect there.
 */
export function forgetClosedStreams(side: 'server' | 'client'): void {
  if (subscribed.has(side)) return
  subscribed.add(side)
  subscribe(`http2.${side}.stream.created`, (message) => {
    // The other listeners of `close` are called as well, although this one removes them.
    ;(message as { readonly stream: Http2Stream }).stream.once('close', letGo)
  })
}

function letGo(this: Http2Stream): void {
  // This one goes first. Otherwise Node.js would call it for each of the others, which takes three times as long.
  this.removeAllListeners('removeListener')
  this.removeAllListeners()
  this.on('error', ignore) // an error without a listener would end the process
}

const ignore = () => undefined
