import assert from 'node:assert/strict'
import type { NewTrack } from '../../queue/validate.ts'
import { type ListOptions, ListRefused } from '../decision.ts'
import { openList, type SongList } from '../list.ts'

export function open(
  content: string | Buffer,
  options: ListOptions = {},
  name = 'list.csv',
): Promise<SongList> {
  return openList(new File([Buffer.from(content)], name), options)
}

/** null: the list is accepted. */
export async function refusalOf(...file: Parameters<typeof open>): Promise<ListRefused | null> {
  try {
    ;(await open(...file)).close()
    return null
  } catch (error) {
    assert(error instanceof ListRefused)
    return error
  }
}

/** The songs of a file as `id: title / artist / seconds`, and `line N: problem` for the other rows. */
export function read(...file: Parameters<typeof open>): Promise<string[]> {
  return rowsOf(file, (track) => `${track.id}: ${named(track)}`)
}

/** The same without the ids. */
export function songs(...file: Parameters<typeof open>): Promise<string[]> {
  return rowsOf(file, named)
}

function named({ title, artist, duration }: NewTrack): string {
  return `${title} / ${artist} / ${duration}`
}

async function rowsOf(file: Parameters<typeof open>, show: typeof named): Promise<string[]> {
  const list = await open(...file)
  const rows: string[] = []
  for await (const { track, line, problem } of list.rows) {
    rows.push(track === null ? `line ${line}: ${problem}` : show(track))
  }
  list.close()
  return rows
}
