import { dirname } from 'node:path'
import type { FileSystem, OpenMode } from '../../disk/file-system.ts'

const SECTOR = 512

export interface Operation {
  readonly name: string
  readonly path: string
  /** From 1. */
  readonly index: number
}

/**
 * `crash`: the operation has its effect, but it is not durable, and nothing works after it. `short`: it writes half. An
 * errno code: the operation fails. If it was an fsync or a forced write, it leaves what a failed fsync leaves: see
 * `CachedFile.lose`, and `MemoryDisk.sync` for directories.
 */
export type Fault = 'crash' | 'short' | 'EIO' | 'ENOSPC' | undefined

export function systemError(code: string): Error {
  return Object.assign(new Error(`${code}: injected`), { code })
}

/** A file, as it is in the page cache, and as it is on the disk. */
class CachedFile {
  current: Buffer
  durable: Buffer
  /** Dirty sectors: they differ from the disk and will be written back. */
  readonly #dirty = new Set<number>()
  /** Sectors that differ from the disk, though the kernel has marked them clean. */
  readonly #lost = new Set<number>()

  constructor(bytes: Uint8Array = Buffer.alloc(0)) {
    this.current = Buffer.from(bytes)
    this.durable = Buffer.from(bytes)
  }

  write(bytes: Uint8Array, position: number): void {
    const end = position + bytes.byteLength
    this.current = atLeast(this.current, end)
    this.current.set(bytes, position)
    for (let at = position - (position % SECTOR); at < end; at += SECTOR) {
      this.#dirty.add(at)
      this.#lost.delete(at)
    }
  }

