import type { FileSystem, OpenMode } from '../../../common/disk/file-system.ts'
import type { MemoryDisk } from '../../../common/record-log/test/memory-disk.ts'
import type { ProcessIncarnation } from '../../../lab/world/incarnation.ts'

/** `name`: makes, renames or removes a file. That is rare, and a crash does the most harm there. */
export type Step = 'write' | 'sync' | 'name'

/** What the disk asks of the node. */
export interface DiskOwner {
  /** Milliseconds that the next operation takes. */
  latency(): number
  readonly appendsAtOnce: boolean
  /** While the disk hangs: resolves when that ends. */
  readonly hang: Promise<void> | null
  /** Whether, and when, the process dies at this step. */
  dies(step: Step): 'before' | 'within' | 'after' | null
  /** Kills the process. `torn`: power is cut in the middle of this step. */
  dieAtStep(torn: boolean): void
}

/** A dead process never gets an answer. */
const never = new Promise<never>(() => undefined)

/**
 * The disk as one process sees it: a disk in memory. Each operation takes time and may fail, and the
 * process may die during it.
 */
export class SimulatedDisk implements FileSystem {
  readonly #disk: MemoryDisk
  readonly #owner: DiskOwner
  readonly #life: ProcessIncarnation
  /** The open segments of the log. */
  readonly #segments = new Set<number>()
  /** The next operation of this kind fails, with EIO. */
  failNext: 'write' | 'sync' | null = null
  onFailure: () => void = () => undefined

  constructor(disk: MemoryDisk, owner: DiskOwner, life: ProcessIncarnation) {
    this.#disk = disk
    this.#owner = owner
    this.#life = life
  }

  makeDirectory(path: string): Promise<void> {
    return this.#change('name', () => this.#disk.makeDirectory(path))
  }

  list(directory: string): Promise<string[]> {
    return this.#look(() => this.#disk.list(directory))
  }

  freeBytes(): Promise<number> {
    return this.#look(() => this.#disk.freeBytes())
  }

  read(path: string): Promise<Uint8Array> {
    return this.#look(() => this.#disk.read(path))
  }

  readAt(fd: number, bytes: Uint8Array, position: number): Promise<number> {
    return this.#look(() => this.#disk.readAt(fd, bytes, position))
  }

  open(path: string, mode: OpenMode): Promise<number> {
    const open = async () => {
      const fd = await this.#disk.open(path, mode)
      if (mode === 'forced') this.#segments.add(fd)
      return fd
    }
    return mode === 'create' || mode === 'createNew' ? this.#change('name', open) : this.#look(open)
  }

  close(fd: number): Promise<void> {
    this.#segments.delete(fd)
    return this.#look(() => this.#disk.close(fd))
  }

  write(fd: number, bytes: Uint8Array, position: number): Promise<number> {
    const isAppend = this.#segments.has(fd) && position > 0 // the header of a segment is at 0
    const isInstant = isAppend && this.#owner.appendsAtOnce
    // The caller may use its buffer again once it has given up.
    return this.#change('write', () => this.#disk.write(fd, bytes, position), isInstant)
  }

  readonly writeNow = (fd: number, text: string, position: number): void => {
    if (!this.#life.isOver) this.#disk.write(fd, Buffer.from(text), position).catch(() => undefined)
  }

  sync(fd: number): Promise<void> {
    return this.#change('sync', () => this.#disk.sync(fd))
  }

  rename(from: string, to: string): Promise<void> {
    return this.#change('name', () => this.#disk.rename(from, to))
  }

  remove(path: string): Promise<void> {
    return this.#change('name', () => this.#disk.remove(path))
  }

  /** What changes nothing takes no time. */
  #look<T>(look: () => Promise<T>): Promise<T> {
    return this.#life.isOver ? never : look().catch(unlessCrashed)
  }

  async #change<T>(step: Step, change: () => Promise<T>, isInstant = step === 'name'): Promise<T> {
    if (this.#life.isOver) return never
    if (this.#owner.hang !== null) {
      await this.#owner.hang
      if (this.#life.isOver) return never
    }
    const delay = isInstant ? 0 : this.#owner.latency()
    if (delay > 0) {
      await new Promise<void>((resolve) => this.#life.after(delay, resolve))
      if (this.#life.isOver) return never
    }
    const dies = this.#owner.dies(step)
    if (dies === 'before') return this.#die(false)
    if (dies === null) return this.#failingIfDue(step, change).catch(unlessCrashed)
    if (dies === 'within') this.#disk.fault = () => 'crash'
    await change().catch(() => undefined)
    return this.#die(dies === 'within')
  }

  #die(torn: boolean): Promise<never> {
    this.#owner.dieAtStep(torn)
    return never
  }

  /** Lets the disk fail if a failure is due. */
  #failingIfDue<T>(step: Step, change: () => T): T {
    if (this.failNext !== step) return change()
    this.failNext = null
    this.onFailure()
    this.#disk.fault = () => 'EIO'
    try {
      return change()
    } finally {
      this.#disk.fault = () => undefined
    }
  }
}

/** The power went during another write. The process is about to end, so it gets no answer. */
function unlessCrashed(error: unknown): Promise<never> {
  if (error instanceof Error && 'code' in error && error.code === 'ECRASHED') return never
  throw error
}
