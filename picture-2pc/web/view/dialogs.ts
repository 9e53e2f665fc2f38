import { signal } from '@preact/signals'
import type { Picture } from '../model/shelf.ts'

// Several views open these dialogs. The page draws them.

/** A picture as the user has seen it, and the node to delete it from. Null: from all nodes. */
export interface Deletion {
  readonly picture: Picture
  readonly node: string | null
}

export const toDelete = signal<Deletion | null>(null)
/** The id of the transaction whose swimlane is open. */
export const toExplain = signal<string | null>(null)
export const showsAllChanges = signal(false)
