import { existsSync } from 'node:fs'
import { mkdir } from 'node:fs/promises'
import { join } from 'node:path'
import { readCheckpoint, writeCheckpoint } from './checkpoint.ts'

/**
 * If the log of a running node is deleted or damaged, only its memory has its state. A repair writes that state to this
 * file before the node is stopped. It has the format of a checkpoint. No node starts while the file is there.
 */
export const SAVED_STATE = 'saved-state.json'

export function hasSavedState(directory: string): boolean {
  return existsSync(join(directory, SAVED_STATE))
}

/** Returns the path of the file. */
export async function writeSavedState<S>(directory: string, state: S): Promise<string> {
  const path = join(directory, SAVED_STATE)
  await mkdir(directory, { recursive: true })
  await writeCheckpoint(path, { sequence: 0, state })
  return path
}

/** Null: there is none. */
export async function readSavedState<S>(directory: string): Promise<S | null> {
  return (await readCheckpoint<S>(join(directory, SAVED_STATE)))?.state ?? null
}