  /** Writes back the dirty sectors between these offsets. */
  force(start = 0, end = this.current.byteLength): void {
    this.durable = atLeast(this.durable, end)
    for (const at of this.#takeDirty(start, end))
      this.current.copy(this.durable, at, at, at + SECTOR)
  }

  /**
   * The disk refused a write. Linux then treats the data as written: they can still be read, but no later fsync writes
   * them, and after a power failure they are gone (Rebello et al., "Can Applications Recover from fsync Failures?",
   * USENIX ATC 2020).
   */
  lose(start = 0, end = this.current.byteLength): void {
    for (const at of this.#takeDirty(start, end)) this.#lost.add(at)
  }

  /** The kernel evicts clean pages when it needs memory. What was lost is then no longer read either. */
  evict(evicts: () => boolean): void {
    for (const at of this.#lost) {
      if (!evicts()) continue
      this.#lost.delete(at)
      this.current.subarray(at, at + SECTOR).fill(0)
      this.current.set(this.durable.subarray(at, at + SECTOR), at)
    }
  }

  /** What a power failure leaves. Each sector that was not durable is there or not. */
  survivor(keep: () => boolean): CachedFile {
    const isLonger = this.current.byteLength > this.durable.byteLength && keep()
    const bytes = Buffer.alloc((isLonger ? this.current : this.durable).byteLength)
    this.durable.copy(bytes)
    const doubtful = [...this.#dirty, ...this.#lost].sort((a, b) => a - b)
    for (const at of doubtful) if (keep()) this.current.copy(bytes, at, at, at + SECTOR)
    return new CachedFile(bytes)
  }

  #takeDirty(start: number, end: number): number[] {
    const taken = [...this.#dirty].filter((at) => at < end && at + SECTOR > start)
    for (const at of taken) this.#dirty.delete(at)
    return taken
  }
}

/** The entry of a directory in its parent. */
class Directory extends CachedFile {
  override survivor(): CachedFile {
    return this
  }
}

function atLeast(bytes: Buffer, length: number): Buffer {
  if (bytes.byteLength >= length) return bytes
  return Buffer.concat([bytes, Buffer.alloc(length - bytes.byteLength)])
}

/** `join` writes backslashes on Windows. This disk is the same on every system. */
const withSlashes = (path: string): string => path.replaceAll('\\', '/')

type Names = Map<string, CachedFile>

interface Handle {
  readonly path: string
  readonly mode: OpenMode
  /** null: a directory. */
  readonly file: CachedFile | null
}

/**
 * The simulated disk of both halves: files in memory, each as it is in the page cache and as it is on the disk. A
 * directory must be made if its parent holds anything. After `crash`, each sector and each change of a name that was
 * not fsynced is there or not, as `keep` decides.
 */
export class MemoryDisk implements FileSystem {
  /** Decides about each operation before it takes effect. */
  fault: (operation: Operation) => Fault = () => undefined
  /** The size of the disk, in bytes. */
  limit = Number.POSITIVE_INFINITY
  operations = 0
  readonly #names: Names
  readonly #durableNames: Names
  #unforced: ((names: Names) => void)[] = []
  readonly #open = new Map<number, Handle>()
  #nextFd = 3
  #isDead = false
  #isReadOnly = false

  constructor(names: Names = new Map(), durableNames: Names = new Map(names)) {
    this.#names = names
    this.#durableNames = durableNames
  }

  /** What a power failure leaves. `keep` is asked once per unforced sector and name change. */
  crash(keep: () => boolean = () => false): MemoryDisk {
    const names = new Map(this.#durableNames)
    for (const change of this.#unforced) if (keep()) change(names)
    for (const [path, file] of names) names.set(path, file.survivor(keep))
    return new MemoryDisk(names)
  }

  /**
   * What a process crash leaves: everything written can be read, durable or not. `evicts` is asked for each sector that
   * a failed write left behind.
   */
  kill(evicts: () => boolean = () => false): MemoryDisk {
    const killed = new MemoryDisk(new Map(this.#names), new Map(this.#durableNames))
    killed.#unforced = [...this.#unforced]
    killed.#isReadOnly = this.#isReadOnly
    for (const file of this.#names.values()) file.evict(evicts)
    return killed
  }

  /** A copy of everything, with all of it durable. */
  clone(): MemoryDisk {
    const copies = [...this.#names].map(([path, file]) => [
      path,
      file instanceof Directory ? file : new CachedFile(file.current),
    ])
    return new MemoryDisk(new Map(copies as [string, CachedFile][]))
  }

  /** The bytes of a file. A test can change them. */
  bytes(path: string): Buffer {
    return this.#file(withSlashes(path)).current
  }

  /** Gives a file other content, durably. */
  put(path: string, bytes: Uint8Array): void {
    const file = new CachedFile(bytes)
    this.#names.set(withSlashes(path), file)
    this.#durableNames.set(withSlashes(path), file)
  }

  /** Makes a file vanish, durably. */
  lose(path: string): void {
    this.#names.delete(withSlashes(path))
    this.#durableNames.delete(withSlashes(path))
  }

  get paths(): string[] {
    const files = [...this.#names].filter(([, file]) => !(file instanceof Directory))
    return files.map(([path]) => path).sort()
  }

  /** Files opened and not closed. */
  get openFiles(): number {
    return this.#open.size
  }

  /** A directory could not be fsynced: nothing can be changed before the next power failure. */
  get isReadOnly(): boolean {
    return this.#isReadOnly
  }

  async makeDirectory(given: string): Promise<void> {
    const path = withSlashes(given)
    const fault = this.#stepOrFail('mkdir', path)
    this.#assertWritable()
    if (!this.#names.has(path)) this.#change((names) => names.set(path, new Directory()))
    this.#survive(fault)
  }

  async list(given: string): Promise<string[]> {
    const directory = withSlashes(given)
    if (!this.#hasDirectory(directory)) throw systemError('ENOENT')
    return this.#inside(directory).filter((name) => !name.includes('/'))
  }

  #inside(directory: string): string[] {
    const prefix = `${directory}/`
    const inside = [...this.#names.keys()].filter((path) => path.startsWith(prefix))
    return inside
      .map((path) => path.slice(prefix.length))
      .sort()
      .reverse()
  }

  #hasDirectory(path: string): boolean {
    if (this.#names.get(path) instanceof Directory || this.#inside(path).length > 0) return true
    const above = dirname(path)
    return (
      above === path ||
      above === '.' ||
      (this.#inside(above).length === 0 && this.#hasDirectory(above))
    )
  }

  async read(given: string): Promise<Uint8Array> {
    const path = withSlashes(given)
    this.#stepOrFail('read', path)
    return Buffer.from(this.#file(path).current)
  }

  async open(given: string, mode: OpenMode): Promise<number> {
    const path = withSlashes(given)
    const fault = this.#stepOrFail('open', path)
    if (mode !== 'read' && mode !== 'directory') this.#assertWritable()
    if (mode === 'createNew' && this.#names.has(path)) throw systemError('EEXIST')
    if (mode === 'directory' && !this.#hasDirectory(path)) throw systemError('ENOENT')
    if (mode === 'create' || mode === 'createNew') {
      if (!this.#hasDirectory(dirname(path))) throw systemError('ENOENT')
      const file = new CachedFile()
      this.#change((names) => names.set(path, file))
    }
    this.#survive(fault)
    const fd = this.#nextFd++
    this.#open.set(fd, { path, mode, file: mode === 'directory' ? null : this.#file(path) })
    return fd
  }

  async readAt(fd: number, bytes: Uint8Array, position: number): Promise<number> {
    const { path, file } = this.#handle(fd)
    this.#stepOrFail('read', path)
    if (file === null) throw systemError('EISDIR')
    return file.current.copy(bytes, 0, position)
  }

  async write(fd: number, bytes: Uint8Array, position: number): Promise<number> {
    const { path, mode, file } = this.#handle(fd)
    const fault = this.#step('write', path)
    this.#assertWritable()
    if (file === null) throw systemError('EISDIR')
    const length = fault === 'short' ? bytes.byteLength >> 1 : bytes.byteLength
    const end = position + length
    const growth = Math.max(0, end - file.current.byteLength)
    if (fault === 'ENOSPC' || growth > this.#free) throw systemError('ENOSPC')
    if (fault === 'EIO' && mode !== 'forced') throw systemError('EIO')
    file.write(bytes.subarray(0, length), position)
    this.#survive(fault)
    if (fault === 'EIO') {
      file.lose(position, end)
      throw systemError('EIO')
    }
    if (mode === 'forced') file.force(position, end)
    return length
  }

  async freeBytes(): Promise<number> {
    return Math.max(0, this.#free)
  }

  get #free(): number {
    const used = [...this.#names.values()].reduce((sum, each) => sum + each.current.byteLength, 0)
    return this.limit - used
  }

  /**
   * A directory that cannot be fsynced is another matter than a file: its changes are in the journal of the file
   * system. Where that cannot be written, ext4 and Btrfs take no more changes and XFS shuts down, until the disk is
   * remounted.
   */
  async sync(fd: number): Promise<void> {
    const { path, file } = this.#handle(fd)
    const fault = this.#step('sync', path)
    this.#survive(fault)
    this.#assertWritable()
    if (fault === 'EIO' || fault === 'ENOSPC') {
      if (file === null) this.#isReadOnly = true
      else file.lose()
      throw systemError(fault)
    }
    if (file !== null) {
      file.force()
      return
    }
    for (const change of this.#unforced) change(this.#durableNames)
    this.#unforced = []
  }

  async close(fd: number): Promise<void> {
    this.#handle(fd)
    this.#open.delete(fd)
  }

  async rename(oldPath: string, newPath: string): Promise<void> {
    const [from, to] = [withSlashes(oldPath), withSlashes(newPath)]
    const fault = this.#stepOrFail('rename', to)
    this.#assertWritable()
    const file = this.#file(from)
    this.#change((names) => {
      names.set(to, file)
      if (names.get(from) === file) names.delete(from)
    })
    for (const [fd, handle] of this.#open) {
      if (handle.path === from) this.#open.set(fd, { ...handle, path: to })
    }
    this.#survive(fault)
  }

  async remove(given: string): Promise<void> {
    const path = withSlashes(given)
    const fault = this.#stepOrFail('remove', path)
    this.#assertWritable()
    const file = this.#file(path)
    this.#change((names) => {
      if (names.get(path) === file) names.delete(path)
    })
    this.#survive(fault)
  }

  #change(change: (names: Names) => void): void {
    change(this.#names)
    this.#unforced.push(change)
  }

  #assertWritable(): void {
    if (this.#isReadOnly) throw systemError('EROFS')
  }

  #step(name: string, path: string): Fault {
    if (this.#isDead) throw systemError('ECRASHED')
    this.operations++
    return this.fault({ name, path, index: this.operations })
  }

  /** For operations that fail without any effect. */
  #stepOrFail(name: string, path: string): Fault {
    const fault = this.#step(name, path)
    if (fault === 'EIO' || fault === 'ENOSPC') throw systemError(fault)
    return fault
  }

  #survive(fault: Fault): void {
    if (fault !== 'crash') return
    this.#isDead = true
    throw systemError('ECRASHED')
  }

  #file(path: string): CachedFile {
    const file = this.#names.get(path)
    if (file === undefined) throw systemError('ENOENT')
    return file
  }

  #handle(fd: number): Handle {
    const handle = this.#open.get(fd)
    if (handle === undefined) throw systemError('EBADF')
    return handle
  }
}
