import { constants, existsSync } from 'node:fs'
import { type FileHandle, mkdir, open, readdir, readFile } from 'node:fs/promises'
import { dirname, join, resolve } from 'node:path'
import { messageOf } from '../errors.ts'
import { ConfigError } from '../process/config-error.ts'
import { DirectoryGuard } from './directory-guard.ts'
import { syncDirectory } from './durable-file.ts'
import { tryLock as tryToLock } from './file-lock.ts'
import { type FileSystem, nodeFileSystem } from './file-system.ts'
import { LOCK_FILE } from './in-use.ts'
import type { HeldLock } from './locked-directory.ts'
import { isMarkedByOther } from './restore-marker.ts'
import {
  DataDirectoryInUse,
  errnoOf,
  ownershipAdvice,
  RestoreUnfinished,
  toStorageError,
} from './storage-errors.ts'

/** What a test replaces, to be on a file system that lacks something. */
export interface DirectoryOptions {
  /** Called if the path looks like a mistake but holds the data of a node. */
  warn?(text: string): void
  syncDirectory?(path: string): Promise<void>
  tryLock?(fd: number): boolean
  readonly fileSystem?: FileSystem | undefined
}

/** A data directory. No other process can use it until `close` is called. */
export interface DataDirectory extends AsyncDisposable {
  /** The absolute path. */
  readonly path: string
  /** A node creates, replaces and deletes files only through `fileSystem`, or after `guard.check`. */
  readonly fileSystem: FileSystem
  readonly guard: DirectoryGuard
  close(): Promise<void>
}

/**
 * Creates the directory if needed, and locks it, so that no other process can use it. The lock is on an open file (an
 * OFD lock on `LOCK`), so the kernel removes it when the process ends in any way. This process cannot open the
 * directory a second time either. If another process tries, its error message names the `owner`. Rejects with
 * `ConfigError` when this process cannot use the directory, else with `DataDirectoryInUse`, `DiskFull` or
 * `StorageFailure`.
 */
export async function openDataDirectory(
  path: string,
  owner: string,
  options: DirectoryOptions = {},
): Promise<DataDirectory> {
  const { warn = () => undefined, syncDirectory: sync = syncDirectory } = options
  const directory = resolve(path)
  await checkPathSpelling(path, directory, warn)
  let file: FileHandle | undefined
  let guard: DirectoryGuard
  try {
    await refuseLegacyFormat(directory)
    if (isMarkedByOther(directory)) throw new RestoreUnfinished(directory)
    await createDurably(directory)
    await sync(directory)
    file = await open(join(directory, LOCK_FILE), constants.O_RDWR | constants.O_CREAT, 0o600)
    guard = await DirectoryGuard.open(
      directory,
      await lock(file, directory, owner, options.tryLock),
    )
  } catch (error) {
    await file?.close()
    if (error instanceof ConfigError) throw error
    throw misconfigured(directory, error) ?? toStorageError(error, `opening ${directory}`)
  }
  const held = file
  let closed: Promise<void> | undefined
  const close = (): Promise<void> => {
    guard.release()
    closed ??= held.close()
    return closed
  }
  const fileSystem = guard.protect(options.fileSystem ?? nodeFileSystem)
  return { path: directory, fileSystem, guard, close, [Symbol.asyncDispose]: close }
}

/**
 * Throws ConfigError if a music node of commit 520a455 wrote this directory. This build would not find its data, so a
 * node would start empty beside them.
 */
async function refuseLegacyFormat(directory: string): Promise<void> {
  const text = await readFile(join(directory, 'identity.json'), 'utf8').catch(() => '')
  if (!text.includes('"nodeId":')) return
  throw new ConfigError([
    `DATA_DIR is ${JSON.stringify(directory)}: its data have an older format, which this build cannot read. Nothing was changed. Commit 520a455 can read them: start it again. While it runs, "node dist/music-raft/server/recover.js --copy-of HOST:PORT > music-migrated-$(date +%F-%H%M%S).gz" of this build saves the queue of a node. Check that file with "votelab restore --check FILE". Only then empty the disks, and begin a new cluster: votelab restore FILE`,
  ])
}

/** What is odd about a path that was probably meant otherwise. Null: nothing. */
function suspiciousPathReason(path: string): string | null {
  if (/^["']|["']$/.test(path)) return 'the quotes are part of the name'
  if (/^~/.test(path)) return 'only a shell replaces "~" by your home directory'
  if (/^\$|\$\{/.test(path)) return 'only a shell replaces a variable by its value'
  return path.trim() === path ? null : 'there is a space at its beginning or end'
}

/**
 * A path with quotes, for example from a file for `docker run --env-file`, would quietly become a new, empty directory.
 * Throws ConfigError, unless a node has its data there already.
 */
async function checkPathSpelling(
  path: string,
  directory: string,
  warn: (text: string) => void,
): Promise<void> {
  const suspicion = suspiciousPathReason(path)
  if (suspicion === null) return
  const names = await readdir(directory).catch(() => [])
  const what = `DATA_DIR is ${JSON.stringify(path)}: ${suspicion}`
  if (!names.some((name) => name === 'identity.json' || name === 'current')) {
    throw new ConfigError([`${what}. Write the path without that.`])
  }
  warn(`${what}, but a node has its data there, so it goes on`)
}

async function createDurably(directory: string): Promise<void> {
  // What `mkdir` returns is not used: Windows spells that path in another way.
  const missing: string[] = []
  for (let path = directory; path !== dirname(path) && !existsSync(path); path = dirname(path)) {
    missing.push(path)
  }
  await mkdir(directory, { recursive: true })
  for (const made of missing) await syncDirectory(dirname(made))
}

/** The error for a DATA_DIR that this process cannot use. Null if the problem is another one. */
function misconfigured(directory: string, error: unknown): ConfigError | null {
  const advice = adviceFor(errnoOf(error))
  if (advice === null) return null
  const path = JSON.stringify(directory)
  return new ConfigError([`DATA_DIR is ${path}: ${advice} (${messageOf(error)}).`])
}

function adviceFor(errno: string): string | null {
  switch (errno) {
    case 'EEXIST':
    case 'ENOTDIR':
    case 'ENAMETOOLONG':
    case 'ELOOP':
      return 'allowed is the path of a directory this process may write to'
    case 'EACCES':
    case 'EPERM':
      return ownershipAdvice()
    case 'EROFS':
      return 'it is read-only; mount it so that it can be written. A system also makes a disk read-only when it finds errors on it; then its log says so'
    case 'EINVAL':
    case 'ENOTSUP':
    case 'EOPNOTSUPP':
    case 'ENOSYS':
    case 'ENOLCK':
      return 'this file system cannot be used, because it cannot lock a file or force a directory to the disk. Shared folders and NFS often cannot. Use a disk of this machine, or a Docker volume'
    default:
      return null
  }
}

async function lock(
  file: FileHandle,
  directory: string,
  owner: string,
  tryLock = tryToLock,
): Promise<HeldLock> {
  if (!tryLock(file.fd)) {
    const holder = (await file.readFile('utf8')).trim() || 'another process'
    throw new DataDirectoryInUse(
      `${directory} is in use by ${holder}; stop it, or give ${owner} its own DATA_DIR.`,
    )
  }
  const signature = `${owner} (process ${process.pid})\n`
  // In this order the file keeps its block. Over a quota it would get no new one.
  await file.write(signature, 0)
  await file.truncate(Buffer.byteLength(signature))
  return { file: await file.stat({ bigint: true }), signature }
}
