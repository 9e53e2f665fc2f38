import type { ParticipantSnapshot } from '../protocol/participant-state.ts'
import {
  abandonReplacement,
  beginReplacement,
  finishReplacement,
  writeNewLog,
} from '../shell/storage/replacement.ts'
import { BlobStore } from './pictures/blob-store.ts'

/** What a new participant gets from another one, or from a backup. */
export type NewState = Omit<ParticipantSnapshot, 'lineage' | 'coordinators'>

/**
 * Replaces the content of a participant's data directory. `copy` stores the pictures, and returns what belongs to them. The
 * directory itself stays as it is until everything is copied. Returns the folder with the old content; null: there was none.
 */
export async function replaceContent(
  directory: string,
  node: string,
  copy: (blobs: BlobStore) => Promise<NewState>,
): Promise<string | null> {
  const folder = await beginReplacement(directory)
  try {
    const state = await copy(await BlobStore.open(folder))
    await writeNewState(folder, node, state)
  } catch (error) {
    await abandonReplacement(directory)
    throw error
  }
  return finishReplacement(directory)
}

/** Writes the data directory of a participant that has this state and a new log, and knows no coordinator yet. */
export function writeNewState(directory: string, node: string, state: NewState): Promise<void> {
  return writeNewLog<ParticipantSnapshot>(directory, node, {
    ...state,
    lineage: { log: '', position: 0, incarnations: [] },
    coordinators: [],
  })
}
