import { END_OF_FILE, type MissingMarker, type RecordingHeader } from './format.ts'

/** Where the parts of a node come from. */
export interface Source {
  readonly node: string
  /** Fails if the node does not answer. */
  parts(): AsyncIterable<Uint8Array>
}

/** One recording of the parts of these nodes, not compressed. */
export async function* mergeRecording(
  sources: readonly Source[],
  savedAt = Date.now(),
): AsyncGenerator<Uint8Array> {
  yield line({ recording: 1, savedAt, hasEnd: true } satisfies RecordingHeader)
  // All are asked at once, so that their parts end at the same moment.
  const downloads = sources.map(({ node, parts }) => {
    const chunks = parts()[Symbol.asyncIterator]()
    const first = chunks.next()
    first.catch(() => undefined)
    return { node, chunks, first }
  })
  try {
    for (const { node, chunks, first } of downloads) {
      try {
        for (let next = await first; next.done !== true; next = await chunks.next())
          yield next.value
      } catch {
        yield line({ missing: node } satisfies MissingMarker)
      }
    }
    yield line(END_OF_FILE)
  } finally {
    await Promise.all(downloads.map(({ chunks }) => chunks.return?.()))
  }
}

/** Follows the parts of a node whose process has ended. */
export function deadMarker(node: string): Uint8Array {
  return line({ missing: node, isDead: true } satisfies MissingMarker)
}

/** It begins with a line break, because the connection to a node may have ended in the middle of a line. */
function line(value: object): Uint8Array {
  return Buffer.from(`\n${JSON.stringify(value)}\n`)
}

/** The name of a saved recording. `cluster` is what the cluster stores, and `name` is the value of RECORD. */
export function recordingFileName(cluster: 'music' | 'pictures', name: string): string {
  return `${cluster}-${name}.recording`
}
