import type { Picture } from '../../protocol/pictures.ts'
import type { BlobStore } from './blob-store.ts'

/** Counts the pictures whose file is gone or known to be damaged. Callers that come during a count share it. */
export function damageCounter(
  blobs: BlobStore,
  pictures: ReadonlyMap<string, Picture>,
): () => Promise<number> {
  const count = async () => {
    const needed = new Set<string>()
    for (const { blob } of pictures.values()) needed.add(blob)
    const unsound = await blobs.unsound(needed)
    let found = 0
    // A picture that was deleted meanwhile does not count.
    for (const { blob } of unsound.size === 0 ? [] : pictures.values())
      if (unsound.has(blob)) found += 1
    return found
  }
  let counting: Promise<number> | null = null
  return () => {
    counting ??= count().finally(() => {
      counting = null
    })
    return counting
  }
}
