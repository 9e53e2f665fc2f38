import { createHash } from 'node:crypto'
import { createReadStream } from 'node:fs'
import { StorageFailure } from '../../common/disk/storage-errors.ts'
import { CodedError } from '../../common/errors.ts'
import { escapeControls } from '../../common/escape-controls.ts'
import type { NewState } from '../participant/new-state.ts'
import type { BlobStore } from '../participant/pictures/blob-store.ts'
import type { Prepared } from '../protocol/participant-records.ts'
import type { ParticipantSnapshot } from '../protocol/participant-state.ts'
import type { Picture } from '../protocol/pictures.ts'
import type { Staged } from '../protocol/resource.ts'
import { TRANSFER_MS } from '../shell/limits.ts'
import { readPicture, type Source } from '../shell/read-picture.ts'
import { toCodedError } from '../shell/reason.ts'
import { checksumsIn, pathOfBlob } from './local-pictures.ts'

/** What was acknowledged is copied whatever MAX_PICTURE_BYTES says today. That setting is never above this. */
export const MAX_STORED_BYTES = 1024 ** 3

/** A picture, or with `transactionId` an upload in doubt. */
export interface Wanted {
  readonly filename: string
  readonly sha256: string
  readonly transactionId?: string
}

/** A place that may have the bytes. They fail with CodedError PICTURE_NOT_FOUND or DAMAGED_PICTURE if it has not. */
export type ByteSource = (wanted: Wanted) => AsyncIterable<Uint8Array>

/** A running participant. It sends what it has under the name now. */
export function bytesFrom(source: Source): ByteSource {
  return async function* ({ filename, transactionId }) {
    const chunks: AsyncIterable<{ readonly data: Buffer }> =
      transactionId === undefined
        ? readPicture([source], filename, new AbortController().signal)
        : source.client.serverStream(
            'DownloadStream',
            { filename, transactionId },
            { deadlineMs: TRANSFER_MS },
          )
    for await (const { data } of chunks) yield data
  }
}

/** The files in a data directory, whatever its log says. They are all read when the first one is asked for. */
export function bytesOnDisk(
  directory: string,
  checked: (done: number, all: number) => void,
): ByteSource {
  let paths: ReadonlyMap<string, string> | undefined
  return async function* ({ filename, sha256 }) {
    paths ??= pathsByChecksum(directory, await checksumsIn(directory, null, checked))
    const path = paths.get(sha256)
    if (path === undefined) throw new CodedError('DAMAGED_PICTURE', filename)
    yield* createReadStream(path)
  }
}

export function pathsByChecksum(
  directory: string,
  files: ReadonlyMap<string, string>,
): ReadonlyMap<string, string> {
  return new Map([...files].map(([blob, sha256]) => [sha256, pathOfBlob(directory, blob)]))
}

/** Where a copy finds its bytes, in this order. */
export interface Supply {
  /** The files that the disk has already, by their checksum. */
  readonly present: ReadonlyMap<string, string>
  /** The running participant whose state is copied. Null: that state was read from a disk. */
  readonly live: ByteSource | null
  readonly others: readonly ByteSource[]
}

export interface Copied {
  readonly state: NewState
  /** The pictures of which no source has sound bytes. They stay in the list, damaged as they are at the source. */
  readonly damaged: readonly string[]
}

/**
 * Stores the bytes that belong to the state of a participant. Without the node that is being filled no transaction can
 * commit, so the source does not change, except by decisions on what it is in doubt about, and by operations on that
 * node alone. The copy is in doubt about the same transactions, and will ask for their decisions. It also has the
 * commits that the coordinator may still send, and can acknowledge them.
 */
export async function copyState(
  {
    pictures,
    prepared,
    committed,
    heuristicDecisions,
    history,
    lacksPictures,
  }: ParticipantSnapshot,
  supply: Supply,
  blobs: BlobStore,
  progress: (text: string) => void,
): Promise<Copied> {
  const locked = new Set(prepared.map(({ filename }) => filename))
  const copied: [string, Picture][] = []
  const damaged: string[] = []
  for (const [filename, picture] of pictures) {
    const found = await obtain(blobs, supply, { filename, ...picture })
    // It was deleted meanwhile. If that was a transaction in doubt, the copy will learn its decision too.
    if (found === 'gone' && !locked.has(filename)) continue
    if (found === 'damaged') damaged.push(filename)
    copied.push([filename, typeof found === 'string' ? picture : { ...picture, ...found }])
    progress(`copied ${copied.length} of ${pictures.length} pictures`)
  }
  const inDoubt: Prepared[] = []
  for (const transaction of prepared) {
    const { operation, transactionId, filename } = transaction
    if (operation.kind !== 'upload') {
      inDoubt.push(transaction)
      continue
    }
    const found = await obtain(blobs, supply, { filename, transactionId, ...operation })
    if (found === 'gone') {
      throw new Error(
        `The upload of ${escapeControls(filename)} was decided meanwhile. Run this command again.`,
      )
    }
    if (found === 'damaged') damaged.push(filename)
    inDoubt.push(found === 'damaged' ? transaction : { ...transaction, blob: found.blob })
  }
  const state = {
    pictures: copied,
    prepared: inDoubt,
    committed,
    heuristicDecisions,
    lacksPictures,
  }
  return { state: { ...state, ...(history && { history }) }, damaged }
}

/** `gone`: the live source no longer has it. */
export async function obtain(
  blobs: BlobStore,
  { present, live, others }: Supply,
  wanted: Wanted & { readonly size: number },
): Promise<Staged | 'gone' | 'damaged'> {
  const { sha256, size } = wanted
  const path = present.get(sha256)
  const blob = path === undefined ? null : await blobs.link(path)
  if (blob !== null) return { blob, size, sha256 }
  const found = live === null ? 'damaged' : await store(blobs, live(wanted))
  if (found !== 'damaged') return found
  for (const source of others) {
    const staged = await store(blobs, source(wanted))
    if (typeof staged === 'string') continue
    if (staged.sha256 === sha256) return staged
    await blobs.remove(staged.blob)
  }
  return 'damaged'
}

async function store(
  blobs: BlobStore,
  bytes: AsyncIterable<Uint8Array>,
): Promise<Staged | 'gone' | 'damaged'> {
  try {
    return await readBack(blobs, await blobs.receive(bytes, MAX_STORED_BYTES))
  } catch (error) {
    const { code } = error instanceof CodedError ? error : toCodedError(error)
    if (code === 'PICTURE_NOT_FOUND') return 'gone'
    if (code === 'DAMAGED_PICTURE') return 'damaged'
    throw error
  }
}

/** Rejects unless the new file has the bytes that were written to it. */
async function readBack(blobs: BlobStore, staged: Staged): Promise<Staged> {
  const hash = createHash('sha256')
  const file = await blobs.read(staged.blob).catch(() => null)
  for await (const chunk of file?.createReadStream() ?? []) hash.update(chunk)
  if (hash.digest('hex') === staged.sha256) return staged
  throw new StorageFailure(`the new file ${staged.blob} cannot be read back`)
}
