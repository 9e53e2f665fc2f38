import { CodedError } from '../../common/errors.ts'
import type { NamedAddress } from '../../common/process/config.ts'
import type { Logger } from '../../common/process/logger.ts'
import { createClient } from '../../common/rpc/client.ts'
import type { LogFormatter } from '../../common/rpc/logging.ts'
import type { NodeName } from '../protocol/messages.ts'
import { transferService } from '../shell/chunk-encoding.ts'
import { coordinatorLogFormatter } from '../shell/log-formatter.ts'
import type { Source } from '../shell/read-picture.ts'
import type { PictureClient } from '../shell/wire.ts'
import { failFast } from './fail-fast.ts'
import { ParticipantLink } from './participant-link.ts'
import { type SlowParticipants, workingFirst } from './slow-participants.ts'

/** A participant counts as not connected if one of its connections cannot be opened for this long. */
const OPEN_MS = 10_000

/** The connections to the participants, in the configured order. */
export class Participants {
  /** The coordinator whose channels these are. */
  readonly node: NodeName
  readonly names: readonly NodeName[]
  readonly #clients: ReadonlyMap<NodeName, PictureClient>
  /**
   * Uploads and downloads have connections of their own. Otherwise a short call would wait behind the bytes of all transfers
   * that began before it (head-of-line blocking).
   */
  readonly #uploadClients: ReadonlyMap<NodeName, PictureClient>
  readonly #downloadClients: ReadonlyMap<NodeName, PictureClient>
  /** Votes and decisions have connections of their own, so that nothing that clients do with other calls can end them. */
  readonly #linkClients: ReadonlyMap<NodeName, PictureClient>
  readonly #links: ReadonlyMap<NodeName, ParticipantLink>
  /** The participants whose link has failed and is not connected again. Calls for clients do not wait for them. */
  readonly #lost = new Set<NodeName>()
  /** The connections beside the links that were needed, and are not open yet. `overdue`: a firewall may keep them out. */
  readonly #opening = new Map<PictureClient, 'asked' | 'overdue'>()
  #isClosed = false

  constructor(
    node: NodeName,
    addresses: readonly NamedAddress[],
    log: Logger,
    formatter: LogFormatter = coordinatorLogFormatter,
  ) {
    this.node = node
    this.names = addresses.map(({ name }) => name)
    const connect = () =>
      new Map(
        addresses.map(({ name, address }) => {
          const identity = { log, node, peer: name, onlyPeer: true, formatter } as const
          return [name, createClient(transferService, address, identity)]
        }),
      )
    this.#clients = connect()
    this.#uploadClients = connect()
    this.#downloadClients = connect()
    this.#linkClients = connect()
    this.#links = new Map(
      [...this.#linkClients].map(([name, client]) => [name, new ParticipantLink(client)]),
    )
  }

