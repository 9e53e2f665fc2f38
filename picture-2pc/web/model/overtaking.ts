// A retry of an old change could undo a newer one. So a change that was overtaken is neither offered nor counted.
import type { Picture } from './shelf.ts'

interface Aim {
  readonly kind: 'upload' | 'like' | 'delete' | 'remove'
  readonly filename: string
  /** Null: all nodes. */
  readonly nodes: readonly string[] | null
}

/** Whether a change that has taken effect has stored or deleted a copy that the earlier one was for. */
export function overtakes(later: Aim, earlier: Aim): boolean {
  if (later.kind === 'like' || later.filename !== earlier.filename) return false
  return later.nodes?.some((node) => earlier.nodes?.includes(node) ?? true) ?? true
}

/** Whether none of the bytes that were seen has the name any more. `now` is null if there is no such picture. */
export function areGone(seen: Picture['copies'], now: Picture | null): boolean {
  if (seen.length === 0) return false
  const isThere = ({ node, etag }: Picture['copies'][number]) =>
    now?.silent.includes(node) || now?.copies.some((copy) => copy.etag === etag)
  return !seen.some(isThere)
}
