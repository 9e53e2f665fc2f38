import { dirname } from 'node:path'
import {
  readChunks,
  replaceFile,
  type SizeAndChecksum,
  syncDirectory,
} from '../../../common/disk/durable-file.ts'
import { type FileSystem, nodeFileSystem } from '../../../common/disk/file-system.ts'
import { CorruptLog, toStorageError } from '../../../common/disk/storage-errors.ts'
import { parseStored, stringifyStored } from '../stored-names.ts'

/** At most this many elements of a list are turned into text at a time. It takes a few milliseconds. */
const SLICE = 1000
const HEADER_BYTES = 9
/** The character that ends a line. JSON text never contains it. */
const LINE_END = 10

/** A state, and the sequence number of the last record that led to it. */
export interface Checkpoint<S> {
  readonly sequence: number
  readonly state: S
}

/**
 * Functions that take the elements of long lists, one by one. Such a list stays empty in the state that is read, so that
 * its elements are not in memory twice.
 */
export type ElementConsumers<S> = {
  readonly [L in keyof S]?: (element: S[L] extends readonly (infer E)[] ? E : never) => void
}

/**
 * Replaces the last checkpoint with this one. It is durable when the promise resolves, with its size in bytes. The
 * first line is the checksum of all others. The second is the state, but its long lists are empty there. The other
 * lines hold the elements of those lists, because turning a million pictures into one text would stop the process for
 * seconds. The elements must not change meanwhile. Rejects with DiskFull or StorageFailure.
 */
export async function writeCheckpoint<S>(
  path: string,
  checkpoint: Checkpoint<S>,
  fileSystem?: FileSystem,
): Promise<number> {
  const content = {
    chunks: encodedLines(checkpoint),
    headerBytes: HEADER_BYTES,
    header: ({ checksum }: SizeAndChecksum) => Buffer.from(headOf(checksum), 'utf8'),
  }
  const { size } = await replaceFile(path, content, fileSystem)
  return size
}

function* encodedLines<S>(checkpoint: Checkpoint<S>): Generator<Buffer> {
  for (const line of linesOf(checkpoint)) yield Buffer.from(`${line}\n`, 'utf8')
}

/**
 * Reads the last checkpoint; null: there is none. It reads line by line, because the file can be too large to have
 * it in memory as a whole. Rejects with CorruptLog or StorageFailure.
 */
export async function readCheckpoint<S>(
  path: string,
  fileSystem: FileSystem = nodeFileSystem,
  consumers: ElementConsumers<S> = {},
): Promise<(Checkpoint<S> & { readonly bytes: number }) | null> {
  const fd = await openIfExists(path, fileSystem)
  if (fd === null) return null
  const reader = new CheckpointReader<S>(path, consumers)
  try {
    const head = Buffer.alloc(HEADER_BYTES)
    await fileSystem.readAt(fd, head, 0)
    const { size, checksum } = await readLines(
      path,
      readChunks(fileSystem, fd, HEADER_BYTES),
      (line) => reader.add(line),
    )
    if (head.toString('utf8') !== headOf(checksum)) {
      throw new CorruptLog(path, 0, 'its checksum does not match')
    }
    return { ...reader.end(), bytes: size }
  } catch (error) {
    throw toStorageError(error, `reading ${path}`)
  } finally {
    await fileSystem.close(fd)
  }
}

/** Puts a checkpoint together from its lines. Errors name `path` as their source. Throws CorruptLog. */
export class CheckpointReader<S> {
  readonly #path: string
  readonly #consumers: ElementConsumers<S>
  #checkpoint: Checkpoint<S> | null = null

  constructor(path: string, consumers: ElementConsumers<S> = {}) {
    this.#path = path
    this.#consumers = consumers
  }

