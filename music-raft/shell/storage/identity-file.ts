import { type Clock, systemClock } from '../../../common/clock.ts'
import type { FileSystem } from '../../../common/disk/file-system.ts'
import { writeIdentity } from '../../../common/disk/identity.ts'
import { DiskFull, TooManyOpenFiles } from '../../../common/disk/storage-errors.ts'
import type { Disk } from './disk.ts'
import type { Identity } from './identity.ts'

/** Routine saves that take longer would follow one another, and leave the log only half of the disk's time. */
const SLOW_SAVE_MS = 1000
const REST_FACTOR = 10
const MAX_REST_MS = 60_000

/** The identity of a running node's disk. Several parts of the node keep their notes in it. */
export class IdentityFile {
  readonly #disk: Pick<Disk, 'directory' | 'identity' | 'storage'>
  readonly #fileSystem: FileSystem | undefined
  readonly #fatal: (error: unknown) => void
  readonly #sources: (() => Partial<Identity>)[] = []
  readonly #clock: Pick<Clock, 'now'>
  #restsUntil = Number.NEGATIVE_INFINITY
  #saved = ''
  #saving: Promise<void> = Promise.resolve()
  #isClosed = false

  constructor(
    disk: Pick<Disk, 'directory' | 'identity' | 'storage'>,
    fileSystem: FileSystem | undefined,
    fatal: (error: unknown) => void,
    clock: Pick<Clock, 'now'> = systemClock,
  ) {
    this.#clock = clock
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

  /**
   * Writes the identity, if it has changed. Never rejects. A later call writes the changes if the disk is full, and
   * if a routine save comes soon after a slow one.
   */
  save({ isRoutine = false } = {}): Promise<void> {
    const write = async () => {
      const began = this.#clock.now()
      if (this.#isClosed || (isRoutine && began < this.#restsUntil)) return
      const identity = this.current
      const text = JSON.stringify(identity)
      if (text === this.#saved) return
      await writeIdentity(this.#disk.directory, identity, this.#fileSystem)
      this.#saved = text
      const tookMs = this.#clock.now() - began
      if (tookMs > SLOW_SAVE_MS)
        this.#restsUntil = began + Math.min(REST_FACTOR * tookMs, MAX_REST_MS)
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
