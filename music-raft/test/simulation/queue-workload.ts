import assert from 'node:assert/strict'
import { asBuffer } from '../../../common/as-buffer.ts'
import { CodedError } from '../../../common/errors.ts'
import type { Random } from '../../../lab/world/random.ts'
import type { Operation } from '../../queue/command.ts'
import type { QueueMachine } from '../../queue/queue.ts'
import { newTrack } from '../../queue/test/tracks.ts'
import { plain } from '../../queue/track.ts'
import { DEFAULT_LIMITS } from '../../queue/validate.ts'
import { Replica } from '../../server/replica.ts'
import { encodeCommand } from '../../server/wire/queue-command.ts'
import { queueService } from '../../server/wire/queue-wire.ts'
import type { ReplicatedNode } from '../../shell/assembly.ts'
import { Refused } from '../../shell/requests/pending-requests.ts'
import type { Write } from '../../shell/requests/router.ts'
import type { ObservedTrack, QueueInput, QueueOutput } from '../linearizability/queue-history.ts'
import { queueModel } from '../linearizability/queue-model.ts'
import type { NodeProcess } from './node-process.ts'
import type { ClientModel } from './plan.ts'
import type { Answer, Call, Workload } from './workload.ts'

const WRITES = [
  'AddTrack',
  'AddTracks',
  'VoteTrack',
  'RemoveTrack',
  'PlayNext',
  'PlayTrack',
] as const

type WriteMethod = (typeof WRITES)[number]

/** The music queue and its clients. */
export const queueWorkload: Workload<Replica, QueueInput, QueueOutput> = {
  machine: (clock) => new Replica(clock),
  start(node, replica) {
    node.start()
    return {
      serve: (call, timeoutMs) =>
        serve(node, replica, call, timeoutMs).then(
          (output) => ({ kind: 'done', output }),
          answerOf,
        ),
      stop: () => node.stop(),
    }
  },
  input: inputOf,
  read: { rpc: 'GetQueue' },
  probe: (client) => ({
    rpc: 'AddTrack',
    track: newTrack({ id: `probe-${client}`, title: '', artist: '', duration: 1 }),
  }),
  isRead: ({ rpc }) => rpc.startsWith('Get'),
  hasRequestIds: true,
  applied(checks, entry, outcome) {
    if (outcome !== null) checks.exactlyOnce.applied(entry, outcome)
  },
  stateOf: ({ machine }) => machine.snapshot(),
  model: queueModel,
}

/** The queue of a running node. */
export function queueOf({ running }: NodeProcess): QueueMachine {
  assert(running?.machine instanceof Replica)
  return running.machine.machine
}

async function serve(
  node: ReplicatedNode,
  replica: Replica,
  call: Call<QueueInput>,
  timeoutMs: number,
): Promise<QueueOutput> {
  const write = writeOf(call)
  if (write !== null)
    return decode(write.method as WriteMethod, asBuffer(await node.write(write, timeoutMs)))
  await node.read()
  return look(replica.machine, call.input)
}

function inputOf(random: Random, { reads, tracks }: ClientModel, client: string): QueueInput {
  const id = `t${random.below(tracks)}`
  if (random.chance(reads)) {
    const rpc = random.pick(['GetQueue', 'GetQueue', 'GetHistory', 'GetMetadata'] as const)
    return rpc === 'GetMetadata' ? { rpc, id } : { rpc }
  }
  const trackOf = (id: string) =>
    newTrack({ id, title: `title of ${id}`, artist: client, duration: 100 })
  const rpc = random.pick(WRITES)
  switch (rpc) {
    case 'AddTrack':
      return { rpc, track: trackOf(id) }
    case 'AddTracks': {
      const ids = Array.from({ length: 1 + random.below(4) }, () => `t${random.below(tracks)}`)
      return { rpc, tracks: ids.map(trackOf) }
    }
    case 'VoteTrack':
      return { rpc, id, up: random.chance(0.6) }
    case 'RemoveTrack':
    case 'PlayTrack':
      return { rpc, id }
    case 'PlayNext':
      return { rpc }
    default:
      return rpc satisfies never
  }
}

/** Null for a read. */
function writeOf({ input, identity, triedFrom }: Call<QueueInput>): Write | null {
  const operation = operationOf(input)
  if (operation === null) return null
  const { maxSessions } = DEFAULT_LIMITS
  return {
    method: input.rpc,
    command: operation.kind,
    data: encodeCommand({ identity: identity && { ...identity, maxSessions }, operation }),
    brief: true,
    isIdempotent: identity !== null,
    triedFrom,
  }
}

function operationOf(input: QueueInput): Operation | null {
  const { maxTracks, maxHistory } = DEFAULT_LIMITS
  switch (input.rpc) {
    case 'AddTrack':
      return { kind: 'ADD', maxTracks, ...input.track }
    case 'AddTracks':
      return { kind: 'ADDS', maxTracks, tracks: input.tracks }
    case 'RemoveTrack':
      return { kind: 'REMOVE', id: input.id }
    case 'VoteTrack':
      return { kind: 'VOTE', id: input.id, up: input.up }
    case 'PlayNext':
      return { kind: 'PLAY', maxHistory }
    case 'PlayTrack':
      return { kind: 'PLAYTRACK', maxHistory, id: input.id }
    case 'GetQueue':
    case 'GetHistory':
    case 'GetMetadata':
      return null
    default:
      return input satisfies never
  }
}

function look(machine: QueueMachine, input: QueueInput): QueueOutput {
  const all = { offset: 0, limit: Number.MAX_SAFE_INTEGER }
  switch (input.rpc) {
    case 'GetQueue':
      return listed(machine.queuePage(input.page ?? all))
    case 'GetHistory':
      return listed(machine.historyPage(input.page ?? all))
    case 'GetMetadata':
      return { track: shown(machine.track(input.id)) }
    default:
      throw new Error(`${input.rpc} does not only read`)
  }
}

function listed({ tracks, total }: ReturnType<QueueMachine['queuePage']>): QueueOutput {
  return { tracks: tracks.map((track) => shown(track)).filter((track) => track !== null), total }
}

function shown(track: ObservedTrack | null) {
  return track === null ? null : plain(track)
}

/** What a client reads in the encoded response to a write. */
function decode(method: WriteMethod, response: Buffer): QueueOutput {
  const { definition } = queueService
  if (method === 'PlayNext') {
    const track = definition.PlayNext.responseDeserialize(response)
    return { track: track.id === '' ? null : shown(track) }
  }
  if (method === 'AddTracks') {
    const { codes, total } = definition.AddTracks.responseDeserialize(response)
    return { codes, total }
  }
  const { code, position, total } = definition[method].responseDeserialize(response)
  return { code, position, total }
}

/** As the product tells its clients (queue-service.ts). */
function answerOf(error: unknown): Exclude<Answer, { kind: 'done' }> {
  if (error instanceof Refused) return { kind: 'refused' }
  if (!(error instanceof CodedError)) throw error
  // All nodes run this build, so no command waits for an upgrade.
  if (error.code === 'UPGRADE_UNFINISHED') throw error
  const unknown = error.code === 'OUTCOME_UNKNOWN' || error.code === 'INTERNAL'
  return { kind: unknown ? 'unknown' : 'refused' }
}
