// Bytes do not tell their code page. So a person chooses it, by how some lines read.
import { ListRefused, short } from './decision.ts'

export const ENCODINGS: readonly string[] =
  'utf-8 windows-1252 windows-1250 windows-1251 windows-1254 macintosh shift_jis gbk'.split(' ')
const MAX_LINES = 3

/** Bytes that do not fit become U+FFFD. `decode` without bytes ends the text. Throws ListRefused. */
export function decoderOf(name: string): { encoding: string; decode(bytes?: Uint8Array): string } {
  try {
    const decoder = new TextDecoder(name)
    const { encoding } = decoder
    const decode = (bytes?: Uint8Array): string => {
      // Without `stream`, Node.js 20 takes Windows-1252 for Latin-1.
      const text = decoder.decode(bytes, { stream: bytes !== undefined })
      // A code page gives a control character for a byte that it lacks.
      return encoding.startsWith('utf-') ? text : text.replace(/[\x80-\x9f]/g, '\ufffd')
    }
    return { encoding, decode }
  } catch {
    const some = ENCODINGS.join(', ')
    throw new ListRefused(`${JSON.stringify(name)} is no known encoding. Some are ${some}`)
  }
}

/** Shows the lines that tell the most encodings apart: `ó` is the same in three of them. */
export function notUtf8(bytes: Uint8Array): ListRefused {
  const texts = ENCODINGS.map(decoderOf).map(({ decode }) => decode(bytes) + decode())
  const readings = texts.map((text) => text.split(/[\r\n]+/).map(excerpt))
  const linesAt = (lines: readonly number[]) =>
    readings.map((all) => lines.map((at) => all[at] ?? ''))
  const variety = (lines: readonly number[]): number => new Set(linesAt(lines).map(String)).size
  let left = [...(readings[0]?.keys() ?? [])].filter((at) => variety([at]) > 1)
  const shown: number[] = []
  while (left.length > 0 && shown.length < MAX_LINES) {
    const best = left.reduce((a, b) => (variety([...shown, b]) > variety([...shown, a]) ? b : a))
    shown.push(best)
    left = left.filter((at) => readings.some((all) => all[at] !== all[best]))
  }
  const reason =
    'the text is not UTF-8. Save the list as "CSV UTF-8", or choose the encoding in which it reads right'
  const fixes = ENCODINGS.map((encoding) => ({ encoding }))
  return new ListRefused(reason, fixes, [], linesAt(shown))
}

/** Shortens long runs of ASCII, which read the same everywhere. */
function excerpt(line: string): string {
  const shortened = (run: string): string => `${run.slice(0, 15)}…${run.slice(-15)}`
  return short(line.replaceAll('\t', ' ').replace(/[ -~]{35,}/g, shortened))
}
