import { createWriteStream } from 'node:fs'
import { mkdir, readdir, rename, rm, stat } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { pipeline } from 'node:stream/promises'
import { createGzip } from 'node:zlib'
import { messageOf } from '../../common/errors.ts'
import { partsIn, readParts, recordingsIn } from '../../common/recording/folder.ts'
import {
  deadMarker,
  mergeRecording,
  recordingFileName,
  type Source,
} from '../../common/recording/merge.ts'
import type { Member } from '../clusters/clusters.ts'
import type { CommandFormatter } from '../command-formatter.ts'

/** Ctrl-C ends all nodes at about the same time. A node whose part ends this much earlier was dead by then. */
const STOPPED_TOGETHER_MS = 1500

export interface OfferOptions {
  readonly data: string
  /** The name of the recording that the nodes are about to write, if they record. */
  readonly next: string | undefined
  readonly called: CommandFormatter
  readonly say: (line: string) => void
}

/**
 * Saves each recording that the stopped nodes of a cluster hold as a file, and says where the last one is.
 */
export async function offerRecordings(
  cluster: string,
  members: readonly Pick<Member, 'name' | 'env'>[],
  { data, next, called, say }: OfferOptions,
): Promise<void> {
  const nodes = members.map(({ name, env }) => ({
    node: env['NODE_ID'] ?? name,
    folder: recordingsIn(join(data, name)),
  }))
  const found = await Promise.all(
    nodes.map(({ folder }) => readdir(folder).catch((): string[] => [])),
  )
  const stored = cluster === 'raft' ? 'music' : 'pictures'
  let last = { end: 0, file: '' }
  for (const name of new Set(found.flat())) {
    if (name === next) continue
    // In the folder of a node, so that `reset` deletes the file with all other data.
    const keeper = members[found.findIndex((names) => names.includes(name))]?.name ?? ''
    const file = join(data, keeper, 'saved-recordings', recordingFileName(stored, name))
    const folders = nodes.map(({ node, folder }) => ({ node, folder: join(folder, name) }))
    try {
      const end = await save(folders, file)
      if (end > last.end) last = { end, file }
    } catch (error) {
      say(
        `A recording of the ${stored} cannot be saved as ${file} (${messageOf(error)}). It stays in the folders of the nodes.`,
      )
    }
  }
  if (last.end > 0)
    say(`The last recording of the ${stored} is ${last.file}. Drop it on the lab: ${called('lab')}`)
}

/** Writes the file unless it is up to date. Returns when the recording ended; 0 if no node has a part. */
async function save(
  folders: readonly { readonly node: string; readonly folder: string }[],
  file: string,
): Promise<number> {
  const ends = await Promise.all(folders.map(({ folder }) => lastWriteIn(folder)))
  const end = Math.max(...ends)
  if (end === 0) return end
  const saved = await stat(file).catch(() => null)
  if (saved !== null && saved.mtimeMs >= end) return end
  const sources = folders.map(
    ({ node, folder }, index): Source => ({
      node,
      async *parts() {
        yield* readParts(folder)
        if ((ends[index] ?? 0) < end - STOPPED_TOGETHER_MS) yield deadMarker(node)
      },
    }),
  )
  await mkdir(dirname(file), { recursive: true })
  const temporary = `${file}.tmp`
  try {
    const output = createWriteStream(temporary, { mode: 0o600, flush: true })
    await pipeline(mergeRecording(sources, Math.round(end)), createGzip(), output)
    await rename(temporary, file)
  } finally {
    await rm(temporary, { force: true })
  }
  return end
}

/** Milliseconds since 1970. 0 if there is no part. */
async function lastWriteIn(folder: string): Promise<number> {
  const last = (await partsIn(folder).catch(() => [])).at(-1)
  return last === undefined ? 0 : (await stat(last)).mtimeMs
}
