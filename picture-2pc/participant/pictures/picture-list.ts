import type { ParticipantState } from '../../protocol/participant-state.ts'
import type { Picture } from '../../protocol/pictures.ts'

/** This many names fit into a message, even if all have the greatest length. */
const MAX_PAGE = 10_000

/**
 * Lists the pictures in the order of their names, page by page. Sorting a million names for each page would stop the
 * process for longer than a vote may take. So the sorted list is kept, and only the names that changed are updated.
 */
export class PictureList {
  #names: readonly string[] = []
  #version = -1

  /** Sorts all names. This is called at the start, when nothing waits for it yet. */
  prepare(state: ParticipantState): void {
    this.#sorted(state)
  }

  page(
    state: ParticipantState,
    {
      after,
      limit,
      node,
      withHashes = false,
    }: { after: string; limit: number; node: string; withHashes?: boolean },
  ) {
    const { pictures } = state
    const names = this.#sorted(state)
    const from = after === '' ? 0 : firstAfter(names, after)
    const size = limit > 0 ? Math.min(limit, MAX_PAGE) : MAX_PAGE
    const page = names.slice(from, from + size)
    return {
      pictures: Object.fromEntries(
        page.map((name) => [name, metadata(pictures.get(name), node, withHashes)]),
      ),
      more: from + page.length < names.length,
      total: names.length,
    }
  }

  #sorted(state: ParticipantState): readonly string[] {
    const { byName: pictures, namesVersion } = state.resource
    if (namesVersion !== this.#version) {
      const changed = this.#version === -1 ? null : state.resource.namesChangedSince(this.#version)
      this.#names =
        changed === null ? [...pictures.keys()].sort() : merged(this.#names, changed, pictures)
      this.#version = namesVersion
    }
    return this.#names
  }
}

function merged(
  names: readonly string[],
  changed: readonly string[],
  pictures: ReadonlyMap<string, Picture>,
): readonly string[] {
  const parts: (readonly string[])[] = []
  let from = 0
  for (const name of [...new Set(changed)].sort()) {
    const after = firstAfter(names, name)
    const to = after > from && names[after - 1] === name ? after - 1 : after
    parts.push(names.slice(from, to))
    if (pictures.has(name)) parts.push([name])
    from = after
  }
  const first: readonly string[] = []
  return first.concat(...parts, names.slice(from))
}

function metadata(picture: Picture | undefined, node: string, withHash: boolean) {
  return {
    likes: picture?.likes ?? 0,
    node,
    size: picture?.size ?? 0,
    uploadTime: picture?.uploadTime ?? 0,
    ...(withHash && { sha256: Buffer.from(picture?.sha256 ?? '', 'hex') }),
  }
}

function firstAfter(names: readonly string[], after: string): number {
  let low = 0
  let high = names.length
  while (low < high) {
    const middle = (low + high) >>> 1
    if ((names[middle] ?? '') > after) high = middle
    else low = middle + 1
  }
  return low
}
