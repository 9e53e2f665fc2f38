import { type ByteReader, ListRefused } from './decision.ts'
import { decoderOf, notUtf8 } from './encodings.ts'

/** A file or a pipe, as text. */
export interface ListText {
  readonly encoding: string
  /** The first part, which is enough to recognize what the list looks like. */
  readonly sample: string
  /** The sample is the whole text. */
  readonly isWhole: boolean
  /** The whole text in chunks. It can be read once. */
  readonly chunks: AsyncIterable<string>
  /** Bytes of the file that were read so far. */
  readonly bytes: number
}

export type Chunks = AsyncIterable<string> | Iterable<string>

export const LINE_END = /\r\n|\n|\r/
const SAMPLE_BYTES = 64 * 1024
const MAX_LINE = 8192
/** The colour codes of a terminal. */
// biome-ignore lint/suspicious/noControlCharactersInRegex: they begin with one
export const COLOUR = /\x1b(?:\[[\d;:]*[mK]|\(B)/g

const BYTE_ORDER_MARKS = { '\xef\xbb\xbf': 'utf-8', '\xff\xfe': 'utf-16le', '\xfe\xff': 'utf-16be' }

const MARKUP = 'an XML or HTML file. Export the list as text, CSV or M3U'
const NO_TEXT: Readonly<Record<string, string>> = {
  'PK\x03\x04': 'an Excel workbook or another ZIP file. Open it, and save the list as "CSV UTF-8"',
  '\xd0\xcf\x11\xe0': 'an old Excel workbook. Open it, and save the list as "CSV UTF-8"',
  '%PDF': 'a PDF file. Export the list as CSV or M3U',
  '[playlist]': 'a PLS playlist. Export the list as M3U',
  '{\\rtf': 'an RTF document. Save the list as plain text',
  '\xff\xfe\0\0': 'text in UTF-32. Save the list as "CSV UTF-8"',
  '{': 'a JSON file. Export the list as CSV or M3U',
  ID3: 'a piece of music. Load a list of songs, as CSV or M3U',
}

/** A byte-order mark says the encoding, or else the user, or else it must be UTF-8. Throws ListRefused. */
export async function openText(reader: ByteReader, encoding?: string): Promise<ListText> {
  const pieces = piecesOf(reader)
  const { value: sample = new Uint8Array() } = await pieces.next()
  const isWhole = sample.length < SAMPLE_BYTES
  let bytes = sample.length
  const beginning = String.fromCharCode(...sample.subarray(0, 200))
  const content = beginning.replace(/^\xef\xbb\xbf/, '').trimStart()
  const kind = /^<[a-z?!]/i.test(content) ? MARKUP : markedAs(content, NO_TEXT)
  if (kind !== undefined) throw new ListRefused(`this is ${kind}`)
  const said = markedAs(beginning, BYTE_ORDER_MARKS) ?? encoding
  const decoder = decoderOf(said ?? 'utf-8')
  if (sample.includes(0) && !decoder.encoding.startsWith('utf-16')) {
    throw new ListRefused('this is no text. Export the list as CSV or M3U, unless it is UTF-16', [
      { encoding: 'utf-16le' },
      { encoding: 'utf-16be' },
    ])
  }
  if (said === undefined && !isUtf8(sample, isWhole)) throw notUtf8(sample)
  const start = decoder.decode(sample)
  async function* chunks(): AsyncGenerator<string> {
    yield start
    for await (const piece of pieces) {
      bytes += piece.length
      yield decoder.decode(piece)
    }
    yield decoder.decode()
  }
  return {
    encoding: decoder.encoding,
    sample: start,
    isWhole,
    chunks: chunks(),
    get bytes() {
      return bytes
    },
  }
}

/** The sample, and then what comes, in pieces that are no larger. So the decision is the same for every source. */
async function* piecesOf(reader: ByteReader): AsyncGenerator<Uint8Array, undefined> {
  const sample = new Uint8Array(SAMPLE_BYTES)
  let filled = 0
  for (;;) {
    const { value } = await reader.read()
    if (value === undefined) break
    const taken = value.subarray(0, SAMPLE_BYTES - filled)
    sample.set(taken, filled)
    filled += taken.length
    if (taken.length > 0 && filled === SAMPLE_BYTES) yield sample
    for (let at = taken.length; at < value.length; at += SAMPLE_BYTES) {
      yield value.subarray(at, at + SAMPLE_BYTES)
    }
  }
  if (filled < SAMPLE_BYTES) yield sample.subarray(0, filled)
}

/** The lines of a text, without their ends and colours. A line that is longer than MAX_LINE is cut. */
export async function* linesOf(chunks: Chunks): AsyncGenerator<string> {
  let rest = ''
  for await (const chunk of chunks) {
    const text = rest + chunk
    // A carriage return at the end may belong to a line feed that is still to come.
    const returned = text.endsWith('\r') ? '\r' : ''
    const lines = text.slice(0, text.length - returned.length).split(LINE_END)
    rest = (lines.pop() ?? '').slice(0, MAX_LINE) + returned
    for (const line of lines) yield line.slice(0, MAX_LINE).replace(COLOUR, '')
  }
  yield* rest.replace(COLOUR, '').split('\r')
}

/** The lines of the sample, trimmed. */
export function sampleLines({ sample }: ListText): string[] {
  return sample.split(LINE_END).map((line) => line.slice(0, MAX_LINE).replace(COLOUR, '').trim())
}

function markedAs(start: string, marks: Readonly<Record<string, string>>): string | undefined {
  return Object.entries(marks).find(([mark]) => start.startsWith(mark))?.[1]
}

function isUtf8(bytes: Uint8Array, isWhole: boolean): boolean {
  try {
    new TextDecoder('utf-8', { fatal: true }).decode(bytes, { stream: !isWhole })
    return true
  } catch {
    return false
  }
}
