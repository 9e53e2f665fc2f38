import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { type FileSystem, nodeFileSystem } from '../../../common/disk/file-system.ts'
import { StorageFailure } from '../../../common/disk/storage-errors.ts'
import { readCheckpoint, writeCheckpoint } from './checkpoint.ts'

/**
 * If the log of a running node is deleted or damaged, only its memory has its state. A repair writes that state to this
 * file before the node is stopped. It has the format of a checkpoint. No node starts while the file is there.
 */
export const SAVED_STATE = 'saved-state.json'

export function hasSavedState(directory: string): boolean {
  return existsSync(join(directory, SAVED_STATE))
}

/** Returns the path of the file, once that has been read back. */
export async function writeSavedState<S>(
  directory: string,
  state: S,
  fs: FileSystem = nodeFileSystem,
): Promise<string> {
  const path = join(directory, SAVED_STATE)
  await fs.makeDirectory(directory)
  await writeCheckpoint(path, { sequence: 0, state }, fs)
  if ((await readSavedState(directory)) === null) throw new StorageFailure(`${path} is gone`)
  return path
}

/** Null: there is none. */
export async function readSavedState<S>(directory: string): Promise<S | null> {
  return (await readCheckpoint<S>(join(directory, SAVED_STATE)))?.state ?? null
}
