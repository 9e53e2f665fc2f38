import { loadFastMessage } from '../../../common/rpc/proto.ts'
import type {
  Command as CommandMessage,
  Command__Output as ReceivedCommand,
} from '../../../protos/types/queue/Command.ts'
import type { Command, Operation } from '../../queue/command.ts'
import type { CommandDetails } from '../../queue/command-details.ts'
import { CONFIG } from '../../raft/messages.ts'

const codec = loadFastMessage<CommandMessage, ReceivedCommand>('queue-state.proto', 'queue.Command')

/** A command as the data of its log entry. */
export function encodeCommand({ identity, operation }: Command): Buffer {
  return codec.serialize({ ...identity, ...messageOf(operation) })
}

/** Marks a command as a retry. See `Command.tried_from`. */
export function markAsRetry(command: Uint8Array, triedFrom: number): Buffer {
  // In protobuf, two encoded messages in a row are one message with the fields of both.
  return Buffer.concat([command, codec.serialize({ triedFrom })])
}

/** `index`: of its log entry. null: these bytes are no command. */
export function decodeCommand(data: Uint8Array, index: number): Command | null {
  let message: ReceivedCommand
  try {
    message = codec.deserialize(data)
  } catch {
    return null
  }
  const operation = operationOf(message)
  if (operation === null) return null
  const { clientId, requestId, maxSessions, triedFrom } = message
  if (clientId === '') return { identity: null, operation }
  const triedAgo = triedFrom === 0 ? 0 : index - triedFrom
  return { identity: { clientId, requestId, maxSessions, triedAgo }, operation }
}

function messageOf(operation: Operation): CommandMessage {
  switch (operation.kind) {
    case 'ADD':
      return { maxTracks: operation.maxTracks, add: operation }
    case 'ADDS':
      return { maxTracks: operation.maxTracks, adds: { tracks: [...operation.tracks] } }
    case 'REMOVE':
      return { remove: operation }
    case 'VOTE':
      return { vote: operation }
    case 'PLAY':
      return { maxHistory: operation.maxHistory, play: {} }
    case 'PLAYTRACK':
      return { maxHistory: operation.maxHistory, playTrack: operation }
    default:
      return operation satisfies never
  }
}

function operationOf({
  maxTracks,
  maxHistory,
  add,
  adds,
  remove,
  vote,
  play,
  playTrack,
}: ReceivedCommand): Operation | null {
  if (add) {
    const { id, title, artist, duration } = add
    return { kind: 'ADD', maxTracks, id, title, artist, duration }
  }
  if (adds) return { kind: 'ADDS', maxTracks, tracks: adds.tracks }
  if (remove) return { kind: 'REMOVE', id: remove.id }
  if (vote) return { kind: 'VOTE', id: vote.id, up: vote.up }
  if (playTrack) return { kind: 'PLAYTRACK', maxHistory, id: playTrack.id }
  return play ? { kind: 'PLAY', maxHistory } : null
}

/** What people should read of the command of a log entry: the titles of songs, or else their ids. */
export function textOf(command: string, data: Uint8Array): string {
  const operation = decodeCommand(data, 0)?.operation
  switch (operation?.kind) {
    case 'ADD':
      return operation.title || operation.id
    case 'ADDS':
      return operation.tracks.map(({ title, id }) => title || id).join(', ')
    case 'REMOVE':
    case 'VOTE':
    case 'PLAYTRACK':
      return operation.id
    default:
      // The core reads the configuration of the cluster. It is text.
      return command === CONFIG ? Buffer.from(data).toString() : ''
  }
}

/** What a recording needs besides `textOf` to tell a command in words. */
export function detailsOf(data: Uint8Array): CommandDetails | undefined {
  const operation = decodeCommand(data, 0)?.operation
  if (operation === undefined) return undefined
  const { kind } = operation
  if (kind === 'VOTE') return { operation: kind, up: operation.up }
  if (kind !== 'ADD' && kind !== 'ADDS') return { operation: kind }
  const tracks = kind === 'ADD' ? [operation] : operation.tracks
  return { operation: kind, songs: tracks.map(({ id, title }) => ({ key: id, text: title || id })) }
}
