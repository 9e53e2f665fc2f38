import { constants } from 'node:fs'
import { access, readdir, rm, stat } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { type DataDirectory, openDataDirectory } from '../../../common/disk/data-directory.ts'
import { writeIdentity } from '../../../common/disk/identity.ts'
import { errnoOf, StorageFailure } from '../../../common/disk/storage-errors.ts'
import { CodedError, messageOf } from '../../../common/errors.ts'
import type { Memory } from '../../raft/node.ts'
import { switchDataFolder, unusedDataFolder } from './data-folder.ts'
import type { Identity } from './identity.ts'
import { RaftStorage } from './raft-storage.ts'
import { findDamage } from './verify.ts'

/** See `disk_state` in admin.proto. */
export type DiskState = 'in-use' | 'lost' | 'read-only' | 'saved'

export interface SavedNode {
  /** From now on the node acknowledges nothing. null: that is not possible now. */
  halt(): (Memory & { readonly identity: Identity }) | null
  snapshot(): Iterable<Uint8Array>
  hasSnapshot(): boolean
  /** Resolves with what is damaged, or with ''. */
  verifyDisk(): Promise<string>
}

/**
 * If the files of a running node are deleted, its memory may be the last copy of acknowledged writes. This writes that
 * memory into a new data folder. The node halts first: otherwise it could acknowledge a write between the save and its
 * stop, and would then start on an older copy of its disk.
 */
export class StateSaver {
  readonly #node: SavedNode
  #data: DataDirectory
  #folder: string
  #fingerprint: string
  #phase: 'running' | 'halted' | 'saved' = 'running'
  #saving: Promise<string> | null = null

  private constructor(data: DataDirectory, folder: string, fingerprint: string, node: SavedNode) {
    this.#data = data
    this.#folder = folder
    this.#fingerprint = fingerprint
    this.#node = node
  }

  /** `folder` is the data folder in use. From now on `close` releases `data`. */
  static async open(data: DataDirectory, folder: string, node: SavedNode): Promise<StateSaver> {
    return new StateSaver(data, folder, await fingerprintOf(folder), node)
  }

  /** Reads neither the log nor the snapshot. Never rejects. */
  async diskState(): Promise<DiskState> {
    if (this.#phase === 'halted' || !(await this.#hasFiles())) return 'lost'
    if (this.#phase === 'saved') return 'saved'
    return access(this.#folder, constants.W_OK).then(
      async () => ((await this.#data.guard.look()) ? 'lost' : 'in-use'),
      () => 'read-only',
    )
  }

  /** Resolves with the new folder. It can be repeated after a failure. Rejects with CodedError. */
  save(): Promise<string> {
    this.#saving ??= this.#save()
      .catch((error: unknown) => {
        if (error instanceof CodedError) throw error
        throw new CodedError('NOT_SAVED', messageOf(error))
      })
      .finally(() => {
        this.#saving = null
      })
    return this.#saving
  }

  /** A halted node needs its old files no more. So a failed write to them must not end the process, and its memory. */
  get isHalted(): boolean {
    return this.#phase !== 'running'
  }

  async close(): Promise<void> {
    await this.#saving?.catch(() => undefined)
    await this.#data.close()
  }

  async #save(): Promise<string> {
    const state = await this.diskState()
    if (state === 'saved') return this.#folder
    // One stray call must not take a sound node out of its cluster.
    if (state !== 'lost' && (await this.#node.verifyDisk()) === '') {
      throw new Error('the files of this node are sound')
    }
    const memory = this.#node.halt()
    if (memory === null) throw new CodedError('STARTING')
    this.#phase = 'halted'
    // The lock was on a file that may be gone.
    await this.#data.close()
    this.#data = await openDataDirectory(this.#data.path, `Node ${memory.identity.nodeId}`)
    const { path, fileSystem } = this.#data
    // Writes in flight still go to the old folder, so the new one must have another name.
    await fileSystem.makeDirectory(this.#folder)
    const folder = await unusedDataFolder(path, fileSystem)
    await writeMemory(this.#data, folder, memory, this.#node.snapshot())
    await switchDataFolder(folder, fileSystem)
    this.#folder = folder
    this.#fingerprint = await fingerprintOf(folder)
    this.#phase = 'saved'
    return folder
  }

  async #hasFiles(): Promise<boolean> {
    const hadSnapshot = this.#node.hasSnapshot()
    try {
      await access(join(dirname(this.#folder), 'current'))
      const names = await readdir(this.#folder)
      return (
        (await fingerprintOf(this.#folder)) === this.#fingerprint &&
        names.includes('identity.json') &&
        names.some((name) => name.endsWith('.log')) &&
        (names.includes('snapshot') || !hadSnapshot)
      )
    } catch (error) {
      return errnoOf(error) !== 'ENOENT'
    }
  }
}

/** Differs for another folder at the same path. The open log keeps the inode number of a deleted folder in use. */
async function fingerprintOf(folder: string): Promise<string> {
  const { dev, ino } = await stat(folder)
  return `${dev} ${ino}`
}

/** Rejects with DiskFull or StorageFailure, and leaves no files then. */
async function writeMemory(
  { fileSystem, guard }: DataDirectory,
  directory: string,
  { point, hardState, entries, identity }: Memory & { readonly identity: Identity },
  state: Iterable<Uint8Array>,
): Promise<void> {
  try {
    const { storage } = await RaftStorage.open({ directory, fileSystem, keepsSpare: false })
    try {
      storage.adoptCluster(identity.cluster)
      const discardLog = point.lastIncludedIndex > 0
      if (discardLog) await storage.takeSnapshot(point, state)
      const save = { id: 1, hardState, snapshot: null, discardLog, truncateFrom: null, entries }
      await storage.save([save])
    } finally {
      await storage.close()
    }
    await writeIdentity(directory, identity, fileSystem)
    const last = entries.at(-1)?.index ?? point.lastIncludedIndex
    const damage = await findDamage(directory, () => last)
    if (damage !== '') throw new StorageFailure(damage)
  } catch (error) {
    await guard.check(directory)
    await rm(directory, { recursive: true, force: true })
    throw error
  }
}
