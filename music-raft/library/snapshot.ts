import { newerBuildError } from '../../common/disk/storage-errors.ts'
import type { NodeId } from '../raft/messages.ts'
import type { Session } from '../raft/sessions.ts'
import type { Result } from './command.ts'
import { chunksOf, linesOf } from './json-lines.ts'

// A snapshot, and a backup, is one line of JSON each for the header, the results of each session, and the rows of the
// machine, in this order.

const FORMAT = 1

/** What is replicated besides the user's state. */
export interface Bookkeeping {
  /** The name of the machine. */
  readonly machine: string
  readonly hash: number
  /** The commands that each node had when it last started. */
  readonly commands: readonly (readonly [NodeId, readonly string[]])[]
  readonly sessions: readonly Session<readonly Result[]>[]
}

interface Header extends Omit<Bookkeeping, 'sessions'> {
  readonly format: number
  /** Each answer is the number of its lines. */
  readonly sessions: readonly Session<number>[]
}

export function encodeSnapshot(books: Bookkeeping, rows: readonly string[]): Iterable<Uint8Array> {
  const sessions = books.sessions.map((session) => ({ ...session, answer: session.answer.length }))
  const header: Header = { format: FORMAT, ...books, sessions }
  return chunksOf([JSON.stringify(header)], ...books.sessions.map(({ answer }) => answer), rows)
}

/** Rejects with ConfigError, with SyntaxError, or with the error of `chunks`. */
export async function decodeSnapshot(
  chunks: AsyncIterable<Uint8Array>,
): Promise<Bookkeeping & { readonly rows: unknown[] }> {
  let header: Header | null = null
  let resultCount = 0
  const results: Result[] = []
  const rows: unknown[] = []
  const errors: unknown[] = []
  for await (const lines of linesOf(chunks)) {
    // After an error the rest is still read: if the file is damaged, its checksum says so at the end.
    if (errors.length > 0) continue
    try {
      for (const line of lines) {
        if (header === null) {
          header = decodeHeader(line)
          resultCount = header.sessions.reduce((sum, { answer }) => sum + answer, 0)
        } else if (results.length < resultCount) results.push(line)
        else rows.push(JSON.parse(line))
      }
    } catch (error) {
      errors.push(error)
    }
  }
  if (errors.length > 0) throw errors[0]
  if (header === null) throw new SyntaxError('it has no header')
  const sessions = header.sessions.map((each) => ({
    ...each,
    answer: results.splice(0, each.answer),
  }))
  return { ...header, sessions, rows }
}

function decodeHeader(line: string): Header {
  const header = JSON.parse(line) as Header | null
  if (typeof header?.format !== 'number') throw new SyntaxError('it has no header')
  if (header.format > FORMAT) throw newerBuildError(`a snapshot of format ${header.format}`)
  return header
}
