import type { QueueResponse__Output } from '../../protos/types/queue/QueueResponse.ts'
import type { Track__Output } from '../../protos/types/queue/Track.ts'

/**
 * Messages in protobuf's text format, as Python prints them: fields in the order of their numbers, without
 * those that have their default value. Fields that were added later are not printed, so that older scripts keep
 * working. Every field ends with a line break. A message with default values only is an empty text.
 *
 * `forTerminal`: it is for a terminal, where texts look as people wrote them.
 */
export function trackText(track: Track__Output, forTerminal = false, indent = ''): string {
  const { id, title, artist, votes, duration } = track
  const fields = [
    ...textField('id', id, forTerminal),
    ...textField('title', title, forTerminal),
    ...textField('artist', artist, forTerminal),
    ...numberField('votes', votes),
    ...numberField('duration', duration),
  ]
  return fields.map((field) => `${indent}${field}\n`).join('')
}

export function queueResponseText(
  { message, queue }: Pick<QueueResponse__Output, 'message' | 'queue'>,
  forTerminal = false,
): string {
  const head = textField('message', message, forTerminal).map((field) => `${field}\n`)
  return head.join('') + tracksText(queue, forTerminal)
}

/** The tracks as the repeated field `queue`. */
export function tracksText(tracks: readonly Track__Output[], forTerminal = false): string {
  return tracks.map((track) => `queue {\n${trackText(track, forTerminal, '  ')}}\n`).join('')
}

function textField(name: string, value: string, forTerminal: boolean): readonly string[] {
  return value === '' ? [] : [`${name}: "${escaped(value, forTerminal)}"`]
}

function numberField(name: string, value: number): readonly string[] {
  return value === 0 ? [] : [`${name}: ${value}`]
}

const PLAIN = /^[\x20\x21\x23-\x26\x28-\x5b\x5d-\x7e]*$/
const NAMED: ReadonlyMap<number, string> = new Map([
  [0x09, '\\t'],
  [0x0a, '\\n'],
  [0x0d, '\\r'],
  [0x22, '\\"'],
  [0x27, "\\'"],
  [0x5c, '\\\\'],
])

/** What would move the cursor, or change the direction of the text after it. */
export const MISLEADING = /[\p{Cc}\p{Bidi_Control}\u2028\u2029]/gu

/** Escapes as in C. To programs, all bytes that are not visible ASCII are octal. To people, only misleading ones. */
function escaped(text: string, forTerminal: boolean): string {
  if (PLAIN.test(text)) return text
  const octal = (characters: string) =>
    Array.from(Buffer.from(characters), (byte) => NAMED.get(byte) ?? escapeByte(byte)).join('')
  return forTerminal ? text.replace(/["'\\]/g, octal).replace(MISLEADING, octal) : octal(text)
}

function escapeByte(byte: number): string {
  return byte >= 0x20 && byte < 0x7f
    ? String.fromCharCode(byte)
    : `\\${byte.toString(8).padStart(3, '0')}`
}
