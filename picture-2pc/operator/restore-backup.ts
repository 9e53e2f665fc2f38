import { createReadStream } from 'node:fs'
import type { Readable } from 'node:stream'
import { type DataDirectory, openDataDirectory } from '../../common/disk/data-directory.ts'
import { unpackedBackup } from '../../common/operator/backup-file.ts'
import { guardLeftovers } from '../../common/operator/guard.ts'
import {
  type Inventory,
  isLocal,
  type LocalNode,
  Refusal,
} from '../../common/operator/maintenance.ts'
import type { ParticipantEnvironment } from '../participant/config.ts'
import { writeNewState } from '../participant/new-state.ts'
import { BlobStore } from '../participant/pictures/blob-store.ts'
import type { Picture } from '../protocol/pictures.ts'
import { ownerOf } from '../shell/storage/disk.ts'
import {
  abandonReplacement,
  beginReplacement,
  contentOf,
  finishReplacement,
  interruptionIn,
} from '../shell/storage/replacement.ts'
import { nodesWithData } from './assessment.ts'
import { coordinatorOf } from './coordinator-api.ts'
import { MAX_STORED_BYTES } from './copy.ts'
import { countStored } from './count-pictures.ts'
import { runs } from './description.ts'
import { directoryOf, readDataSummary } from './local-disk.ts'
import { pathOfBlob } from './local-pictures.ts'
import { replaceDecisionLog } from './new-coordinator.ts'
import { connect } from './peers.ts'
import { type BackupContent, describeBackup, readBackup } from './read-backup.ts'
import { survey } from './survey.ts'

// A backup can only begin a new cluster, because the nodes of an old one remember transactions that are not in it.

const CONNECT_MS = 1000
const ONLY_NEW = 'a backup can only be restored into a new cluster'

/** Rejects with `Refusal` if a node runs, or a local disk holds data. One that was only started empty holds none. */
export async function checkRestore(inventory: Inventory): Promise<void> {
  const { coordinator, participants } = await survey(inventory)
  const running = [coordinator, ...participants].filter(runs).map(({ name }) => name)
  if (running.length > 0) {
    throw new Refusal(`${running.join(', ')} must not run: ${ONLY_NEW}.`, [
      { do: 'stop', nodes: running },
    ])
  }
  for (const { directory, disk } of [coordinator, ...participants]) {
    if (directory === null || disk?.condition !== 'restoring') continue
    guardLeftovers(directory, await readDataSummary(inventory, directory), [0])
  }
  const used = nodesWithData({ coordinator, participants }).map(({ name }) => name)
  if (used.length > 0)
    throw new Refusal(`There are data on the disk of ${used.join(', ')}: ${ONLY_NEW}.`)
  const readOnly = [coordinator, ...participants].find(({ disk }) => disk?.isWritable === false)
  if (readOnly === undefined) return
  throw new Refusal(`The disk of ${readOnly.name} cannot be written.`, [
    { do: 'manual', text: `Make ${readOnly.directory} writable.` },
  ])
}

/** Fills the local disks of the inventory from an unpacked backup, and says what it held. */
export async function restoreDisks(inventory: Inventory, backup: Readable): Promise<string> {
  const local = inventory.nodes.filter(isLocal)
  const coordinator = local.find((node) => node === coordinatorOf(inventory))
  const target = (node: LocalNode) => ({ node: node.name, directory: directoryOf(node) })
  const locks: DataDirectory[] = []
  try {
    for (const node of local) {
      locks.push(await openDataDirectory(directoryOf(node), `the restoring of Node ${node.name}`))
    }
    const participants = local.filter((node) => node !== coordinator).map(target)
    const content = await fillParticipants(participants, backup, (text) => inventory.progress(text))
    if (coordinator !== undefined) {
      await replaceDecisionLog(directoryOf(coordinator), coordinator.name, content.requests)
    }
    return describeBackup(content)
  } finally {
    for (const lock of locks) await lock.close()
  }
}

