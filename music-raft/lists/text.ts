import { type ByteReader, ListRefused } from './decision.ts'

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

const NO_TEXT: readonly (readonly [string, string])[] = [
  [
    'PK\x03\x04',
    'an Excel workbook or another ZIP file. Open it, and save the list as "CSV UTF-8"',
  ],
  ['\xd0\xcf\x11\xe0', 'an old Excel workbook. Open it, and save the list as "CSV UTF-8"'],
  ['%PDF', 'a PDF file. Export the list as CSV or M3U'],
  ['[playlist]', 'a PLS playlist. Export the list as M3U'],
  ['{\\rtf', 'an RTF document. Save the list as plain text'],
  ['\xff\xfe\0\0', 'text in UTF-32. Save the list as "CSV UTF-8"'],
  ['{', 'a JSON file. Export the list as CSV or M3U'],
  ['ID3', 'a piece of music. Load a list of songs, as CSV or M3U'],
]

/** Throws ListRefused if the bytes are no text, or text in an unknown encoding. */
export async function openText(reader: ByteReader, encoding?: string): Promise<ListText> {
  const pieces = piecesOf(reader)
  const { value: sample = new Uint8Array() } = await pieces.next()
  const isWhole = sample.length < SAMPLE_BYTES
  let bytes = sample.length
  const name = encoding ?? encodingOf(sample)
  let decoder = decoderOf(name)
  // Plain English shows no encoding. Then the first chunk with other letters does.
  let isDecided = encoding !== undefined || name !== 'utf-8' || !isAscii(sample)
  const start = decoder.decode(sample, { stream: true })
  async function* chunks(): AsyncGenerator<string> {
    yield start
    for await (const piece of pieces) {
      bytes += piece.length
      if (!isDecided && !isAscii(piece)) {
        decoder = decoderOf(encodingOfLetters(piece) ?? name)
        isDecided = true
      }
      yield decoder.decode(piece, { stream: true })
    }
    yield decoder.decode()
  }
  return {
    encoding: name,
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

/** The lines of a text, without their ends. A line that is longer than MAX_LINE is cut. */
export async function* linesOf(chunks: Chunks): AsyncGenerator<string> {
  let rest = ''
  for await (const chunk of chunks) {
    const text = rest + chunk
    // A carriage return at the end may belong to a line feed that is still to come.
    const returned = text.endsWith('\r') ? '\r' : ''
    const lines = text.slice(0, text.length - returned.length).split(LINE_END)
    rest = (lines.pop() ?? '').slice(0, MAX_LINE) + returned
    for (const line of lines) yield line.slice(0, MAX_LINE)
  }
  yield* rest.split('\r')
}

/** The lines of the sample, trimmed. */
export function sampleLines({ sample }: ListText): string[] {
  return sample.split(LINE_END).map((line) => line.slice(0, MAX_LINE).trim())
}

function isAscii(bytes: Uint8Array): boolean {
  return bytes.every((byte) => byte < 0x80)
}

function decoderOf(encoding: string): InstanceType<typeof TextDecoder> {
  try {
    return new TextDecoder(encoding)
  } catch {
    throw new ListRefused(
      `${JSON.stringify(encoding)} is no known encoding. Some are utf-8, windows-1252, windows-1250 and macintosh`,
    )
  }
}

function encodingOf(bytes: Uint8Array): string {
  const start = String.fromCharCode(...bytes.subarray(0, 200))
    .replace(/^\xef\xbb\xbf/, '')
    .trimStart()
  const kind = NO_TEXT.find(([mark]) => start.startsWith(mark))
  if (kind !== undefined) throw new ListRefused(`this is ${kind[1]}`)
  if (/^<[a-z?!]/i.test(start)) {
    throw new ListRefused('this is an XML or HTML file. Export the list as text, CSV or M3U')
  }
  if (start.startsWith('\xff\xfe') || (bytes[1] === 0 && bytes[3] === 0)) return 'utf-16le'
  if (start.startsWith('\xfe\xff') || (bytes[0] === 0 && bytes[2] === 0)) return 'utf-16be'
  if (bytes.includes(0)) throw new ListRefused('this is no text. Export the list as CSV or M3U')
  const found = encodingOfLetters(bytes)
  if (found !== null) return found
  throw new ListRefused(
    'the text is not UTF-8. Save the list as "CSV UTF-8", or name its encoding: windows-1252 is for Western Europe, windows-1250 for Central Europe, and windows-1251 for Cyrillic',
    likeliestEncodings(bytes).map((encoding) => ({ encoding })),
  )
}

/** What hardly any word has: two scripts, a capital after a small letter, a sign among letters, or three accents in a row. */
const ODD =
  /[a-z]\p{Script=Cyrillic}|\p{Script=Cyrillic}[a-z]|\p{Ll}(?![A-Z])\p{Lu}|\p{L}[^\0-\x7f\p{L}’]|[^\0-\x7f\p{L}’]\p{L}|(?:(?![\0-\x7f])\p{Script=Latin}){3}/gu

/** The text does not look Western, so Windows-1250 comes first if it reads as well as Windows-1252. */
function likeliestEncodings(bytes: Uint8Array): string[] {
  return ['windows-1250', 'windows-1252', 'windows-1251', 'macintosh']
    .map((encoding) => ({ encoding, odd: read(bytes, encoding).match(ODD)?.length ?? 0 }))
    .sort((a, b) => a.odd - b.odd)
    .map(({ encoding }) => encoding)
}

/** null: the letters do not show it. */
function encodingOfLetters(bytes: Uint8Array): string | null {
  if (isMostlyUtf8(bytes)) return 'utf-8'
  const western = read(bytes, 'windows-1252')
  if (isPlausible(western)) return 'windows-1252'
  if (NEVER_WESTERN.test(western) && isPlausible(read(bytes, 'macintosh'))) return 'macintosh'
  return null
}

/** A few corrupt characters cost their rows, and the rest is read. */
function isMostlyUtf8(bytes: Uint8Array): boolean {
  const text = new TextDecoder().decode(bytes, { stream: true })
  const damaged = text.match(/\ufffd/g)?.length ?? 0
  const whole = text.match(/[^\0-\x7f\ufffd]/g)?.length ?? 0
  return whole >= damaged
}

/** Bytes that Windows-1252 lacks, or has for letters that hardly any song needs. */
const NEVER_WESTERN = /[\u0080-\u009fŠšŽžŸƒˆ˜]/

/** What words look like when they are read in the wrong encoding. */
const GARBLED: readonly RegExp[] = [
  /\p{L}[^\0-\x7f\p{Script=Latin}\s’“”…®™©°ºª²»«´·]/u, // Zo‘, Ma³gorzata
  /\p{L}(?:[“”™]\p{L}|·(?!l))/u, // C™te
  /[¢£¤¥¦§¨©¬®¯±³µ¶¸¹¼½¾€†‡•™]\p{L}/u, // €rzte
  /\p{Ll}[À-ÞŒ]|\p{L}[À-ÞŒ]\p{Ll}/u, // CafÇ
  /[À-ÿ]{3}/, // Ãðóïïà
  /[àåæèêïñòøù][áéíóú]|[áéíóú][àåæèêïñòøù]/, // Dvoøák
  /È\p{Ll}{3}|[èê][aeijkouw]|[ìò]\p{Ll}|(?:[ij]ê|[aeiy]æ)(?!\p{L})/u, // Koèka, mìsto, siê
  /[ÐðÞþÝý]|õ(?!e)/, // Gülþen, Erdõ
]

/** An apostrophe that stands for a letter, as in Garc’a. That of an elision, as in l’amour, does not count. */
const STRAY_APOSTROPHE = /’(?!(?:s|t|d|m|n|re|ll|ve|am|em|all)\b)\p{Ll}/iu
const ELISION = /\b([cdjlmnost]|qu)’/giu

function isPlausible(text: string): boolean {
  if (STRAY_APOSTROPHE.test(text.replace(ELISION, '$1 '))) return false
  return !NEVER_WESTERN.test(text) && !GARBLED.some((pattern) => pattern.test(text))
}

/** Without `stream`, Node.js 20 takes Windows-1252 for Latin-1. */
function read(bytes: Uint8Array, encoding: string): string {
  return new TextDecoder(encoding).decode(bytes, { stream: true })
}
