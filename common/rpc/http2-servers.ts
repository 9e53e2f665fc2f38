import type { Http2Server } from 'node:http2'
import type * as grpc from '@grpc/grpc-js'

/** The HTTP/2 servers of a gRPC server that listens. This reads a private field, because grpc-js has no public way to them. */
export function http2ServersOf<Server = Http2Server>(server: grpc.Server): Iterable<Server> {
  return (server['http2Servers'] as ReadonlyMap<Server, unknown>).keys()
}