/** `refill.js --from-backup`: fills the empty data directory of one participant. */
export async function restoreBackup(
  config: ParticipantEnvironment,
  file: Readable,
  out: (text: string) => void,
): Promise<void> {
  const { NODE_NAME: node, DATA_DIR } = config
  await using data = await openDataDirectory(DATA_DIR, `the restoring of Node ${node}`)
  const directory = data.path
  if ((await interruptionIn(directory)) === null && (await contentOf(directory)).length > 0) {
    throw new Error(`${directory} is not empty: ${ONLY_NEW}.`)
  }
  await ownerOf(directory, node)
  await refuseWhereOthersRun(config)
  const backup = await unpackedBackup(file, 'pictures')
  const { pictures } = await fillParticipants([{ node, directory }], backup, () => undefined)
  out(`${pictures} pictures were copied. Restore the other participants too, then start all.\n`)
}

async function refuseWhereOthersRun({
  NODE_NAME,
  PEERS,
  COORDINATORS,
}: ParticipantEnvironment): Promise<void> {
  const others = connect(
    NODE_NAME,
    [...COORDINATORS, ...PEERS].filter(({ name }) => name !== NODE_NAME),
  )
  const { answers } = await others.askAll((client) => client.ready(CONNECT_MS))
  others.close()
  const [name] = answers.find(([, runs]) => runs) ?? []
  if (name !== undefined) throw new Error(`${name} is running: ${ONLY_NEW}.`)
}

/**
 * The bytes of a picture go to the first disk, and are copied from there while the next picture is read. If the backup
 * cannot be read to its end, nothing of it stays.
 */
async function fillParticipants(
  targets: readonly { readonly node: string; readonly directory: string }[],
  backup: Readable,
  progress: (text: string) => void,
): Promise<BackupContent> {
  const disks = await Promise.all(
    targets.map(async (target) => {
      const folder = await beginReplacement(target.directory)
      return {
        ...target,
        folder,
        blobs: await BlobStore.open(folder),
        pictures: new Map<string, Picture>(),
      }
    }),
  )
  const [first, ...others] = disks
  let copying: Promise<void>[] = []
  let read = 0
  try {
    const content = await readBackup(backup, async (name, { likes, uploadTime }, bytes) => {
      read += 1
      progress(`restoring picture ${read}`)
      if (first === undefined) {
        for await (const _ of bytes);
        return
      }
      const staged = await first.blobs.receive(bytes, MAX_STORED_BYTES)
      first.pictures.set(name, { ...staged, likes, uploadTime })
      await Promise.all(copying)
      copying = others.map(async ({ blobs, pictures }) => {
        const copy = await blobs.receive(
          bytesIn(pathOfBlob(first.folder, staged.blob)),
          MAX_STORED_BYTES,
        )
        pictures.set(name, { ...staged, blob: copy.blob, likes, uploadTime })
      })
      for (const copy of copying) copy.catch(() => undefined) // it is awaited later
    })
    await Promise.all(copying)
    const history = { id: content.id, commits: 0 }
    const nothing = { prepared: [], committed: [], heuristicDecisions: [], lacksPictures: false }
    for (const { folder, node, pictures } of disks) {
      await writeNewState(folder, node, { ...nothing, pictures: [...pictures], history })
    }
    for (const { directory, pictures } of disks) {
      await finishReplacement(directory)
      const stored = await countStored(directory)
      if (stored !== pictures.size)
        throw new Error(`${directory} holds ${stored} of the ${pictures.size} pictures.`)
    }
    return content
  } catch (error) {
    await Promise.allSettled(copying)
    for (const { directory } of disks) await abandonReplacement(directory)
    throw error
  }
}

/** Opens the file only when it is read. */
async function* bytesIn(path: string): AsyncGenerator<Buffer> {
  yield* createReadStream(path)
}
