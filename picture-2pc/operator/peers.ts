import type { Inventory } from '../../common/operator/maintenance.ts'
import type { NamedAddress } from '../../common/process/config.ts'
import { createLogger } from '../../common/process/logger.ts'
import type { CopyChunk__Output } from '../../protos/types/CopyChunk.ts'
import type { StatusRequest } from '../../protos/types/StatusRequest.ts'
import type { StatusResponse__Output } from '../../protos/types/StatusResponse.ts'
import { Participants } from '../coordinator/participants.ts'
import type { ParticipantSnapshot } from '../protocol/participant-state.ts'
import { TRANSFER_MS } from '../shell/limits.ts'
import { CheckpointReader, type ElementConsumers } from '../shell/storage/checkpoint.ts'
import type { PictureClient } from '../shell/wire.ts'
import { coordinatorOf } from './coordinator-api.ts'
import { ANSWER_TIMEOUT_MS } from './probe.ts'

/** Connections to participants in the name of `node`, which log nothing. The caller closes them. */
export function connect(node: string, addresses: readonly NamedAddress[]): Participants {
  const { log } = createLogger({ node, level: 'silent', format: 'json' })
  return new Participants(node, addresses, log)
}

/** Runs `use` with connections to all participants of the inventory. */
export async function withParticipants<T>(
  inventory: Inventory,
  use: (peers: Participants) => Promise<T>,
): Promise<T> {
  const addresses = inventory.nodes.slice(1).map(({ name, grpc }) => ({ name, address: grpc }))
  const peers = connect(coordinatorOf(inventory).name, addresses)
  try {
    return await use(peers)
  } finally {
    peers.close()
  }
}

export function statusOf(
  client: PictureClient,
  request: StatusRequest,
  deadlineMs: number,
): Promise<StatusResponse__Output> {
  return client.unary('Status', request, { deadlineMs })
}

/** All that a participant knows at one moment. Rejects if it falls silent. */
export async function snapshotOf(
  client: PictureClient,
  consumers: ElementConsumers<ParticipantSnapshot> = {},
): Promise<ParticipantSnapshot> {
  const reader = new CheckpointReader<ParticipantSnapshot>('the copy', consumers)
  const lines = client.serverStream('Copy', {}, { deadlineMs: TRANSFER_MS })
  const idle = setTimeout(() => lines.cancel(), ANSWER_TIMEOUT_MS)
  try {
    for await (const { line } of lines as AsyncIterable<CopyChunk__Output>) {
      reader.add(line)
      idle.refresh()
    }
  } finally {
    clearTimeout(idle)
  }
  return reader.end().state
}
