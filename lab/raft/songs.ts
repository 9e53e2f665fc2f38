import { type Entry, type LogIndex, NOOP, type Term } from '../../music-raft/raft/messages.ts'

const text = new TextEncoder()
const plain = new TextDecoder()

/**
 * The command of an entry that adds a song. The data of the entry is the name of the song. In a recording, zeros follow it,
 * so that the entry is as long as the real one.
 */
export const ADD = 'ADD'

export function bytesOf(song: string): Uint8Array {
  return text.encode(song)
}

/** A sentence has room for so many characters of a real title. */
const MAX_LETTERS = 40

export function shortened(title: string): string {
  return title.length > MAX_LETTERS ? `${title.slice(0, MAX_LETTERS)}…` : title
}

/** Null: the entry does something else than add one song. */
export function songOf({ command, data }: Pick<Entry, 'command' | 'data'>): string | null {
  if (command !== ADD) return null
  const [song = ''] = plain.decode(data).split('\0', 1)
  return song === '' ? null : shortened(song)
}

/** One word for an entry of a real log that is no single song. */
export function kindWord(command: string): string {
  return { ADDS: 'songs', PLAYTRACK: 'play', REPEAT: 'request' }[command] ?? command.toLowerCase()
}

/** One entry of a log, as it is on the disk of the node. */
export interface Cell {
  readonly index: LogIndex
  readonly term: Term
  readonly command: string
  /** The song that the entry adds. Null for other entries, such as the first one of a leader's term. */
  readonly song: string | null
}

export function cellOf(entry: Entry): Cell {
  return { index: entry.index, term: entry.term, command: entry.command, song: songOf(entry) }
}

/** An entry as a part of a sentence. */
export function entryWords({ command, song }: Cell): string {
  if (song !== null) return `song ${song}`
  return command === NOOP ? '★ (no-op)' : `“${kindWord(command)}”`
}

export function encodeEntry({
  term,
  index,
  command,
  data,
}: Pick<Entry, 'term' | 'index' | 'command' | 'data'>): Uint8Array {
  return text.encode(`${term}.${index} ${command} ${plain.decode(data)}`)
}

/** The names are A, B … Z, A2, B2 and so on. */
export function songName(count: number): string {
  const envelope = String.fromCharCode(65 + (count % 26))
  const round = Math.floor(count / 26)
  return round === 0 ? envelope : `${envelope}${round + 1}`
}
