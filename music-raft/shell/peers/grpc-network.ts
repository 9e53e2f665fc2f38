import { CodedError } from '../../../common/errors.ts'
import type { LogFormatter } from '../../../common/rpc/logging.ts'
import { type BoundService, type RpcServer, startServer } from '../../../common/rpc/server.ts'
import type { Certificates } from '../../../common/tls/certificates.ts'
import { electionTimeoutMs } from '../settings.ts'
import { FailureDetector } from './failure-detector.ts'
import { ForwardServer } from './forwarded.ts'
import { raftFormatter } from './log-formatter.ts'
import type { Endpoint, Network, Transport, TransportOptions } from './network.ts'
import { Peers } from './peers.ts'
import { bindRaftService, type RaftServiceOptions } from './service.ts'
import { bindWhileLoading } from './while-loading.ts'
import { raftSenders } from './wire.ts'

/** The writes that other nodes have forwarded have this long to finish. */
const DRAIN_MS = 3000
const ANNOUNCEMENT_GRACE_MS = 200
/** One message may take this long to arrive. For the largest entry, that is enough at 16 kbit/s. */
const RECEIVE_TIMEOUT_MS = 600_000

export interface GrpcOptions {
  /** Where this node listens to the others. */
  readonly host: string
  readonly port: number
  /** null: this node uses no TLS. If it is missing: the certificates of the process. */
  readonly certificates?: Certificates | null | undefined
  readonly formatter?: LogFormatter
  /** Other services for the same port. Called when the node begins to listen. */
  readonly services?: () => readonly BoundService[]
  /** Without it, this node tells nobody its events. */
  readonly watch?: RaftServiceOptions['watch']
}

/** The real network: RaftService of raft.proto. */
export function grpcNetwork(options: GrpcOptions): Network {
  const { host, port, certificates, formatter = raftFormatter } = options
  return {
    announce: async (sender, log) => {
      const services = [bindWhileLoading(sender)]
      const common = { host, port, certificates, formatter, log, node: String(sender.id) }
      const server = await startServer({ ...common, senders: raftSenders, services })
      return { close: () => server.close(ANNOUNCEMENT_GRACE_MS) }
    },
    connect: (node) => new GrpcTransport({ ...options, formatter }, node),
  }
}

/** Peers calls the other nodes. This adds the server that they call. */
class GrpcTransport extends Peers implements Transport {
  readonly #grpc: GrpcOptions & { readonly formatter: LogFormatter }
  readonly #node: TransportOptions
  readonly #forwarded = new ForwardServer()
  #server: RpcServer | null = null

  constructor(grpc: GrpcOptions & { readonly formatter: LogFormatter }, node: TransportOptions) {
    const { settings, membership, snapshot, log } = node
    const { formatter, certificates } = grpc
    // A read takes up to two round trips. A link that is fast enough for that must not lose its connections.
    const keepaliveMs = Math.max(electionTimeoutMs(settings), settings.requestTimeoutMs / 2)
    const configured = settings.members
    super({ membership, configured, snapshot, log, formatter, certificates, keepaliveMs })
    this.#grpc = grpc
    this.#node = node
  }

  async listen(endpoint: Endpoint): Promise<void> {
    const { host, port, certificates, formatter, services, watch = refuseWatch } = this.#grpc
    const { settings, membership, leadership, snapshot, log } = this.#node
    const { replies } = this
    this.listener = endpoint
    if (settings.fastFailover) {
      const submit = endpoint.submit.bind(endpoint)
      const detector = new FailureDetector({ leadership, peers: this, submit }, settings.tickMs)
      replies.onAppendStreamEnd((peer) => void detector.streamEnded(peer))
    }
    const forwarded = this.#forwarded
    const raft = bindRaftService({ endpoint, membership, snapshot, replies, forwarded, watch })
    this.#server = await startServer({
      host,
      port,
      certificates,
      node: String(settings.id),
      log,
      formatter,
      senders: raftSenders,
      isKnownCaller: (caller) => membership.isMember(Number(caller)),
      limits: { receiveTimeoutMs: RECEIVE_TIMEOUT_MS },
      services: [raft, ...(services?.() ?? [])],
    })
    this.#server.setServing(true)
  }

  drain(): Promise<void> {
    return this.#forwarded.drain(DRAIN_MS)
  }

  async close(graceMs: number): Promise<void> {
    const server = this.#server
    this.#server = null
    this.disconnect()
    this.#forwarded.stop()
    this.replies.stop()
    await server?.close(graceMs)
  }
}

function refuseWatch(): Promise<void> {
  return Promise.reject(new CodedError('INVALID_ARGUMENT', 'this node has no event stream'))
}
