import type { Entry, Message, NodeId } from '../../raft/messages.ts'
import type { Options, RequiredOptions, RestartState } from '../../raft/options.ts'
import type { Input, Ready } from '../../raft/ready.ts'

// The format in which a recording stores the inputs of a Raft core. This code also runs in browsers.

/**
 * A command in a recording. The core only counts the bytes of most commands. So instead of them there is what people should
 * read, as the state machine gives it.
 */
export interface RecordedCommand {
  readonly command: string
  readonly text: string
  /** The bytes of `data`. */
  readonly bytes: number
  /** What the text does not say. Only where a command is proposed, and not in older recordings. */
  readonly details?: object | undefined
}

export interface RecordedEntry extends RecordedCommand {
  readonly term: number
  readonly index: number
  /** The bytes of `encoded`. */
  readonly size: number
}

type Received = Message extends infer M
  ? M extends { readonly type: 'AppendEntries' }
    ? Omit<M, 'entries'> & { readonly entries: readonly RecordedEntry[] }
    : M
  : never

export type RecordedInput =
  | Exclude<Input, { kind: 'receive' | 'propose' }>
  | { readonly kind: 'receive'; readonly message: Received }
  | ({ readonly kind: 'propose'; readonly requestId: number } & RecordedCommand)

/** What a Raft core was built with. The entries of its log follow as objects of their own. */
export interface RaftStart {
  readonly tickMs: number
  readonly options: { readonly id: NodeId } & Partial<Omit<Options, RequiredOptions>>
  readonly restart: Omit<RestartState, 'entries'>
}

/** Returns a human-readable description of a command. */
export type TextOf = (command: string, data: Uint8Array) => string

export type DetailsOf = (data: Uint8Array) => object | undefined

export function toRecordedEntry(entry: Entry, textOf: TextOf): RecordedEntry {
  const { term, index, command, data, encoded } = entry
  const text = textOf(command, data)
  return { term, index, command, text, bytes: data.length, size: encoded.length }
}

export function toRecordedInput(input: Input, textOf: TextOf, detailsOf: DetailsOf): RecordedInput {
  if (input.kind === 'propose') {
    const { kind, requestId, command, data } = input
    const text = textOf(command, data)
    return { kind, requestId, command, text, bytes: data.length, details: detailsOf(data) }
  }
  if (input.kind !== 'receive') return input
  const { kind, message } = input
  if (message.type !== 'AppendEntries') return { kind, message }
  const entries = message.entries.map((entry) => toRecordedEntry(entry, textOf))
  return { kind, message: { ...message, entries } }
}

/** Throws a RangeError if the recording says that the entry is larger than entries can be. */
export function fromRecordedEntry({ term, index, command, size, ...rest }: RecordedEntry): Entry {
  return { term, index, command, data: dataOf(rest), encoded: zeros(size) }
}

export function fromRecordedInput(input: RecordedInput): Input {
  if (input.kind === 'propose') {
    const { kind, requestId, command, ...rest } = input
    return { kind, requestId, command, data: dataOf(rest) }
  }
  if (input.kind !== 'receive') return input
  const { kind, message } = input
  if (message.type !== 'AppendEntries') return { kind, message }
  return { kind, message: { ...message, entries: message.entries.map(fromRecordedEntry) } }
}

/** The text, and then zeros, so that there are as many bytes as in reality. */
function dataOf({ text, bytes }: Pick<RecordedCommand, 'text' | 'bytes'>): Uint8Array {
  const data = zeros(bytes).slice()
  new TextEncoder().encodeInto(text, data)
  return data
}

/** Larger than any entry. All entries of a replay share this memory, because nobody reads their encoded bytes. */
const ZEROS = new Uint8Array(2 * 1024 * 1024)

function zeros(count: number): Uint8Array {
  if (count > ZEROS.length) throw new RangeError(`an entry has ${count} bytes`)
  return ZEROS.subarray(0, count)
}

/** A short description of each output of the core. The full messages are in their receivers' recordings. */
export function summarizeReady(ready: Ready | null): string[] {
  if (ready === null) return []
  const { events, sendNow, save, send, restore, apply, answers, releaseTo } = ready
  const last = apply.at(-1)
  return [
    ...events.map(({ kind }) => kind),
    ...[...sendNow, ...send].map(({ type, to, sequence }) => `${type} ${sequence} to ${to}`),
    ...(save === null ? [] : [`save ${save.id}`]),
    ...(restore === null ? [] : [`restore ${restore.lastIncludedIndex}`]),
    ...(last === undefined ? [] : [`apply ${last.index}`]),
    ...answers.map(({ kind, requestId }) => `${kind} ${requestId}`),
    ...(releaseTo === null ? [] : [`release ${releaseTo}`]),
  ]
}
