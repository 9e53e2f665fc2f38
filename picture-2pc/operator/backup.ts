import type { IncomingMessage } from 'node:http'
import { Readable } from 'node:stream'
import { errnoOf } from '../../common/disk/storage-errors.ts'
import { messageOf } from '../../common/errors.ts'
import { type Inventory, type Omission, Refusal } from '../../common/operator/maintenance.ts'
import { decodeOmissions, OMISSIONS_TRAILER } from '../shell/backup-omissions.ts'
import { coordinatorOf, refusalIn, request } from './coordinator-api.ts'

/** Longer than a backup waits for transactions in doubt. */
const IDLE_TIMEOUT_MS = 120_000

/** See `Maintenance.backup`. */
export async function backup(
  inventory: Inventory,
  onOmission: (omission: Omission) => void,
): Promise<Readable> {
  const { name } = coordinatorOf(inventory)
  const failed = (error: unknown) =>
    new Refusal(
      errnoOf(error) === 'ECONNRESET'
        ? `${name} broke the backup off. Its log says why.`
        : `${name} does not answer (${messageOf(error)}).`,
    )
  const path = '/backup?requests=true&omissions=true'
  const response = await request(inventory, path, IDLE_TIMEOUT_MS).catch((error: unknown) => {
    throw failed(error)
  })
  if (response.statusCode !== 200) {
    throw new Refusal(`${name} has no whole backup to give: ${await refusalIn(response)}`)
  }
  async function* bytes(): AsyncGenerator<Buffer> {
    try {
      yield* response
    } catch (error) {
      throw failed(error)
    }
    for (const omission of omissionsOf(response)) onOmission(omission)
  }
  return Readable.from(bytes(), { objectMode: false })
}

function* omissionsOf({ trailers }: IncomingMessage): Generator<Omission> {
  const trailer = trailers[OMISSIONS_TRAILER]
  if (trailer === undefined) return
  const { nodes, pictures, pictureCount, disputed, disputedCount } = decodeOmissions(trailer)
  if (nodes.length > 0) {
    const what = `the pictures that are only on ${nodes.join(' or ')}, which could not be read`
    yield { cause: 'node-not-read', what }
  }
  if (pictureCount > 0) {
    const what = `${listed(pictures, pictureCount)}: no sound copy was found, or the nodes hold different pictures, and none is the most common (doctor --verify says which)`
    yield { cause: 'damaged', what }
  }
  if (disputedCount > 0) {
    const what = `the minority's copy of ${listed(disputed, disputedCount)}: the nodes hold different pictures, and a backup takes the one that most of them have`
    yield { cause: 'damaged', what }
  }
}

function listed(names: readonly string[], count: number): string {
  const shown = names.map((name) => JSON.stringify(name)).join(', ')
  return count === names.length ? shown : `${shown} and ${count - names.length} more`
}
