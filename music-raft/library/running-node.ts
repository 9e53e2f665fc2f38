import { sleep } from '../../common/clock.ts'
import type { ReplicatedNode } from '../shell/assembly.ts'
import type { Platform } from '../shell/platform.ts'
import { writeBackup } from './backup-file.ts'
import { CallQueue, MAX_BATCH_BYTES, type Serve } from './call-queue.ts'
import { encodeInvocation } from './command.ts'
import { RaftError } from './error.ts'
import { explain } from './explain.ts'
import { addMember, removeMember } from './members.ts'
import { checkId, checkText, splitAddress } from './options.ts'
import type { RaftStatus } from './raft-node.ts'
import { answerReads, catchUp, type Query } from './reads.ts'
import type { Replica } from './replica.ts'
import { Session, type Write } from './session.ts'

/** When a node is closed, the writes that it has taken get this long to finish. */
const GRACE_MS = 3000
const POLL_MS = 10

/** The RaftNode that a user gets, without the types of the machine. It has no clock, disk or network of its own. */
export class RunningNode {
  readonly stopped: Promise<void>
  readonly #node: ReplicatedNode
  readonly #replica: Replica
  readonly #platform: Pick<Platform, 'clock' | 'uuid'>
  readonly #session: Session
  readonly #writes: CallQueue<Write | null>
  readonly #reads: CallQueue<Query>
  /** Why it takes no more calls. null: it takes them. */
  #refusal: RaftError | null = null
  #closed: Promise<void> | null = null
  #hasStopped = false

  /** Starts `node`. `release` is called when that has stopped. */
  constructor(
    node: ReplicatedNode,
    replica: Replica,
    platform: Pick<Platform, 'clock' | 'uuid'>,
    release: () => Promise<void>,
  ) {
    const { clock } = platform
    this.#node = node
    this.#replica = replica
    this.#platform = platform
    this.#session = new Session(node, replica, platform)
    this.#writes = new CallQueue(clock, (batch, until) => this.#session.serve(batch, until))
    const serveReads: Serve<Query> = async (batch, until) => {
      await catchUp(node, clock, until)
      answerReads(batch, replica.state)
    }
    this.#reads = new CallQueue(clock, serveReads)
    this.stopped = this.#untilStopped(release)
    this.stopped.catch(() => undefined) // a failure must not end the process of a user who does not wait for it
    node.start()
    // The other nodes learn the commands of this one when it registers, also if it never writes.
    this.ready().catch(() => undefined)
  }

  async ready(): Promise<void> {
    for (;;) {
      this.#checkOpen()
      try {
        if (!this.#session.isRegistered) await this.#writes.add(null)
        await this.#reads.add(() => undefined)
        if (this.status().ready) return
      } catch {
        // The calls have timed out, or the node has stopped.
      }
      await sleep(this.#platform.clock, POLL_MS)
    }
  }

  write(name: string, input?: unknown): Promise<unknown> {
    try {
      this.#checkOpen()
      const invocation = encodeInvocation(this.#replica.machine, name, input)
      const bytes = Buffer.byteLength(invocation)
      if (bytes <= MAX_BATCH_BYTES) return this.#writes.add({ name, invocation }, bytes)
      const message = `The write has ${bytes} bytes as JSON, and at most ${MAX_BATCH_BYTES} are allowed.`
      throw new RaftError('NO_EFFECT', message)
    } catch (error) {
      return Promise.reject(error)
    }
  }

  read(query: Query): Promise<unknown> {
    if (this.#refusal !== null) return Promise.reject(this.#refusal)
    if (typeof query === 'function') return this.#reads.add(query)
    return Promise.reject(new RaftError('NO_EFFECT', 'read takes a function of the state.'))
  }

  status(): RaftStatus {
    const { raft, ready, members, diverged } = this.#node.status()
    const role = raft.role === 'preCandidate' ? 'candidate' : raft.role
    return {
      id: raft.id,
      role: this.#hasStopped ? 'stopped' : role,
      leader: this.#hasStopped ? null : this.#node.member.currentLeader,
      term: raft.currentTerm,
      ready: ready && this.#refusal === null,
      appliedIndex: raft.lastApplied,
      members: members.map(({ id, address, voter }) => ({ id, address, voter })),
      diverged,
    }
  }

  async addMember(id: number, address: string): Promise<void> {
    this.#checkOpen()
    checkId(id)
    splitAddress(address)
    await addMember(this.#node, this.#platform.clock, id, address)
  }

  async removeMember(id: number): Promise<void> {
    this.#checkOpen()
    checkId(id)
    await removeMember(this.#node, this.#platform.clock, id)
  }

  async backup(file: string): Promise<void> {
    checkText('file', file)
    try {
      const chunks = await this.read(() => this.#replica.backup())
      await writeBackup(file, chunks as Iterable<Uint8Array>)
    } catch (cause) {
      throw new RaftError('NO_EFFECT', `No backup was written: ${explain(cause)}`, { cause })
    }
  }

  close(): Promise<void> {
    this.#closed ??= this.#close()
    return this.#closed
  }

  async #close(): Promise<void> {
    const { clock } = this.#platform
    this.#refusal ??= new RaftError('NO_EFFECT', 'The node is closed.')
    const until = clock.now() + GRACE_MS
    while (this.#writes.bytes > 0 && clock.now() < until) await sleep(clock, POLL_MS)
    this.#writes.close(this.#refusal)
    await this.#node.stop()
    await this.stopped.catch(() => undefined)
  }

  async #untilStopped(release: () => Promise<void>): Promise<void> {
    try {
      await this.#node.stopped
    } catch (cause) {
      const message = `The node has stopped: ${explain(cause)}`
      this.#refusal = new RaftError('NO_EFFECT', message, { cause })
      throw this.#refusal
    } finally {
      this.#hasStopped = true
      this.#refusal ??= new RaftError('NO_EFFECT', 'The node is closed.')
      this.#writes.close(this.#refusal)
      this.#reads.close(this.#refusal)
      await release()
    }
  }

  #checkOpen(): void {
    if (this.#refusal !== null) throw this.#refusal
  }
}
