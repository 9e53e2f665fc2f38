import type { ClientDuplexStream } from '@grpc/grpc-js'
import { CodedError } from '../../../common/errors.ts'
import type { Logger } from '../../../common/process/logger.ts'
import { RateLimiter } from '../../../common/rate-limiter.ts'
import { createClient, type RpcClient, type RpcClientOptions } from '../../../common/rpc/client.ts'
import type { LogFormatter } from '../../../common/rpc/logging.ts'
import type { Certificates } from '../../../common/tls/certificates.ts'
import type { ForwardedWrite } from '../../../protos/types/raft/ForwardedWrite.ts'
import type { NodeId, Request } from '../../raft/messages.ts'
import { Refused } from '../requests/pending-requests.ts'
import { UNNAMED_MACHINE } from '../state-machine.ts'
import type { DiskLogPosition } from '../storage/identity.ts'
import type { SnapshotFile } from '../storage/snapshot-file.ts'
import { ForwardClient } from './forwarded.ts'
import type { ClusterMembership } from './membership-check.ts'
import type { Endpoint, ForwardResult, PositionInfo } from './network.ts'
import { SnapshotSender } from './snapshot-transfer.ts'
import {
  certificateName,
  checkEnvelope,
  type RaftDefinition,
  raftService,
  readReply,
  type StreamedKind,
  type WireReply,
  wireEnvelope,
  writeRequest,
} from './wire.ts'

/** Receives a peer's responses, and is told when messages did not reach it. */
export type PeerListener = Pick<Endpoint, 'submit' | 'replaceSnapshot'>

export interface PeerOptions {
  readonly id: NodeId
  readonly address: string
  readonly membership: ClusterMembership
  readonly snapshot: Pick<SnapshotFile, 'openChecked'>
  readonly listener: PeerListener
  readonly log: Logger
  readonly formatter: LogFormatter
  readonly certificates?: Certificates | null | undefined
  /** A connection is pinged after this time, and counts as lost if it is then silent for this time. */
  readonly keepaliveMs: number
}

/** A client's write waits this long for a connection to the leader. */
const CONNECT_TIMEOUT_MS = 1000
/** Without a connection, a Position is still sent this often, because only a call that fails reports a refused certificate. */
const UNCONNECTED_POSITION_MS = 5000
/** A stream may stay open for ever. It ends when its keepalive times out. */
const NO_DEADLINE = { deadlineMs: Number.POSITIVE_INFINITY }

export type ConnectionKind = 'elections' | 'entries'

/**
 * There are two connections to each peer, so that messages of an election never wait behind entries. Snapshots and
 * forwarded writes go with the entries. So does ReadIndex, so that a read proves the way of a write too.
 */
export function connectionFor(kind: Request['type']): ConnectionKind {
  return kind === 'RequestVote' || kind === 'TimeoutNow' ? 'elections' : 'entries'
}

type Stream = ClientDuplexStream<object, WireReply>

/**
 * Sends messages to one peer. Each kind of RPC has its own stream, which opens with the first message and
 * again after it broke.
 */
export class Peer {
  readonly address: string
  readonly #options: PeerOptions
  readonly #identity: RpcClientOptions
  readonly #elections: RpcClient<RaftDefinition>
  readonly #entries: RpcClient<RaftDefinition>
  readonly #streams = new Map<StreamedKind, Stream>()
  readonly #writes: ForwardClient
  /** The writes that wait for a connection. Each is told whether it may be sent. */
  readonly #connecting = new Set<(isConnected: boolean) => void>()
  readonly #snapshots: SnapshotSender
  readonly #unconnectedPositions = new RateLimiter(1, UNCONNECTED_POSITION_MS)

