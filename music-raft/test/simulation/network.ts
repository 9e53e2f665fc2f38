import { CorruptLog, DiskFull } from '../../../common/disk/storage-errors.ts'
import { CodedError } from '../../../common/errors.ts'
import type { InstallSnapshot, Message, NodeId } from '../../raft/messages.ts'
import type { Input } from '../../raft/ready.ts'
import { NOTHING_KNOWN } from '../../shell/integrity/stale-disk-detector.ts'
import { checkMembership } from '../../shell/peers/membership-check.ts'
import type {
  Endpoint,
  ForwardResult,
  Network,
  PositionInfo,
  Transport,
  TransportOptions,
} from '../../shell/peers/network.ts'
import { connectionFor } from '../../shell/peers/peer.ts'
import {
  isResponse,
  KIND_OF,
  type Sender,
  type WireEnvelope,
  wireEnvelope,
} from '../../shell/peers/wire.ts'
import { Refused } from '../../shell/requests/pending-requests.ts'
import { electionTimeoutMs } from '../../shell/settings.ts'
import type { Proposal } from '../../shell/state-machine.ts'
import type { DiskLogPosition } from '../../shell/storage/identity.ts'
import type { Connection, Firewall } from './links.ts'
import type { NodeIncarnation } from './node-incarnation.ts'
import { ENTRY_WEIGHT, nameOf } from './plan.ts'

/** After a leader change, a write in flight to the old leader is cancelled after this long. */
const DRAIN_GRACE_MS = 300
/** A write waits this long for a connection. */
const CONNECT_TIMEOUT_MS = 1_000
/** What a message takes on a slow link besides its entries. */
const HEADER_BYTES = 100

/** The network of one simulated process, in place of gRPC. */
export class SimulatedNetwork implements Network {
  transport: SimulatedTransport | null = null
  readonly #of: NodeIncarnation
  #announced: Sender | null = null

  constructor(of: NodeIncarnation) {
    this.#of = of
  }

  async announce(sender: Sender): Promise<{ close(): Promise<void> }> {
    this.#announced = sender
    return {
      close: async () => {
        this.#announced = null
      },
    }
  }

