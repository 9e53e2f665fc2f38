import { randomUUID } from 'node:crypto'
import { setTimeout as sleep } from 'node:timers/promises'
import { createLogger } from '../../../common/process/logger.ts'
import type { Random } from '../../../lab/world/random.ts'
import type { QueueList__Output } from '../../../protos/types/queue/QueueList.ts'
import type { QueueResponse__Output } from '../../../protos/types/queue/QueueResponse.ts'
import type { Track__Output } from '../../../protos/types/queue/Track.ts'
import type { Outcome } from '../../../test/proof/torture/round.ts'
import { QueueClient, type RequestIdentity } from '../../client/client.ts'
import { CallFailed, type CallResult } from '../../client/retry.ts'
import { newTrack } from '../../queue/test/tracks.ts'
import type { QueueInput, QueueOperation, QueueOutput } from '../linearizability/queue-history.ts'
import type { TortureNodes } from './nodes.ts'

const { log } = createLogger({ node: '0', level: 'silent', format: 'json' })

/** After this time a request is given up. Its outcome is unknown, or it was refused each time. */
const REQUEST_TIMEOUT_MS = 4000
/** The same when everything is repaired. */
const SETTLE_MS = 30_000
const PAUSE_MS = [10, 120] as const
/** Tracks that the next requests are about are among this many of the latest. */
const RECENT = 40

/** What all clients of a round share. */
export interface SharedState {
  readonly nodes: TortureNodes
  readonly history: QueueOperation[]
  /** The ids of all tracks that somebody asked to add. */
  readonly ids: string[]
  readonly answered: (outcome: Outcome) => void
}

interface Open {
  readonly operation: QueueOperation
  readonly identity: RequestIdentity
}

/**
 * Sends one request after the other, and records what came back when. After a request whose outcome is unknown it goes on under a new
 * name. So it can ask later, under the old name, what came of that request.
 */
export class TortureClient {
  readonly name: number
  readonly #shared: SharedState
  readonly #random: Random
  readonly #client: QueueClient
  #identity: RequestIdentity = { clientId: randomUUID(), requestId: 0 }
  #added = 0
  #played = 0
  readonly #open: Open[] = []

  constructor(name: number, shared: SharedState, random: Random) {
    this.name = name
    this.#shared = shared
    this.#random = random
    this.#client = this.#connect(REQUEST_TIMEOUT_MS)
  }

  async work(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      await this.ask(this.#next())
      await sleep(this.#random.between(...PAUSE_MS))
    }
  }

  /** Sends one request and records it. */
  async ask(input: QueueInput): Promise<void> {
    const { history, nodes, answered } = this.#shared
    const { requestId, clientId } = this.#identity
    const identity = { clientId, requestId: requestId + 1 }
    this.#identity = identity
    const operation = { client: this.name, call: performance.now(), input }
    try {
      const { answer, leader } = await send(this.#client, input, identity)
      if (leader !== null) nodes.leader = leader
      history.push({ ...operation, return: performance.now(), output: answer })
      answered('acknowledged')
      if (input.rpc === 'GetHistory' && 'total' in answer) this.#played = answer.total
    } catch (error) {
      if (!(error instanceof CallFailed)) throw error
      if (error.outcome === 'refused' || input.rpc.startsWith('Get')) return answered('refused')
      answered('unknown')
      const unknown = { ...operation, return: null, output: null }
      history.push(unknown)
      this.#open.push({ operation: unknown, identity })
      this.#identity = { clientId: randomUUID(), requestId: 0 }
    }
  }

  /** Sends every request again whose outcome is unknown. Rejects if one of them is still not answered. */
  async settle(): Promise<void> {
    const { history } = this.#shared
    const client = this.#connect(SETTLE_MS)
    try {
      for (const { operation, identity } of this.#open.splice(0)) {
        const { answer } = await send(client, operation.input, identity)
        const settled = { ...operation, return: performance.now(), output: answer }
        history[history.indexOf(operation)] = settled
      }
    } finally {
      client.close()
    }
  }

  close(): void {
    this.#client.close()
  }

  #connect(timeoutMs: number): QueueClient {
    return new QueueClient({ endpoints: this.#shared.nodes.endpoints, log, timeoutMs })
  }

  #next(): QueueInput {
    const random = this.#random
    const dice = random.next()
    const id = random.any(this.#shared.ids.slice(-RECENT)) ?? 'none'
    if (dice < 0.28) {
      const again = random.chance(0.1)
      const track = this.#track(again ? id : null)
      if (random.chance(0.8)) return { rpc: 'AddTrack', track }
      return { rpc: 'AddTracks', tracks: [track, this.#track(null), this.#track(null)] }
    }
    if (dice < 0.4) return { rpc: 'PlayNext' }
    if (dice < 0.46) return { rpc: 'PlayTrack', id }
    if (dice < 0.52) return { rpc: 'RemoveTrack', id }
    if (dice < 0.74) return { rpc: 'VoteTrack', id, up: random.chance(0.7) }
    if (dice < 0.84) return { rpc: 'GetQueue' }
    if (dice < 0.9) return { rpc: 'GetMetadata', id }
    return { rpc: 'GetHistory', page: { offset: Math.max(0, this.#played - 5), limit: 20 } }
  }

  /** null: one of its own, not added before. */
  #track(known: string | null) {
    this.#added += 1
    const id = known ?? `${this.name}.${this.#added}`
    this.#shared.ids.push(id)
    return newTrack({ id, title: `Track ${id}`, artist: 'A', duration: 60 })
  }
}

async function send(
  client: QueueClient,
  input: QueueInput,
  identity: RequestIdentity,
): Promise<CallResult<QueueOutput>> {
  switch (input.rpc) {
    case 'AddTrack':
      return changed(await client.addTrack(input.track, identity))
    case 'AddTracks': {
      const { answer, ...rest } = await client.addTracks(input.tracks, identity)
      return { ...rest, answer: { codes: answer.codes, total: answer.total } }
    }
    case 'RemoveTrack':
      return changed(await client.change(input.rpc, { id: input.id }, identity))
    case 'VoteTrack':
      return changed(await client.change(input.rpc, { id: input.id, up: input.up }, identity))
    case 'PlayNext':
      return track(await client.playNext(identity))
    case 'PlayTrack':
      return changed(await client.change(input.rpc, { id: input.id }, identity))
    case 'GetMetadata':
      return track(await client.getMetadata(input.id))
    case 'GetQueue':
      return list(await client.getQueue(input.page))
    case 'GetHistory':
      return list(await client.getHistory(input.page))
    default:
      return input satisfies never
  }
}

function changed({ answer, ...rest }: CallResult<QueueResponse__Output>): CallResult<QueueOutput> {
  const { code, position, total } = answer
  return { ...rest, answer: { code, position, total } }
}

function track({ answer, ...rest }: CallResult<Track__Output>): CallResult<QueueOutput> {
  return { ...rest, answer: { track: answer.id === '' ? null : answer } }
}

function list({ answer, ...rest }: CallResult<QueueList__Output>): CallResult<QueueOutput> {
  return { ...rest, answer: { tracks: answer.queue, total: answer.total } }
}
