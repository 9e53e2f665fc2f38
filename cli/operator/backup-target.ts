import { randomBytes } from 'node:crypto'
import { fstatSync, fsync, rmSync, writeFile } from 'node:fs'
import { type FileHandle, link, open, readdir, rename, rm } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { promisify } from 'node:util'
import { syncDirectory } from '../../common/disk/durable-file.ts'
import { tryLock } from '../../common/disk/file-lock.ts'
import { errnoOf } from '../../common/disk/storage-errors.ts'
import { messageOf } from '../../common/errors.ts'
import { bytesBelow, megabytes } from './sizes.ts'

const READ_BYTES = 256 * 1024
const SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const
/** What a killed backup leaves: a file or a folder. */
const PARTIAL = /\.partial-[A-Za-z0-9]{6}$/

/** The file of a backup that is not verified yet. It is removed unless it is published. */
export class PartialFile implements AsyncDisposable {
  readonly handle: FileHandle
  readonly #path: string
  readonly #interrupted = (signal: NodeJS.Signals) => {
    rmSync(this.#path, { force: true })
    process.kill(process.pid, signal)
  }

  /** Creates it beside `target`. Its lock tells other backups that it is no leftover. */
  static async beside(target: string): Promise<PartialFile> {
    const path = `${target}.partial-${randomBytes(3).toString('hex')}`
    const handle = await open(path, 'wx+', 0o600)
    lock(handle, { shared: false })
    return new PartialFile(path, handle)
  }

  private constructor(path: string, handle: FileHandle) {
    this.#path = path
    this.handle = handle
    for (const signal of SIGNALS) process.once(signal, this.#interrupted)
  }

  async *read(): AsyncGenerator<Buffer> {
    for (let position = 0; ; ) {
      const chunk = Buffer.allocUnsafe(READ_BYTES)
      const { bytesRead } = await this.handle.read(chunk, 0, READ_BYTES, position)
      if (bytesRead === 0) return
      position += bytesRead
      yield chunk.subarray(0, bytesRead)
    }
  }

  /** Gives it its name, durably. Rejects with EEXIST if another file has taken that name meanwhile. */
  async publish(target: string): Promise<void> {
    await this.handle.sync()
    // Unlike a rename, a link replaces nothing.
    await link(this.#path, target).catch(async () => {
      // FAT and some network drives have no links. There the name is reserved first.
      await (await open(target, 'wx')).close()
      await rename(this.#path, target)
    })
    await rm(this.#path, { force: true })
    await syncDirectory(dirname(target))
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.handle.close()
    await rm(this.#path, { force: true })
    for (const signal of SIGNALS) process.off(signal, this.#interrupted)
  }
}

/** What killed backups have left in this folder, a sentence each. */
export async function leftoversIn(folder: string): Promise<readonly string[]> {
  const sentences: string[] = []
  for (const name of await readdir(folder).catch(() => [])) {
    const path = join(folder, name)
    if (!PARTIAL.test(name)) continue
    await using file = await open(path, 'r').catch(() => null)
    if (file !== null && !lock(file, { shared: true })) continue
    const size = megabytes(await bytesBelow(path))
    sentences.push(`A backup that was killed has left ${path} (${size}). It can be deleted.`)
  }
  return sentences
}

/** False: another process holds the lock. */
function lock({ fd }: FileHandle, options: { readonly shared: boolean }): boolean {
  try {
    return tryLock(fd, options)
  } catch {
    return true // this file system has no locks
  }
}

/**
 * Writes to standard output. If that is a file, the bytes are on its disk afterwards. `process.stdout` would not notice
 * a write that a full disk has cut short.
 */
export async function writeOutput(
  output: NodeJS.WriteStream & { readonly fd: number },
  chunks: AsyncIterable<Buffer>,
): Promise<void> {
  if (fstatSync(output.fd).isFile()) {
    for await (const chunk of chunks) await promisify(writeFile)(output.fd, chunk)
    return promisify(fsync)(output.fd)
  }
  output.on('error', () => undefined) // the callback gets the same error
  for await (const chunk of chunks) {
    await new Promise<void>((resolve, reject) => {
      output.write(chunk, (error) => (error ? reject(error) : resolve()))
    })
  }
}

/** Says why a backup could not be written to this place, and what to do. Null: this is no error of the system. */
export function whyNotWritten(error: unknown, place: string): string | null {
  if (!(error instanceof Error && 'syscall' in error)) return null
  switch (errnoOf(error)) {
    case 'EEXIST':
      return `${place} exists, and a backup replaces no file: choose another name.`
    case 'ENOSPC':
    case 'EDQUOT':
      return `There is no room for it at ${place}. Free some space there, or save it to another disk.`
    case 'EFBIG':
      return `The file system of ${place} takes no file of this size. Save it to another disk.`
    case 'EACCES':
    case 'EPERM':
    case 'EROFS':
      return `You may not write to ${place}. Make its folder writable, or choose another one.`
    case 'EPIPE':
      return `The program that reads ${place} has ended too early.`
    default:
      return `It could not be written to ${place} (${messageOf(error)}).`
  }
}
