import { status } from '@grpc/grpc-js'
import type { ParticipantLinks } from '../../coordinator/driver.ts'
import { Refused } from '../../coordinator/participant-link.ts'
import type { LogPosition } from '../../protocol/lineage.ts'
import type { NodeName } from '../../protocol/messages.ts'
import type { Environment } from './environment.ts'
import type { Reply, Request } from './messages.ts'
import type { Process } from './process.ts'
import type { World } from './world.ts'

type Link = NonNullable<ReturnType<ParticipantLinks['link']>>

/** The transport of the coordinator's Driver: the simulated network in place of the Exchange streams. */
export class SimulatedLinks implements ParticipantLinks {
  /** The participants that are known to have no connection. */
  readonly lost = new Set<NodeName>()
  /** For each incarnation of a participant, its log position in its latest HelloReply. */
  readonly #repliedAt = new Map<string, number>()
  readonly #world: World
  readonly #process: Process
  readonly #environment: Environment
  /** The latest incarnation of each participant that has connected or replied. */
  readonly #incarnations: Map<NodeName, string>
  /** Connections that were made before the driver opened the links. */
  readonly #early: NodeName[] = []
  #changed = (name: NodeName, _failure: Error | null): void => void this.#early.push(name)

  constructor(
    world: World,
    process: Process,
    environment: Environment,
    incarnations: Map<NodeName, string>,
  ) {
    this.#world = world
    this.#process = process
    this.#environment = environment
    this.#incarnations = incarnations
  }

  open(changed: (name: NodeName, failure: Error | null) => void): void {
    this.#changed = changed
    for (const name of this.#early.splice(0)) changed(name, null)
  }

  /** There is a new connection. Replies reach the driver in a microtask, so this does too, and overtakes none. */
  connected(name: NodeName, incarnation: string): void {
    if (this.#leadOf(name, incarnation) > 0) this.#incarnations.set(name, incarnation)
    this.lost.delete(name)
    void Promise.resolve().then(() => this.#changed(name, null))
  }

  /** A real stream delivers replies in order, and this network does not. So a HelloReply that was overtaken is lost. */
  #isInOrder(from: NodeName, { incarnation, position }: LogPosition): boolean {
    if (!this.#isCurrent(from, incarnation)) return false
    if (position < (this.#repliedAt.get(incarnation) ?? 0)) return false
    this.#repliedAt.set(incarnation, position)
    return true
  }

  /** Only lasting faults are probed. The others would only add messages to every run. */
  probe(to: NodeName, deadlineMs: number): Promise<unknown> {
    if (this.#world.lasting.all.length === 0) return Promise.resolve()
    return this.ask(to, { kind: 'Probe' }, deadlineMs)
  }

  /** Resolves with whether the participant has done it. */
  ask(to: NodeName, request: Request, deadlineMs: number): Promise<boolean> {
    return this.#call(to, deadlineMs, `reply to ${request.kind}`, {
      send: () => request,
      receive: (reply) => (reply?.kind === 'done' ? reply.success : null),
    })
  }

  /** Its connection has ended. */
  lose(name: NodeName): void {
    this.lost.add(name)
    this.#changed(name, new Error('the connection has ended'))
  }

  link(to: NodeName): Link {
    const { history, plan } = this.#world
    const { name } = this.#process
    return {
      handshake: (hello, deadlineMs) =>
        this.#call(to, Math.min(deadlineMs, plan.delivery.ackTimeout), 'reply to Hello', {
          send: () => {
            if (hello.supersedes !== null) history.calledFinished(hello)
            return { kind: 'Handshake', hello, incarnation: this.#world.process(to).incarnation }
          },
          receive: (reply) =>
            reply?.kind === 'helloReply' && this.#isInOrder(to, reply.helloReply.log)
              ? reply.helloReply
              : null,
        }),
      vote: (message, deadlineMs) =>
        this.#call(to, deadlineMs, 'reply to VoteRequest', {
          send: () => {
            history.fact(message.transactionId).origin = message.origin
            return message
          },
          receive: (reply) => {
            if (reply?.kind !== 'vote' || !this.#isCurrent(to, reply.incarnation)) return null
            const { granted, ...vote } = reply.vote
            const defaults = { nodeId: to, reason: '', likes: 0, position: 0, replaces: false }
            return { callId: 0, reply: { ...defaults, ...vote, voteGranted: granted } }
          },
        }),
      decide: (message, deadlineMs) =>
        this.#call(to, deadlineMs, 'reply to a decision', {
          send: () => {
            const decision = message.kind === 'GlobalCommit' ? 'commit' : 'abort'
            history.decided(message.transactionId, name, decision)
            return message
          },
          receive: (reply) => {
            if (reply?.kind === 'ack' && this.#isCurrent(to, reply.incarnation)) {
              return { callId: 0, reply: { success: true, nodeId: to, position: reply.position } }
            }
            history.count('redeliveries')
            return null
          },
        }),
    }
  }

  /** Sends the request that `send` returns. Rejects if `receive` returns null. */
  #call<T>(
    to: NodeName,
    deadlineMs: number,
    label: string,
    { send, receive }: { send(): Request; receive(reply: Reply | null): T | null },
  ): Promise<T> {
    return new Promise((resolve, reject) => {
      const settle = (reply: Reply | null) => {
        const result = receive(reply)
        if (result !== null) resolve(result)
        else if (reply?.kind === 'refused') reject(new Refused(reply.reason, reply.reason))
        else reject(Object.assign(new Error('failed'), { code: status.DEADLINE_EXCEEDED }))
      }
      this.#environment.effect('send', () =>
        this.#process.call(to, send(), deadlineMs, (reply) =>
          this.#process.point(label, () => settle(reply)),
        ),
      )
    })
  }

  /**
   * False for a reply from an earlier incarnation of the participant, whose connection is gone. A reply from a later
   * incarnation comes over a new connection.
   */
  #isCurrent(from: NodeName, incarnation: string): boolean {
    const lead = this.#leadOf(from, incarnation)
    if (lead > 0) this.connected(from, incarnation)
    return lead >= 0
  }

  #leadOf(name: NodeName, incarnation: string): number {
    return numberOf(incarnation) - numberOf(this.#incarnations.get(name) ?? '')
  }
}

/** Incarnations are numbered in the order in which they began. */
function numberOf(incarnation: string): number {
  return Number(incarnation.slice(1))
}
