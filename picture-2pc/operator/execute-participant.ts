import { randomBytes } from 'node:crypto'
import { rename } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { syncDirectory } from '../../common/disk/durable-file.ts'
import { errnoOf } from '../../common/disk/storage-errors.ts'
import type { Inventory } from '../../common/operator/maintenance.ts'
import type { Participants } from '../coordinator/participants.ts'
import { type NewState, replaceContent } from '../participant/new-state.ts'
import { BlobStore } from '../participant/pictures/blob-store.ts'
import { type ParticipantSnapshot, ParticipantState } from '../protocol/participant-state.ts'
import type { Picture } from '../protocol/pictures.ts'
import { makeKeptFolder } from '../shell/storage/replacement.ts'
import { bytesFrom, bytesOnDisk, copyState, obtain, pathsByChecksum, type Supply } from './copy.ts'
import { countStored } from './count-pictures.ts'
import type { ParticipantDescription } from './description.ts'
import { pathOfBlob } from './local-pictures.ts'
import { snapshotOf, withParticipants } from './peers.ts'
import type { Copy } from './plan-parts.ts'

/** A stopped participant whose data directory is locked, after a survey that has checked its pictures. */
export interface Target {
  readonly inventory: Inventory
  readonly participants: readonly ParticipantDescription[]
  readonly name: string
  readonly directory: string
}

export interface CopyResult {
  /** Those that have a file on the new disk. */
  readonly pictures: number
  /** The pictures of which nobody has sound bytes. */
  readonly damaged: readonly string[]
  /** The folder with the old content. Null: there was none. */
  readonly kept: string | null
}

/** If `check` throws when it is told the damaged pictures, the disk stays as it is. */
export function copyParticipant(
  target: Target,
  work: Copy,
  check: (damaged: readonly string[]) => void = () => undefined,
): Promise<CopyResult> {
  const { inventory, participants, name, directory } = target
  return withParticipants(inventory, async (peers) => {
    const source = participants.find((each) => each.name === work.source)
    const live = source?.process === 'answers' ? source.name : null
    const wanted =
      live === null
        ? (source?.content?.state ?? new ParticipantState(null).snapshot())
        : await snapshotOf(peers.named(live))
    const supply = supplyOf(target, peers, live)
    let damaged: readonly string[] = []
    const kept = await replaceContent(directory, name, async (blobs) => {
      const copied = await copyState(wanted, supply, blobs, (text) => inventory.progress(text))
      damaged = copied.damaged
      check(damaged)
      const own = work.keepsOwnPictures ? await ownPictures(target, wanted, supply, blobs) : []
      await blobs.sync()
      const whole = { ...copied.state, pictures: [...copied.state.pictures, ...own] }
      return work.isNewBeginning
        ? asNewBeginning(whole, randomBytes(9).toString('base64url'))
        : whole
    })
    return { pictures: await countStored(directory), damaged, kept }
  })
}

/** A state from which the cluster goes on. Without a history id it would count as a disk that began empty. */
export function asNewBeginning(state: NewState, id: string): NewState {
  return {
    ...state,
    lacksPictures: false,
    history: state.history?.id ? state.history : { id, commits: 0 },
  }
}

function supplyOf(
  { inventory, participants, name, directory }: Target,
  peers: Participants,
  live: string | null,
): Supply {
  const own = participants.find((each) => each.name === name)
  const others = participants.filter((each) => each !== own)
  const running = others.filter(({ process }) => process === 'answers').map((each) => each.name)
  const onDisk = (at: string) =>
    bytesOnDisk(at, (done, all) => inventory.progress(`checked ${done} of ${all} files in ${at}`))
  return {
    present: pathsByChecksum(directory, own?.files ?? new Map()),
    live: peers.sources(live === null ? [] : [live]).map(bytesFrom)[0] ?? null,
    others: [
      ...peers.sources(running.filter((each) => each !== live)).map(bytesFrom),
      ...others.flatMap((each) =>
        each.process === 'answers' || each.directory === null || each.isStalled
          ? []
          : onDisk(each.directory),
      ),
      // Some file systems have no hard links.
      onDisk(directory),
    ],
  }
}

/** The pictures that only this participant has. */
async function ownPictures(
  { participants, name }: Target,
  wanted: ParticipantSnapshot,
  { present, others }: Supply,
  blobs: BlobStore,
): Promise<readonly (readonly [string, Picture])[]> {
  const { pictures = [], prepared = [] } =
    participants.find((each) => each.name === name)?.content?.state ?? {}
  const taken = new Set([
    ...wanted.pictures.map(([filename]) => filename),
    ...prepared.map(({ filename }) => filename),
  ])
  const supply = { present, live: null, others: others.slice(-1) }
  const own: [string, Picture][] = []
  for (const [filename, picture] of pictures.filter(([each]) => !taken.has(each))) {
    const found = await obtain(blobs, supply, { filename, ...picture })
    if (typeof found !== 'string') own.push([filename, { ...picture, ...found }])
  }
  return own
}

/** Replaces the files of these pictures. Returns the folder with the old files, and the pictures that are still damaged. */
export function mendPictures(
  target: Target,
  names: readonly string[],
): Promise<{ readonly kept: string; readonly damaged: readonly string[] }> {
  const { inventory, participants, name, directory } = target
  const { pictures = [] } = participants.find((each) => each.name === name)?.content?.state ?? {}
  const wanted = new Set(names)
  return withParticipants(inventory, async (peers) => {
    const supply = supplyOf(target, peers, null)
    const blobs = await BlobStore.open(directory)
    const kept = await makeKeptFolder(directory)
    const damaged: string[] = []
    for (const [filename, picture] of pictures.filter(([each]) => wanted.has(each))) {
      const found = await obtain(blobs, supply, { filename, ...picture })
      if (typeof found === 'string') {
        damaged.push(filename)
        continue
      }
      const path = pathOfBlob(directory, picture.blob)
      await rename(path, join(kept, picture.blob)).catch((error: unknown) => {
        if (errnoOf(error) !== 'ENOENT') throw error
      })
      await syncDirectory(kept)
      await rename(pathOfBlob(directory, found.blob), path)
      await syncDirectory(dirname(path))
    }
    return { kept, damaged }
  })
}
