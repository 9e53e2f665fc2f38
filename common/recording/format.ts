/**
 * A recording: the inputs of the cores of a cluster, for deterministic replay. It is JSON Lines, usually compressed with
 * gzip. This code also runs in browsers.
 *
 * - The first line is a `RecordingHeader`. Empty lines mean nothing.
 * - Then come the parts, one after the other. Each incarnation of a node writes one part.
 * - A part begins with a `PartHeader`. Then come the objects that the core found on its disk, and then its turns, as arrays.
 * - If a node went on without recording, its part ends with an `EndMarker`.
 * - A `MissingMarker` stands for a node that did not respond.
 * - The last line is `END_OF_FILE`, if the header says so. A line break follows the last line.
 */
export interface RecordingHeader {
  /** The version of this format. */
  readonly recording: 1
  /** Milliseconds since 1970. */
  readonly savedAt: number
  readonly hasEnd?: true
}

export const END_OF_FILE = { endOfFile: true } as const

/** The parts of this node are missing, or the last one is truncated. */
export interface MissingMarker {
  readonly missing: string
  /** Its parts were read from its folder and are complete. Its process ended after the last turn. */
  readonly isDead?: true
}

/** This node had no room to record more. */
export interface EndMarker {
  readonly ended: string
}

export interface PartHeader<Start = unknown> {
  readonly part: 'raft' | 'coordinator' | 'participant'
  readonly node: string
  /** The version and the commit of the program that wrote this part. */
  readonly build: string
  /** The time when the part began: by the clock of the process, and in milliseconds since 1970. */
  readonly now: number
  readonly wallTime: number
  /** What the core was built with. */
  readonly start: Start
}

/** The inputs of a core up to its next outputs. */
export type Turn<Input = unknown> = readonly [
  /** Milliseconds, by the clock of the process. */
  now: number,
  inputs: readonly Input[],
  /**
   * Random numbers and other nondeterministic values that the core got, in this order. Those that it got while it was
   * built come first in the first turn.
   */
  numbers: readonly number[],
  /** A summary of each output of the core. A replay is identical if it produces the same. */
  answer: readonly string[],
]

/** The output of a core whose internal check has failed. Its process ends then. */
export function stopped(error: unknown): string {
  return `stops: ${error instanceof Error ? error.message : String(error)}`
}

export interface Part<Start = unknown, Held = unknown, Input = unknown> extends PartHeader<Start> {
  /** The durable state that the core recovered at startup. */
  readonly held: readonly Held[]
  readonly turns: readonly Turn<Input>[]
  /** The node did more than this, but had no room to record it. */
  readonly isFull?: boolean
  /** The node has recorded more than this, but the reader was told to leave it out. */
  readonly isCut?: boolean
  /** The process ended after the last turn, and no other one followed. */
  readonly isDead?: boolean
}

export interface Recording extends RecordingHeader {
  /** The nodes that did not answer. */
  readonly missing: readonly string[]
  readonly parts: readonly Part[]
}

/** The answer to `GET /recording?show=missing`. */
export interface Completeness {
  /** The nodes whose parts a recording would lack if it were saved now. */
  readonly missing: readonly string[]
  /** The nodes that do not answer, but whose parts `npm start` reads from their folders. */
  readonly fromFolder: readonly string[]
  /** Whether `npm start` runs the nodes, and so can start them. */
  readonly control: boolean
}

/** Why a recording cannot be read or shown, in a sentence for people. */
export class RecordingError extends Error {}

const ENDS_EARLY = 'This file ends early, so it is only a part of a recording. Get it again.'

/** Larger recordings are refused. Bytes of text: nine nodes with the default of RECORD_MAX_BYTES stay below it. */
const MAX_BYTES = 2.5 * 1024 ** 3
const MAX_LINE_LENGTH = 64 * 1024 ** 2

type OpenPart = { -readonly [Key in keyof Part]: Part[Key] } & { held: unknown[]; turns: Turn[] }

/**
 * Reads a file, compressed or not. Of each node, it keeps about the first `maxBytesPerNode`. Rejects with a
 * RecordingError if this is no recording.
 */
export async function readRecording(
  file: ReadableStream<Uint8Array>,
  maxBytesPerNode = Number.POSITIVE_INFINITY,
): Promise<Recording> {
  const parser = new Parser(maxBytesPerNode)
  for await (const lines of linesOf(file)) for (const text of lines) parser.add(text)
  return parser.result()
}

class Parser {
  readonly #maxBytesPerNode: number
  readonly #missing = new Set<string>()
  readonly #parts: OpenPart[] = []
  #header: RecordingHeader | null = null
  #line = 0
  #lastLine = ''
  #hasEnded = false
  /** The number of a line that is no JSON, or 0. A node that was killed may have left one at the end of its part. */
  #halfLine = 0
  /** How much was read of the present node. The parts of a node follow each other. */
  #nodeBytes = 0

  constructor(maxBytesPerNode: number) {
    this.#maxBytesPerNode = maxBytesPerNode
  }

