// A log lists pictures whether their files exist or not. What a repair or a restore reports is counted by the files.
import { existsSync } from 'node:fs'
import { readdir } from 'node:fs/promises'
import { StorageFailure } from '../../common/disk/storage-errors.ts'
import type { Inventory } from '../../common/operator/maintenance.ts'
import type { Picture } from '../protocol/pictures.ts'
import { readWal } from '../shell/storage/write-ahead-log.ts'
import { checkPictures } from './check-pictures.ts'
import type { ParticipantDescription } from './description.ts'
import { checksumsIn, pathOfBlob } from './local-pictures.ts'
import { withParticipants } from './peers.ts'

type Listed = readonly [filename: string, Picture]

/** The number of pictures with a file, on a disk that has just got a new log. Rejects if that cannot be read. */
export async function countStored(directory: string): Promise<number> {
  const folder = pathOfBlob(directory, '')
  const files = new Set(existsSync(folder) ? await readdir(folder) : [])
  let stored = 0
  const { snapshot } = await readWal<never, { pictures: readonly Listed[] }>(directory, {
    pictures: ([, { blob }]) => {
      if (files.has(blob)) stored += 1
    },
  })
  if (snapshot === null) throw new StorageFailure(`the new log in ${directory} is gone`)
  // A short list comes with the state.
  return stored + snapshot.pictures.filter(([, { blob }]) => files.has(blob)).length
}

/** The number of the `wanted` pictures for which the repair of `target` will find no sound file on any participant. */
export async function countUnobtainable(
  inventory: Inventory,
  participants: readonly ParticipantDescription[],
  target: string,
  wanted: readonly Listed[],
): Promise<number> {
  const isKnown = (each: ParticipantDescription): boolean =>
    each.process === 'answers' && each.disk?.condition === 'sound'
  let lacking = wanted
  const checksumsAt = async (each: ParticipantDescription): Promise<Iterable<string>> => {
    const { name, process, directory, files, isStalled } = each
    if (isKnown(each)) return soundChecksums(each)
    // The target will be stopped, so its directory counts, and not what it serves.
    if (process === 'answers' && name !== target) {
      const names = new Set(lacking.map(([filename]) => filename))
      return soundChecksums(
        await withParticipants(inventory, (peers) => checkPictures(inventory, peers, each, names)),
      )
    }
    if (directory === null || isStalled) return []
    if (process !== 'answers' && files !== null) return files.values()
    const progress = (done: number, all: number): void =>
      inventory.progress(`checked ${done} of ${all} files in ${directory}`)
    return (await checksumsIn(directory, null, progress)).values()
  }
  // Usually a sound participant has all, and no file is read.
  for (const each of [...participants].sort((a, b) => Number(isKnown(b)) - Number(isKnown(a)))) {
    if (lacking.length === 0) break
    const found = new Set(await checksumsAt(each))
    lacking = lacking.filter(([, { sha256 }]) => !found.has(sha256))
  }
  return lacking.length
}

function soundChecksums({ content }: ParticipantDescription): readonly string[] {
  const damaged = new Set(content?.damaged)
  return (content?.state.pictures ?? []).flatMap(([name, { sha256 }]) =>
    damaged.has(name) ? [] : [sha256],
  )
}