  /** Connects to all. Calls `changed` with null for every new connection, and with the reason when one is lost. */
  open(changed: (name: NodeName, failure: Error | null) => void): void {
    for (const [name, link] of this.#links) {
      link.open((failure) => {
        // The other connections would notice late that the participant hangs, and never that it has another address now.
        if (failure === null || !this.#lost.has(name)) {
          for (const clients of this.#besideLinks) clients.get(name)?.reconnect(0)
        }
        if (failure === null) this.#lost.delete(name)
        else this.#lost.add(name)
        changed(name, failure)
      })
    }
  }

  /** Use this for the requests of two-phase commit. Undefined: there is no participant of this name. */
  link(name: NodeName): ParticipantLink | undefined {
    return this.#links.get(name)
  }

  probe(name: NodeName, deadlineMs: number): Promise<unknown> {
    return this.named(name).unary('Status', { checkWrite: true }, { deadlineMs })
  }

  /** Use this for all other calls. Undefined: there is no participant of this name. */
  client(name: NodeName): PictureClient | undefined {
    return this.#clients.get(name)
  }

  /**
   * The same as `client`, but its calls fail fast while the participant is known to be down. Throws CodedError
   * UNKNOWN_NODE if there is no participant of this name.
   */
  named(name: string): PictureClient {
    return this.#use(this.#clients, name)
  }

  /** The participants of these names, to read a picture from. Throws like `named`. */
  sources(names: readonly string[]): readonly Source[] {
    return names.map((name) => ({ name, client: this.#use(this.#downloadClients, name) }))
  }

  /**
   * Use this to send uploads. Waits until all participants are connected, but no longer than `timeoutMs` milliseconds.
   * Rejects with CodedError UNKNOWN_NODE if there is no participant of such a name.
   */
  async forUploads(names: readonly string[], timeoutMs: number): Promise<readonly Source[]> {
    const asked = names.map((name) => ({ name, client: this.#use(this.#uploadClients, name) }))
    return Promise.all(
      asked.map(async ({ name, client }) => {
        // One that has come back meanwhile must not fail fast.
        const isConnected = await client.ready(timeoutMs)
        return { name, client: (isConnected && this.#uploadClients.get(name)) || client }
      }),
    )
  }

  get #besideLinks(): readonly ReadonlyMap<NodeName, PictureClient>[] {
    return [this.#clients, this.#uploadClients, this.#downloadClients]
  }

  #use(clients: ReadonlyMap<NodeName, PictureClient>, name: string): PictureClient {
    const client = clients.get(name)
    if (client === undefined) {
      throw new CodedError('UNKNOWN_NODE', `the participants are ${this.names.join(', ')}`)
    }
    if (this.#lost.has(name) || this.#keepsOut(name)) return failFast(client)
    if (!this.#opening.has(client) && !client.connected()) void this.#watchOpening(name, client)
    return client
  }

  async #watchOpening(name: NodeName, client: PictureClient): Promise<void> {
    this.#opening.set(client, 'asked')
    while (!(await client.ready(OPEN_MS)) && !this.#isClosed && !this.#lost.has(name)) {
      this.#opening.set(client, 'overdue')
    }
    this.#opening.delete(client)
  }

  #keepsOut(name: NodeName): boolean {
    return [...this.#opening].some(
      ([client, state]) =>
        state === 'overdue' && this.#besideLinks.some((clients) => clients.get(name) === client),
    )
  }

  /** The order in which to ask for something that any participant can answer. */
  workingFirst(slow: Pick<SlowParticipants, 'isSuspected'>): readonly NodeName[] {
    return workingFirst(this.connected(), slow)
  }

  /** Whether each participant can be reached now. */
  connected(): readonly (readonly [NodeName, boolean])[] {
    return [...this.#links].map(([name, link]) => [name, link.connected && !this.#keepsOut(name)])
  }

  /** Waits until all are connected, but no longer than `timeoutMs` milliseconds. */
  async ready(timeoutMs: number): Promise<void> {
    const clients = [...this.#clients.values(), ...this.#linkClients.values()]
    await Promise.all(clients.map((client) => client.ready(timeoutMs)))
  }

  /** Asks several participants at once, normally all. `unreachable` are those that did not answer. */
  async askAll<T>(
    ask: (client: PictureClient, name: NodeName) => Promise<T>,
    names = this.names,
  ): Promise<{ answers: (readonly [NodeName, T])[]; unreachable: NodeName[] }> {
    const settled = await Promise.allSettled(names.map((name) => ask(this.named(name), name)))
    const answers: (readonly [NodeName, T])[] = []
    const unreachable: NodeName[] = []
    settled.forEach((result, index) => {
      const name = names[index] ?? ''
      if (result.status === 'fulfilled') answers.push([name, result.value])
      else unreachable.push(name)
    })
    return { answers, unreachable }
  }

  close(): void {
    this.#isClosed = true
    for (const link of this.#links.values()) link.close()
    for (const clients of [this.#linkClients, ...this.#besideLinks]) {
      for (const client of clients.values()) client.close()
    }
  }
}
