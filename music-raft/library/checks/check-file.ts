import { join } from 'node:path'
import { crc32c } from '@node-rs/crc32'
import { readIfExists, replaceFile } from '../../../common/disk/durable-file.ts'
import { type FileSystem, nodeFileSystem } from '../../../common/disk/file-system.ts'
import { writeIdentity } from '../../../common/disk/identity.ts'
import { DiskFull, toStorageError } from '../../../common/disk/storage-errors.ts'
import type { Disk } from '../../shell/storage/disk.ts'
import type { LastResults } from '../../shell/storage/identity.ts'

/** Every release finds the second line by the length of this line. So the length must never change. */
const EXPLANATION =
  'A node stops if its log gives other results than in its last run. Do not delete this file. LIBRARY.md has the steps.\n'

/**
 * The file `check-results` (replay-check.ts). The results in the identity are up to a second old. So the second line of
 * this file has the newest, and is written before each answer.
 */
export class CheckFile {
  readonly path: string
  /** The results that the file held at the start, if they are newer than those in the identity. */
  newer: LastResults | undefined
  readonly #disk: Disk
  readonly #fileSystem: FileSystem
  #fd: number | null = null

  constructor(disk: Disk, fileSystem = nodeFileSystem) {
    this.path = join(disk.directory, 'check-results')
    this.#disk = disk
    this.#fileSystem = fileSystem
  }

  /** Brings the identity up to date. If the file was deleted, the node forgets its last results. Rejects with StorageFailure. */
  async open(): Promise<void> {
    const bytes = await readIfExists(this.path, this.#fileSystem)
    try {
      if (bytes === null) await this.#create()
      else this.#adopt(Buffer.from(bytes).toString('latin1', EXPLANATION.length))
      this.#fd = await this.#fileSystem.open(this.path, 'update')
    } catch (error) {
      const failure = toStorageError(error, `opening ${this.path}`)
      if (!(failure instanceof DiskFull)) throw failure
    }
  }

  /** `seenIn`: the current term of this node. */
  note(results: LastResults, seenIn: number): void {
    if (this.#fd === null) return
    const text = JSON.stringify([results, seenIn])
    try {
      this.#fileSystem.writeNow?.(this.#fd, `${crc32c(text)} ${text}\n`, EXPLANATION.length)
    } catch {
      // The identity still gets the results, and a disk that fails shows that there.
    }
  }

  async close(): Promise<void> {
    const fd = this.#fd
    this.#fd = null
    if (fd !== null) await this.#fileSystem.close(fd).catch(() => undefined)
  }

  async #create(): Promise<void> {
    const { results, ...rest } = this.#disk.identity
    this.#disk.identity = rest
    if (results !== undefined) await writeIdentity(this.#disk.directory, rest, this.#fileSystem)
    await replaceFile(this.path, Buffer.from(EXPLANATION), this.#fileSystem)
  }

  /** An applied entry is committed. So the node replays its log up to there at once, and serves no read before. */
  #adopt(line: string): void {
    const [, checksum, text = ''] = /^(\d+) (.*)\n/.exec(line) ?? []
    if (Number(checksum) !== crc32c(text)) return
    const [results, seenIn] = JSON.parse(text) as [LastResults, number]
    const { identity, found } = this.#disk
    const { term, index } = results
    if (index > (identity.results?.index ?? 0)) this.newer = results
    if (index <= (identity.committed?.index ?? 0)) return
    // A node can apply an entry before it has stored it. Only one that the log holds lets the replay begin.
    if (!found.entries.some((entry) => entry.index === index && entry.term === term)) return
    identity.committed = { term, index }
    identity.committedInTerm = Math.max(seenIn, identity.committedInTerm ?? 0)
  }
}