  connect(options: TransportOptions): Transport {
    this.transport = new SimulatedTransport(this.#of, options)
    return this.transport
  }

  /** What the process says to one that asks for its position; null: nothing. */
  async position(
    from: NodeId,
    own: DiskLogPosition | null,
    clusterId: string,
  ): Promise<PositionInfo | null> {
    if (this.#announced === null || own !== null) {
      return this.transport?.endpoint?.position(from, own, clusterId) ?? null
    }
    const log = { lastIndex: 1, term: 0, hasNoWrites: false, absentAt: 0 }
    return { clusterId: this.#announced.clusterId(), ...log, ...NOTHING_KNOWN }
  }
}

class SimulatedTransport implements Transport {
  /** null until the process listens. */
  endpoint: Endpoint | null = null
  isClosed = false
  readonly #of: NodeIncarnation
  readonly #options: TransportOptions
  readonly #forwarded = new Set<{ readonly to: NodeId; cancel(): void }>()
  /** The nodes to which this one has an open stream. It notices when that breaks. */
  readonly #streams = new Set<NodeId>()

  constructor(of: NodeIncarnation, options: TransportOptions) {
    this.#of = of
    this.#options = options
  }

  async listen(endpoint: Endpoint): Promise<void> {
    this.endpoint = endpoint
  }

  /** A simulated node is called by its id. */
  reconfigure(): void {}

  async drain(): Promise<void> {}

  async close(): Promise<void> {
    this.isClosed = true
    for (const { cancel } of this.#forwarded) cancel()
  }

  send(message: Message): void {
    const { life, node, world, replicated } = this.#of
    if (replicated?.member.isEnded) world.fail(`n${node.id} sends ${message.type} after its end`)
    if (this.isClosed) return
    life.enter(() => {
      node.checks.sends(message)
      if (message.type !== 'InstallSnapshot') this.#post(message)
      else world.scheduler.runs(this.#sendSnapshot(message))
    })
  }

  /** A firewall begins to drop this node's packets to `peer`. Keepalive notices that after one or two timeouts. */
  firewalled(peer: NodeId, firewall: Firewall): void {
    if (firewall === 'new' || !this.#streams.has(peer)) return
    const { life, node } = this.#of
    const afterMs = node.random.between(1, 2) * electionTimeoutMs(this.#options.settings)
    life.after(afterMs, () => this.#submit({ kind: 'unreachable', peer }))
  }

  position(id: NodeId, withinMs: number, own: DiskLogPosition | null = null) {
    const { life, node, world } = this.#of
    const clusterId = own === null ? '' : this.#options.membership.clusterId()
    const { witness } = node
    if (this.isClosed) return Promise.resolve(null)
    if (witness !== null && own !== null) {
      // The only one that knows better can be reached. Nothing else would be safe.
      const answers = witness.node.id === id && node.hasWitness
      return answers ? witness.network.position(node.id, own, clusterId) : Promise.resolve(null)
    }
    return new Promise<PositionInfo | null>((resolve) => {
      const settle = (found: PositionInfo | null) => life.enter(() => resolve(found))
      const answer = async ({ network }: NodeIncarnation) => {
        const found = await network.position(node.id, own, clusterId)
        if (found === null || network.transport?.isClosed) return
        world.network.send({ from: nameOf(id), to: nameOf(node.id), message: null }, () => {
          settle(found)
          return true
        })
      }
      if (!world.links.connect({ opener: node.id, other: id, kind: 'elections' })) {
        return void world.scheduler.after(withinMs, () => settle(null))
      }
      world.network.send({ from: nameOf(node.id), to: nameOf(id), message: null }, () => {
        const asked = world.node(id)?.running ?? null
        if (asked === null || asked.life.isPaused || asked.network.transport?.isClosed) return false
        world.scheduler.runs(answer(asked))
        return true
      })
      world.scheduler.after(withinMs, () => settle(null))
    })
  }

  forward(to: NodeId, write: Proposal, timeoutMs: number): Promise<ForwardResult> {
    const { world, node, life } = this.#of
    if (this.isClosed) return Promise.reject(new Refused('notLeader', null))
    const call = { to, cancel: (): void => undefined }
    world.count('writes forwarded')
    this.#forwarded.add(call)
    return new Promise<ForwardResult>((resolve, reject) => {
      call.cancel = () => reject(new CodedError('OUTCOME_UNKNOWN'))
      life.after(Math.max(0, timeoutMs), call.cancel)
      const connection: Connection = { opener: node.id, other: to, kind: 'entries' }
      const back = (arrive: () => void) =>
        world.links.pass(connection, to, HEADER_BYTES, () =>
          world.call(nameOf(to), nameOf(node.id), () => life.enter(arrive)),
        )
      const refuse = () => reject(new Refused('notLeader', null))
      const arrive = () => {
        const leader = this.#listening(to)
        // Connection refused: the write has certainly not arrived.
        if (leader === null) back(refuse)
        else leader.#serveWrite(write, (result) => back(() => resolve(result)))
      }
      const bytes = HEADER_BYTES + ENTRY_WEIGHT * write.data.length
      const send = () => world.call(nameOf(node.id), nameOf(to), arrive)
      if (!world.links.pass(connection, node.id, bytes, send))
        life.after(CONNECT_TIMEOUT_MS, refuse)
    }).finally(() => this.#forwarded.delete(call))
  }

  leaderIs(id: NodeId): void {
    for (const { to, cancel } of this.#forwarded) {
      if (to !== id) this.#of.life.after(DRAIN_GRACE_MS, cancel)
    }
  }

  /** The transport of another node. null: nobody listens there. */
  #listening(id: NodeId): SimulatedTransport | null {
    const transport = this.#of.world.node(id)?.running?.network.transport ?? null
    return transport?.endpoint === null || transport?.isClosed ? null : transport
  }

  #submit(input: Input): void {
    this.#of.life.enter(() => this.endpoint?.submit(input))
  }

  #post(message: Message): void {
    const envelope = wireEnvelope(message, this.#options.membership)
    this.#carry(
      message,
      (other) => other.#receive(message, envelope),
      () => {
        if (this.#of.node.random.chance(0.5)) return // it never hears of it
        this.#submit({ kind: 'unreachable', peer: message.to })
      },
    )
  }

  #carry(message: Message, arrive: (at: SimulatedTransport) => void, lose?: () => void): void {
    const letter = { from: nameOf(message.from), to: nameOf(message.to), message }
    const deliver = () => {
      const other = this.#listening(message.to)
      if (other !== null) other.#of.life.enter(() => arrive(other))
      return other !== null
    }
    const { links, network } = this.#of.world
    if (!isResponse(message)) this.#streams.add(message.to)
    const send = () => network.send(letter, deliver, lose)
    links.pass(connectionOf(message), message.from, bytesOf(message), send)
  }

  #receive(message: Message, envelope: WireEnvelope): void {
    if (this.isClosed) return
    try {
      const fromLeader = message.type === 'AppendEntries' || message.type === 'InstallSnapshot'
      checkMembership(this.#options.membership, envelope, fromLeader)
      if (isResponse(message)) this.endpoint?.submit({ kind: 'receive', message })
      else this.endpoint?.receive(message)
    } catch (error) {
      if (!(error instanceof CodedError)) throw error
      if (message.type === 'TimeoutNow') this.#endStream(message)
    }
  }

  /** A node refuses leadership by ending the stream, and the leader asks the next one. */
  #endStream(refused: Message): void {
    const { world } = this.#of
    const { from, to } = refused
    const leader = this.#listening(from)
    if (leader === null) return
    world.links.pass(connectionOf(refused), to, HEADER_BYTES, () =>
      world.call(nameOf(to), nameOf(from), () => leader.#submit({ kind: 'unreachable', peer: to })),
    )
  }

  #serveWrite(write: Proposal, reply: (result: ForwardResult) => void): void {
    const { world, node, life } = this.#of
    const serve = async () => {
      const result = await this.endpoint?.forwarded(write)
      if (result === undefined) return
      // INTERNAL without a detail stands for an exception that nobody expected.
      if (result.code === 'INTERNAL' && result.detail === '') {
        world.fail(`n${node.id} threw on a forwarded write`)
      }
      life.enter(() => reply(result))
    }
    life.enter(() => world.scheduler.runs(serve()))
  }

  /** Sends a snapshot as the product does. On a bad network a bit of it may change. */
  async #sendSnapshot(message: InstallSnapshot): Promise<void> {
    const { life, node, world } = this.#of
    const unavailable = { kind: 'snapshotUnavailable', peer: message.to } as const
    if (world.links.isBusy(connectionOf(message), node.id)) return // one transfer at a time
    try {
      const file = await this.#options.snapshot.openChecked(message.snapshot)
      if (file === null) return this.#submit(unavailable)
      const pieces: Uint8Array[] = []
      for await (const piece of file.chunks) pieces.push(piece)
      await file.close()
      const bytes = Buffer.concat(pieces)
      if (bytes.length > 0 && node.random.chance(world.network.faultModel.loss)) {
        const at = node.random.below(bytes.length)
        bytes[at] = (bytes[at] ?? 0) ^ 1
      }
      life.enter(() => {
        const envelope = wireEnvelope(message, this.#options.membership)
        this.#carry(message, (other) => other.#receiveSnapshot(message, bytes, envelope))
      })
    } catch (error) {
      if (!(error instanceof CorruptLog)) throw error
      world.count('damaged snapshots')
      life.enter(() => this.endpoint?.replaceSnapshot())
      this.#submit(unavailable)
    }
  }

  #receiveSnapshot(message: InstallSnapshot, bytes: Uint8Array, envelope: WireEnvelope): void {
    const { life, world } = this.#of
    const pieces = async function* () {
      yield bytes
    }
    this.#options.snapshot.receive(message.snapshot, pieces()).then(
      (snapshot) => {
        if (snapshot === null) world.count('damaged transfers')
        else life.enter(() => this.#receive({ ...message, snapshot }, envelope))
      },
      (error: unknown) => {
        if (!(error instanceof DiskFull)) this.#of.fatal(error)
      },
    )
  }
}

function connectionOf(message: Message): Connection {
  const { from, to } = message
  if (isResponse(message)) {
    return { opener: to, other: from, kind: connectionFor(KIND_OF[message.type]) }
  }
  const kind = message.type === 'InstallSnapshot' ? 'snapshot' : connectionFor(message.type)
  return { opener: from, other: to, kind }
}

function bytesOf(message: Message): number {
  if (message.type === 'InstallSnapshot') return ENTRY_WEIGHT * message.snapshot.size
  const entries = message.type === 'AppendEntries' ? message.entries : []
  return entries.reduce((sum, { encoded }) => sum + ENTRY_WEIGHT * encoded.length, HEADER_BYTES)
}
