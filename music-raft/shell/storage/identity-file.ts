import type { FileSystem } from '../../../common/disk/file-system.ts'
import { writeIdentity } from '../../../common/disk/identity.ts'
import { DiskFull, TooManyOpenFiles } from '../../../common/disk/storage-errors.ts'
import type { Disk } from './disk.ts'
import type { Identity } from './identity.ts'

/** The identity of a running node's disk. Several parts of the node keep their notes in it. */
export class IdentityFile {
  readonly #disk: Pick<Disk, 'directory' | 'identity' | 'storage'>
  readonly #fileSystem: FileSystem | undefined
  readonly #fatal: (error: unknown) => void
  readonly #sources: (() => Partial<Identity>)[] = []
  #saved = ''
  #saving: Promise<void> = Promise.resolve()
  #isClosed = false

  constructor(
    disk: Pick<Disk, 'directory' | 'identity' | 'storage'>,
    fileSystem: FileSystem | undefined,
    fatal: (error: unknown) => void,
  ) {
    this.#disk = disk
    this.#fileSystem = fileSystem
    this.#fatal = fatal
  }

  /** What the next save would write. */
  get current(): Identity {
    const { identity, storage } = this.#disk
    const tracked = this.#sources.map((source) => source())
    return Object.assign({ ...identity, cluster: storage.clusterId }, ...tracked)
  }

  /** The change is written by the next save. */
  update(fields: Partial<Identity>): void {
    this.#disk.identity = { ...this.#disk.identity, ...fields }
  }

  /** For fields that change all the time: every save asks `source` for them. */
  track(source: () => Partial<Identity>): void {
    this.#sources.push(source)
  }

  /** Writes the identity, if it has changed. Never rejects. If the disk is full, a later call writes the changes. */
  save(): Promise<void> {
    const write = async () => {
      if (this.#isClosed) return
      const identity = this.current
      const text = JSON.stringify(identity)
      if (text === this.#saved) return
      await writeIdentity(this.#disk.directory, identity, this.#fileSystem)
      this.#saved = text
    }
    this.#saving = this.#saving.then(write).catch((error: unknown) => {
      if (!(error instanceof DiskFull || error instanceof TooManyOpenFiles)) this.#fatal(error)
    })
    return this.#saving
  }

  /** No write begins from now on. Resolves when the one in flight has ended. */
  close(): Promise<void> {
    this.#isClosed = true
    return this.#saving
  }
}
