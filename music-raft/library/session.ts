import type { NodeId } from '../raft/messages.ts'
import type { ReplicatedNode } from '../shell/assembly.ts'
import type { Platform } from '../shell/platform.ts'
import { BATCH, decodeResponse, encodeRegistration, encodeWrites, type Response } from './batch.ts'
import type { Call } from './call-queue.ts'
import { type Result, returnedValue } from './command.ts'
import { RaftError } from './error.ts'
import { explain, mayHaveEffect } from './explain.ts'
import { catchUp } from './reads.ts'
import type { Replica } from './replica.ts'

export interface Write {
  readonly name: string
  /** See `encodeInvocation`. */
  readonly invocation: string
}

/**
 * The client session of a node (§6.3). It sends the writes of this node, a batch as one request. A session has one
 * request at a time, which is what CallQueue gives it.
 */
export class Session {
  readonly #node: ReplicatedNode
  readonly #replica: Replica
  readonly #platform: Pick<Platform, 'clock' | 'uuid'>
  /** null until the session is registered. */
  #client: string | null = null
  #request = 0

  constructor(node: ReplicatedNode, replica: Replica, platform: Pick<Platform, 'clock' | 'uuid'>) {
    this.#node = node
    this.#replica = replica
    this.#platform = platform
  }

  get isRegistered(): boolean {
    return this.#client !== null
  }

  /** See `Serve`. A call without a write only waits for the registration. */
  async serve(batch: readonly Call<Write | null>[], until: number): Promise<void> {
    const client = this.#client ?? (await this.#register(until))
    const writes = batch.filter((call): call is Call<Write> => call.request !== null)
    const refusals = await this.#refusals(writes, until)
    const sent = writes.filter(({ request }) => !refusals.has(request.name))
    const results = sent.length === 0 ? [] : await this.#write(client, sent, until)
    let next = 0
    for (const { request, resolve, reject } of batch) {
      if (request === null) resolve(undefined)
      else if (refusals.has(request.name)) reject(refusals.get(request.name))
      else {
        try {
          if (results instanceof RaftError) throw results
          resolve(returnedValue(request.name, results[next++] ?? '[]'))
        } catch (error) {
          reject(error)
        }
      }
    }
  }

  async #register(until: number): Promise<string> {
    // First the whole log: if this node lacks a command in it, it stops before it tells the others anything.
    await catchUp(this.#node, this.#platform.clock, until)
    const client = this.#platform.uuid()
    const commands = Object.keys(this.#replica.machine.commands)
    this.#request = 1
    const registration = { client, request: this.#request, node: this.#node.member.id, commands }
    await this.#send(encodeRegistration(registration), until)
    this.#client = client
    return client
  }

  /**
   * The commands that a member does not have yet, with the error for each. A member would have to stop at such a command,
   * so it is not written before all have been upgraded.
   */
  async #refusals(
    writes: readonly Call<Write>[],
    until: number,
  ): Promise<ReadonlyMap<string, RaftError>> {
    const names = [...new Set(writes.map(({ request }) => request.name))]
    const refusals = new Map<string, RaftError>()
    if (names.every((name) => this.#membersWithout(name).length === 0)) return refusals
    await catchUp(this.#node, this.#platform.clock, until) // the last one may just have been upgraded
    for (const name of names) {
      const ids = this.#membersWithout(name)
      if (ids.length === 0) continue
      const message = `Not all members have the command "${name}" yet. Upgrade node ${ids.join(', ')}.`
      refusals.set(name, new RaftError('NO_EFFECT', message))
    }
    return refusals
  }

  #membersWithout(command: string): NodeId[] {
    const { voters, learners } = this.#node.member.membership.configuration
    return [...voters, ...learners]
      .map(({ id }) => id)
      .filter((id) => this.#replica.lacks(id, command))
  }

  /** Resolves with an error if the outcome is unknown. Rejects only if the writes had no effect. */
  async #write(
    client: string,
    calls: readonly Call<Write>[],
    until: number,
  ): Promise<readonly Result[] | RaftError> {
    this.#request += 1
    const invocations = calls.map(({ request }) => request.invocation)
    let response: Response
    try {
      response = await this.#send(encodeWrites(client, this.#request, invocations), until)
    } catch (cause) {
      if (!mayHaveEffect(cause)) throw cause
      const message =
        'No leader has confirmed the write. It may have taken effect, or may do so later.'
      return new RaftError('OUTCOME_UNKNOWN', message, { cause })
    }
    if (response === 'tooLarge') return this.#ownResults(client, until)
    if (response !== 'noSession') return response
    this.#client = null
    throw new Error('the session of this node had expired')
  }

  async #ownResults(client: string, until: number): Promise<readonly Result[] | RaftError> {
    const why = await catchUp(this.#node, this.#platform.clock, until).then(
      () => 'the session has expired',
      explain,
    )
    return (
      this.#replica.resultsOf(client, this.#request) ??
      new RaftError('OUTCOME_UNKNOWN', `The write has taken effect, but its result is lost: ${why}`)
    )
  }

  async #send(data: Uint8Array, until: number): Promise<Response> {
    const write = {
      command: BATCH,
      data,
      triedFrom: 0,
      method: 'Write',
      brief: false,
      isIdempotent: true,
      isPatient: true,
    }
    return decodeResponse(await this.#node.write(write, until - this.#platform.clock.now()))
  }
}