  constructor(options: PeerOptions) {
    const { id, address, membership, snapshot, listener, log, formatter, keepaliveMs } = options
    this.address = address
    this.#options = options
    // When a cable was cut or a container was taken off its network, TCP would wait for the other end for minutes,
    // even if the network works again.
    const keepalive = { timeMs: keepaliveMs, timeoutMs: keepaliveMs }
    this.#identity = {
      log,
      node: String(membership.id),
      peer: String(id),
      certificate: certificateName(id),
      certificates: options.certificates,
      formatter,
      keepalive,
      onWrongNode: () => {
        for (const client of [this.#elections, this.#entries]) client.reconnect()
      },
    }
    this.#elections = createClient(raftService, address, this.#identity)
    this.#entries = createClient(raftService, address, this.#identity)
    this.#writes = new ForwardClient(this.#entries, () => this.#envelope())
    this.#snapshots = new SnapshotSender({
      client: this.#entries,
      snapshot,
      log,
      sender: membership,
      onReply: (reply) => this.#receive('InstallSnapshot', reply),
      unavailable: () => listener.submit({ kind: 'snapshotUnavailable', peer: id }),
      damaged: () => listener.replaceSnapshot(),
    })
  }

  send(message: Request): void {
    if (message.type === 'InstallSnapshot') {
      this.#snapshots.send(message)
      return
    }
    const stream = this.#streams.get(message.type) ?? this.#open(message.type)
    stream.write(writeRequest(message, this.#options.membership))
  }

  /**
   * Forwards a client's write to this peer, the leader, where proposer.ts takes it. Rejects
   * with Refused if the leader certainly did not get it, else with CodedError OUTCOME_UNKNOWN.
   */
  async forward(write: Omit<ForwardedWrite, 'callId'>, deadlineMs: number): Promise<ForwardResult> {
    const until = performance.now() + deadlineMs
    const connectTimeoutMs = Math.min(CONNECT_TIMEOUT_MS, deadlineMs)
    if (!this.#entries.connected() && !(await this.#connect(connectTimeoutMs))) {
      throw new Refused('notLeader', null)
    }
    return this.#writes.forward(write, until - performance.now())
  }

  /** False if that takes too long, or as soon as another node leads. */
  #connect(timeoutMs: number): Promise<boolean> {
    return new Promise((resolve) => {
      const settle = (isConnected: boolean) => {
        this.#connecting.delete(settle)
        resolve(isConnected)
      }
      this.#connecting.add(settle)
      void this.#entries.ready(timeoutMs).then(settle)
    })
  }

  /** Another node leads now. Writes that were not sent yet are refused at once. For the others, see ForwardClient. */
  leaderGone(): void {
    for (const settle of this.#connecting) settle(false)
    this.#writes.leaderGone()
  }

  /**
   * Whether the peer answers on a new connection. An old one may have been reset without this node knowing it yet.
   * Never rejects.
   */
  async probe(deadlineMs: number): Promise<boolean> {
    const client = createClient(raftService, this.address, this.#identity)
    try {
      await client.unary('Position', { envelope: this.#envelope() }, { deadlineMs })
      return true
    } catch {
      return false
    } finally {
      client.close()
    }
  }

  /**
   * See Peers. Waits for the current attempt to connect, as a call would, but sends nothing if that fails. So polling a peer
   * that does not listen yet leaves the log readable. Rejects if there is no answer.
   */
  async position(deadlineMs: number, own: DiskLogPosition | null): Promise<PositionInfo> {
    const began = performance.now()
    if (!this.#elections.connected() && !this.#unconnectedPositions.allows(began)) {
      await this.#elections.stillConnecting(deadlineMs)
      if (!this.#elections.connected()) throw new Error(`no connection to ${this.address}`)
    }
    const envelope = this.#envelope()
    const args =
      own === null
        ? { envelope: { ...envelope, clusterId: '' } }
        : { envelope, disk: own.disk, term: own.term, lastIndex: own.index }
    const { envelope: received, ...answer } = await this.#elections.unary('Position', args, {
      deadlineMs: deadlineMs - Math.floor(performance.now() - began),
    })
    const { from, clusterId, logVersion, machine } = checkEnvelope(received)
    const { membership } = this.#options
    if (machine !== membership.machine) throw new CodedError('WRONG_CLUSTER')
    if (clusterId !== '' && clusterId === membership.clusterId())
      membership.noteLogVersion(from, logVersion)
    return { clusterId, ...answer }
  }

  close(): void {
    for (const settle of this.#connecting) settle(false)
    this.#snapshots.close()
    this.#writes.close()
    const streams = [...this.#streams.values()]
    this.#streams.clear()
    for (const stream of streams) stream.cancel()
    this.#elections.close()
    this.#entries.close()
  }

  #envelope() {
    const { id, membership } = this.#options
    return wireEnvelope({ to: id, sequence: 0 }, membership)
  }

  #open(kind: StreamedKind): Stream {
    const client = connectionFor(kind) === 'entries' ? this.#entries : this.#elections
    const stream: Stream = client.bidirectional(kind, NO_DEADLINE)
    const ended = () => {
      if (this.#streams.get(kind) !== stream) return
      this.#streams.delete(kind)
      this.#options.listener.submit({ kind: 'unreachable', peer: this.#options.id })
    }
    stream.on('data', (reply) => this.#receive(kind, reply))
    stream.on('error', ended)
    stream.on('end', ended)
    this.#streams.set(kind, stream)
    return stream
  }

  /** Gives a response to the core. Responses of another node or cluster are dropped. */
  #receive(kind: Request['type'], reply: WireReply): void {
    if (kind === 'TimeoutNow') return
    const { id, membership, listener } = this.#options
    const { envelope = null } = reply
    if (envelope === null) return
    const { from, to, clusterId, logVersion, machine } = envelope
    if (from !== id || to !== membership.id) return
    if ((machine || UNNAMED_MACHINE) !== membership.machine) return
    const own = membership.clusterId()
    if (clusterId !== '' && own !== '' && clusterId !== own) return
    membership.noteLogVersion(from, logVersion)
    listener.submit({ kind: 'receive', message: readReply(kind, reply, envelope) })
  }
}