  add(line: string): void {
    if (this.#checkpoint === null) this.#checkpoint = parseHeader<S>(this.#path, line)
    else addSlice(this.#path, this.#checkpoint.state, line, this.#consumers)
  }

  end(): Checkpoint<S> {
    if (this.#checkpoint !== null) return this.#checkpoint
    throw new CorruptLog(this.#path, 0, 'it is no checkpoint')
  }
}

/** Opens a file, and makes sure that it is still there after a power failure. Null: there is none. */
async function openIfExists(path: string, fileSystem: FileSystem): Promise<number | null> {
  try {
    const fd = await fileSystem.open(path, 'read')
    await syncDirectory(dirname(path), fileSystem)
    return fd
  } catch (error) {
    if (error instanceof Error && 'code' in error && error.code === 'ENOENT') return null
    throw toStorageError(error, `reading ${path}`)
  }
}

/** Gives each line to `consume`. Resolves with the size and checksum of all chunks. */
async function readLines(
  path: string,
  chunks: AsyncGenerator<Buffer, SizeAndChecksum, undefined>,
  consume: (line: string) => void,
): Promise<SizeAndChecksum> {
  let rest: Buffer[] = []
  for (;;) {
    const { done, value } = await chunks.next()
    if (done) {
      if (rest.length > 0) throw new CorruptLog(path, 0, 'it ends in the middle of a line')
      return value
    }
    let at = 0
    for (let end = value.indexOf(LINE_END); end !== -1; end = value.indexOf(LINE_END, at)) {
      consume(Buffer.concat([...rest, value.subarray(at, end)]).toString('utf8'))
      rest = []
      at = end + 1
    }
    if (at < value.byteLength) rest.push(value.subarray(at))
  }
}

function parseHeader<S>(path: string, line: string): Checkpoint<S> {
  const { sequence, state } = parsed<Checkpoint<S>>(path, 'it', line)
  if (!Number.isSafeInteger(sequence) || sequence < 0 || state === undefined) {
    throw new CorruptLog(path, 0, 'it is no checkpoint')
  }
  return { sequence, state }
}

function addSlice<S>(path: string, state: S, line: string, consumers: ElementConsumers<S>): void {
  const { list, elements } = parsed<Slice>(path, 'a line of it', line)
  const whole = listIn(state, list)
  if (whole === null || !Array.isArray(elements)) {
    throw new CorruptLog(path, 0, 'it is no checkpoint')
  }
  const consume = consumers[list as keyof S] as ((element: unknown) => void) | undefined
  for (const element of elements) {
    if (consume === undefined) whole.push(element)
    else consume(element)
  }
}

interface Slice {
  readonly list: string
  readonly elements: readonly unknown[]
}

function listIn(state: unknown, name: string): unknown[] | null {
  if (typeof state !== 'object' || state === null || !Object.hasOwn(state, name)) return null
  const list = (state as Record<string, unknown>)[name]
  return Array.isArray(list) ? list : null
}

/** A checkpoint as lines of JSON. The elements of a long list are spread over several lines. */
export function* linesOf<S>({ sequence, state }: Checkpoint<S>): Generator<string> {
  if (typeof state !== 'object' || state === null || Array.isArray(state)) {
    yield stringifyStored({ sequence, state })
    return
  }
  const lists = Object.entries(state).filter(
    (entry): entry is [string, readonly unknown[]] =>
      Array.isArray(entry[1]) && entry[1].length > SLICE,
  )
  const emptied = Object.fromEntries(lists.map(([list]) => [list, []]))
  yield stringifyStored({ sequence, state: { ...state, ...emptied } })
  for (const [list, all] of lists) {
    for (let at = 0; at < all.length; at += SLICE) {
      yield stringifyStored({ list, elements: all.slice(at, at + SLICE) } satisfies Slice)
    }
  }
}

function headOf(checksum: number): string {
  return `${checksum.toString(16).padStart(8, '0')}\n`
}

/** Reads JSON that must hold an object. Throws CorruptLog: the checksum was right, but this program did not write it. */
export function parsed<T>(path: string, what: string, text: string): T {
  let value: unknown
  try {
    value = parseStored(text)
  } catch {
    throw new CorruptLog(path, 0, `${what} is not JSON`)
  }
  if (typeof value !== 'object' || value === null) {
    throw new CorruptLog(path, 0, `${what} is no object`)
  }
  return value as T
}
