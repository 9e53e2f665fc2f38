import * as grpc from '@grpc/grpc-js'
import { CALLER } from '../rpc/proto.ts'

interface OpenCall {
  readonly peer: string
  end(): void
}

const REFUSED = { code: grpc.status.UNAVAILABLE, details: 'these two nodes are cut off' } as const
/** Ends a stream that was open before the partition. That refuses no RPC: all that came on it were taken. */
export const STREAM_CUT = { ...REFUSED, details: `${REFUSED.details} now` } as const

/** Simulates a network partition between this node and others. */
class Partition {
  /** Whether this node can be partitioned at all; set before it opens a channel or a server. */
  isEnabled = false
  readonly #from = new Set<string>()
  readonly #calls = new Set<OpenCall>()

  /** Names of the nodes that it is partitioned from. */
  get from(): readonly string[] {
    return [...this.#from]
  }

  /** Partitions this node from these nodes, and heals its links to all others. */
  set(names: readonly string[]): void {
    this.#from.clear()
    for (const name of names) this.#from.add(name)
    for (const call of this.#calls) if (this.#from.has(call.peer)) call.end()
  }

  isCutOffFrom(peer: string): boolean {
    return this.#from.has(peer)
  }

  /** Ends the call as soon as this node is partitioned from the call's peer. */
  watch(call: OpenCall): void {
    if (this.isCutOffFrom(call.peer)) call.end()
    else this.#calls.add(call)
  }

  forget(call: OpenCall): void {
    this.#calls.delete(call)
  }
}

/** The partition state of this process. */
export const partition = new Partition()

/** The pages still show a partitioned node, and can heal the partition. */
function isExempt(path: string): boolean {
  return path.endsWith('/Watch') || /^\/(faults|recording|traces)\./.test(path)
}

/** Ends the calls that this process sends to `peer` while the two are partitioned. */
export function partitionClientInterceptors(peer: string): readonly grpc.Interceptor[] {
  const interceptor: grpc.Interceptor = (options, nextCall) => {
    const next = nextCall(options)
    if (isExempt(options.method_definition.path)) return new grpc.InterceptingCall(next)
    const call = { peer, end: () => next.cancelWithStatus(REFUSED.code, REFUSED.details) }
    return new grpc.InterceptingCall(next, {
      start(metadata, listener, pass) {
        if (partition.isCutOffFrom(peer)) {
          // If it were begun and then cancelled, its first message would still arrive.
          setImmediate(() =>
            listener.onReceiveStatus({ ...REFUSED, metadata: new grpc.Metadata() }),
          )
          return
        }
        pass(metadata, {
          onReceiveStatus(status, receive) {
            partition.forget(call)
            receive(status)
          },
        })
        partition.watch(call)
      },
    })
  }
  return partition.isEnabled ? [interceptor] : []
}

/** Ends the calls that this process receives from nodes that it is partitioned from. */
export function partitionServerInterceptors(): readonly grpc.ServerInterceptor[] {
  return partition.isEnabled ? [endWhenPartitioned] : []
}

const endWhenPartitioned: grpc.ServerInterceptor = (method, call) => {
  if (isExempt(method.path)) return new grpc.ServerInterceptingCall(call)
  let open: OpenCall | null = null
  const over = () => {
    if (open !== null) partition.forget(open)
  }
  const listener = new grpc.ServerListenerBuilder()
    .withOnReceiveMetadata((metadata, next) => {
      const peer = String(metadata.get(CALLER)[0])
      const status = method.requestStream && !partition.isCutOffFrom(peer) ? STREAM_CUT : REFUSED
      open = { peer, end: () => call.sendStatus({ ...status, metadata: new grpc.Metadata() }) }
      next(metadata)
      partition.watch(open)
    })
    .withOnCancel(over)
    .build()
  const responder = new grpc.ResponderBuilder()
    .withStart((next) => next(listener))
    .withSendStatus((status, next) => {
      over()
      next(status)
    })
    .build()
  return new grpc.ServerInterceptingCall(call, responder)
}
