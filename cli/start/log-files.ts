import { constants } from 'node:fs'
import { chmod, lstat, mkdir, open, rename, rm, rmdir, stat } from 'node:fs/promises'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { errnoOf, systemMessageOf } from '../../common/disk/storage-errors.ts'

/** Of each of a node's two files. */
export const MAX_LOG_BYTES = 2_000_000
/** While so much of a node waits for the disk, its further lines are dropped. */
const MAX_PENDING_BYTES = 2 * MAX_LOG_BYTES
const WRITE_INTERVAL_MS = 100
/** A file that could not be written is left alone for this long. It may be part of a folder that is being deleted. */
const RETRY_MS = 1000
/** At the end, the disk has this long to take the last lines. */
const CLOSE_TIMEOUT_MS = 1000
/** Without O_NONBLOCK, a named pipe in place of the file would block. */
const APPEND = constants.O_WRONLY | constants.O_APPEND | constants.O_NONBLOCK
/** Like the files of the nodes, because the lines name pictures and songs. */
const OWNER_ONLY = 0o600

export function logsIn(data: string): string {
  return join(data, 'logs')
}

/** The file that a node's lines go to, and the one with its older lines. */
export function logFilesOf(data: string, node: string): readonly [string, string] {
  const current = join(logsIn(data), `${node}.log`)
  return [current, `${current}.1`]
}

/** Deletes the logs of these nodes, and their folder if nothing else is in it. */
export async function deleteLogs(data: string, nodes: readonly string[]): Promise<void> {
  for (const path of nodes.flatMap((node) => logFilesOf(data, node))) {
    await rm(path, { force: true }).catch((error: unknown) => {
      if (errnoOf(error) !== 'ENOTDIR') throw error
    })
  }
  await rmdir(logsIn(data)).catch(() => undefined)
}

interface NodeLog {
  pending: string[]
  pendingBytes: number
  dropped: number
  /** Whether the next write makes the file if it is missing. */
  mayCreate: boolean
  retryAt: number
}

/**
 * Keeps the lines of each node in `logs/NAME.log` of the data folder. Nobody waits for that: lines that the disk does
 * not take are dropped and counted. There is one disk operation at a time, because a hanging one holds a thread, and the
 * gateway needs the others.
 */
export class LogFiles {
  readonly #data: string
  readonly #say: (line: string) => void
  readonly #logs = new Map<string, NodeLog>()
  /** Identifies the data folder in which a node has last started. Null: it is the one that the next write finds. */
  #folder: string | null = null
  #writing: Promise<void> | null = null
  #hasWarned = false

  constructor(data: string, say: (line: string) => void) {
    this.#data = data
    this.#say = say
  }

  /** A node starts, so its folder is the one that is at the path now. */
  begin(node: string): void {
    this.#folder = null
    Object.assign(this.#logOf(node), { mayCreate: true, retryAt: 0 })
  }

  write(node: string, line: string): void {
    const log = this.#logOf(node)
    const bytes = Buffer.byteLength(line) + 1
    if (bytes > MAX_LOG_BYTES || log.pendingBytes + bytes > MAX_PENDING_BYTES) log.dropped += 1
    else {
      log.pending.push(`${line}\n`)
      log.pendingBytes += bytes
    }
    this.#writing ??= this.#writeAll()
  }

  async close(): Promise<void> {
    await Promise.race([this.#writing, sleep(CLOSE_TIMEOUT_MS, undefined, { ref: false })])
  }

  #logOf(node: string): NodeLog {
    const fresh = { pending: [], pendingBytes: 0, dropped: 0, mayCreate: true, retryAt: 0 }
    const log = this.#logs.get(node) ?? fresh
    this.#logs.set(node, log)
    return log
  }

  async #writeAll(): Promise<void> {
    do {
      await sleep(WRITE_INTERVAL_MS)
      for (const [node, log] of this.#logs) await this.#writePending(node, log)
    } while ([...this.#logs.values()].some(({ pending }) => pending.length > 0))
    this.#writing = null
  }

  async #writePending(node: string, log: NodeLog): Promise<void> {
    if (log.pending.length === 0 || performance.now() < log.retryAt) return
    const { pending, dropped, mayCreate } = log
    Object.assign(log, { pending: [], pendingBytes: 0, dropped: 0, mayCreate: false })
    const note = dropped === 0 ? [] : [`--> Lines that the disk did not take: ${dropped}\n`]
    try {
      await this.#checkFolder()
      await this.#append(node, Buffer.from([...note, ...pending].join('')), mayCreate)
    } catch (error) {
      log.dropped += dropped + pending.length
      log.mayCreate = true
      log.retryAt = performance.now() + RETRY_MS
      if (errnoOf(error) === 'ENOENT' || this.#hasWarned) return
      this.#hasWarned = true
      this.#say(`Lines are missing in ${logsIn(this.#data)}: ${systemMessageOf(error)}`)
    }
  }

  /** Rejects if the data folder has gone, or another one has taken its place. */
  async #checkFolder(): Promise<void> {
    const { dev, ino } = await stat(this.#data, { bigint: true })
    this.#folder ??= `${dev} ${ino}`
    if (this.#folder !== `${dev} ${ino}`) throw new Error('the data folder has been replaced')
  }

  async #append(node: string, lines: Buffer, mayCreate: boolean): Promise<void> {
    const [current, older] = logFilesOf(this.#data, node)
    // Not recursive, so that a data folder that has gone is not made again. If this fails, so does the write.
    if (mayCreate) await mkdir(logsIn(this.#data)).catch(() => undefined)
    if (mayCreate)
      for (const path of [current, older]) await makePrivate(path).catch(() => undefined)
    let rest = await appendWhatFits(current, lines, mayCreate)
    while (rest.length > 0) {
      await rename(current, older)
      rest = await appendWhatFits(current, rest, true)
    }
  }
}

/** A file that exists already may be open to all users. What a link leads to is not ours to change. */
async function makePrivate(path: string): Promise<void> {
  if ((await lstat(path)).isFile()) await chmod(path, OWNER_ONLY)
}

/** Appends whole lines, and returns those for which the file has no room. */
async function appendWhatFits(path: string, lines: Buffer, mayCreate: boolean): Promise<Buffer> {
  await using file = await open(path, mayCreate ? APPEND | constants.O_CREAT : APPEND, OWNER_ONLY)
  const room = Math.max(0, MAX_LOG_BYTES - (await file.stat()).size)
  const end = lines.subarray(0, room).lastIndexOf('\n') + 1
  await file.appendFile(lines.subarray(0, end))
  return lines.subarray(end)
}