  add(text: string): void {
    this.#line += 1
    if (this.#header !== null) this.#lastLine = text
    const part = this.#parts.at(-1)
    if (text === '' || (part?.isCut === true && text.startsWith('['))) return
    const value = parsed(text)
    if (this.#header === null) this.#header = checkedHeader(value)
    else if (isObject(value) && 'endOfFile' in value) this.#hasEnded = true
    else if (isPartHeader(value)) this.#begin(value, part)
    else if (isMissing(value)) this.#mark(value, part)
    else if (isEnded(value) && part?.node === value.ended) part.isFull = true
    else if (isEnded(value)) this.#missing.add(value.ended)
    else if (part === undefined || part.isCut === true) return
    else if (this.#halfLine > 0) {
      throw new RecordingError(`Line ${this.#halfLine} of this recording is damaged.`)
    } else if (value === undefined) this.#halfLine = this.#line
    else this.#keep(value, text.length, part)
  }

  #begin(header: PartHeader, before: OpenPart | undefined): void {
    this.#halfLine = 0
    if (before?.node !== header.node) this.#nodeBytes = 0
    else if (before.isCut === true) return
    this.#parts.push({ ...header, held: [], turns: [] })
  }

  #mark({ missing, isDead }: MissingMarker, part: OpenPart | undefined): void {
    this.#halfLine = 0
    if (isDead === true && part?.node === missing) part.isDead = true
    else this.#missing.add(missing)
  }

  #keep(value: unknown, bytes: number, part: OpenPart): void {
    this.#nodeBytes += bytes
    if (this.#nodeBytes > this.#maxBytesPerNode) part.isCut = true
    else if (isTurn(value)) part.turns.push(value)
    else part.held.push(value)
  }

  result(): Recording {
    if (this.#header === null) throw new RecordingError('This file is empty.')
    if (!this.#hasEnded && (this.#header.hasEnd || this.#lastLine !== ''))
      throw new RecordingError(ENDS_EARLY)
    return { ...this.#header, missing: [...this.#missing], parts: this.#parts }
  }
}

/** The lines of a file, many at a time. */
async function* linesOf(file: ReadableStream<Uint8Array>): AsyncGenerator<readonly string[]> {
  const decoder = new TextDecoder()
  let hasEnded = false
  const reader = (
    await unpacked(file, () => {
      hasEnded = true
    })
  ).getReader()
  let rest = ''
  let bytes = 0
  for (;;) {
    const { done, value } = await reader.read().catch((error) => {
      // Node.js has a code for a missing end. Browsers fail only when they are told that nothing more comes.
      const code = error.code ?? error.cause?.code
      const isCut = typeof code === 'string' ? code === 'Z_BUF_ERROR' : hasEnded
      throw new RecordingError(isCut ? ENDS_EARLY : 'This file is no recording, or it is damaged.')
    })
    if (done) break
    bytes += value.length
    if (bytes > MAX_BYTES || rest.length > MAX_LINE_LENGTH)
      throw new RecordingError('This recording is too large.')
    const lines = decoder.decode(value, { stream: true }).split('\n')
    lines[0] = rest + lines[0]
    rest = lines.pop() ?? ''
    yield lines
  }
  yield [rest]
}

/** Every gzip file begins with this byte, and no JSON text does. */
export const GZIP_FIRST_BYTE = 0x1f

/** Some browsers unpack what they download, and so do people. `onEnd`: all bytes were unpacked without an error. */
async function unpacked(
  file: ReadableStream<Uint8Array>,
  onEnd: () => void,
): Promise<ReadableStream<Uint8Array>> {
  const [start, whole] = file.tee()
  const reader = start.getReader()
  const { value } = await reader.read()
  // This settles only when the other branch has ended too.
  reader.cancel().catch(() => undefined)
  if (value?.[0] !== GZIP_FIRST_BYTE) return whole
  const { readable, writable } = new DecompressionStream('gzip')
  const writer = writable.getWriter()
  const feed = new WritableStream({
    write: (chunk) => writer.write(chunk),
    close() {
      onEnd()
      return writer.close()
    },
  })
  // The reader of the unpacked bytes gets each error.
  whole
    .pipeTo(feed)
    .catch((error) => writer.abort(error))
    .catch(() => undefined)
  return readable
}

function parsed(text: string): unknown {
  try {
    return JSON.parse(text)
  } catch {
    return undefined
  }
}

function checkedHeader(value: unknown): RecordingHeader {
  if (!isObject(value) || !('recording' in value))
    throw new RecordingError('This file is no recording, or it is damaged.')
  if (value.recording !== 1)
    throw new RecordingError('A newer version of this program made this recording.')
  return value as RecordingHeader
}

function isObject(value: unknown): value is object {
  return typeof value === 'object' && value !== null && !Array.isArray(value)
}

function isPartHeader(value: unknown): value is PartHeader {
  return isObject(value) && 'part' in value && 'start' in value && isObject(value.start)
}

function isMissing(value: unknown): value is MissingMarker {
  return isObject(value) && 'missing' in value && typeof value.missing === 'string'
}

function isEnded(value: unknown): value is EndMarker {
  return isObject(value) && 'ended' in value && typeof value.ended === 'string'
}

function isTurn(value: unknown): value is Turn {
  if (!Array.isArray(value)) return false
  const [now, ...lists] = value
  return typeof now === 'number' && lists.length === 3 && lists.every(Array.isArray)
}
