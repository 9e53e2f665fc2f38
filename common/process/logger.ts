import { constants, openSync, writeSync } from 'node:fs'
import { isatty } from 'node:tty'
import pino from 'pino'
import { escapeControls } from '../escape-controls.ts'

export type Logger = pino.Logger

/** How a log line looks: `pretty` is plain text for people, `json` is the JSON of pino. */
export type LogFormat = 'pretty' | 'json'

export interface LoggerOptions {
  readonly node: string
  readonly level: string
  readonly format: LogFormat
  /** Where the lines go; standard output unless a test says otherwise. */
  readonly destination?: { write(line: string): unknown }
}

/** At most this much is buffered while nobody reads standard output. Further lines are dropped. */
const MAX_BUFFERED_BYTES = 16 * 1024 * 1024

/** At its end, the process waits at most this long until its last lines are read. */
const FLUSH_TIMEOUT_MS = 500
const FLUSH_RETRY_MS = 10

/**
 * Creates the logger of a process, and a function that flushes the last lines before the process exits. Logging a line
 * never waits for the reader of standard output: lines are buffered, and written when it reads.
 */
export function createLogger(options: LoggerOptions): { log: Logger; flush(): void } {
  const output = options.destination ?? new Stdout()
  const { level, node } = options
  const base = { level, base: { node } }
  const log =
    options.format === 'json'
      ? pino(base, { write: (line) => output.write(`${escapeControls(line.trimEnd())}\n`) })
      : pino({ ...base, hooks: { logMethod: plainText(plainWriter(output)) } })
  return { log, flush: () => (output instanceof Stdout ? output.flush() : undefined) }
}

/**
 * A line waits up to this many milliseconds for others, and they are written together. If a node answers many small
 * requests, a write for each line would take much of its CPU time.
 */
const FLUSH_INTERVAL_MS = 20
const MAX_BATCH_LENGTH = 64 * 1024

/** The parts of a line of plain text. */
interface PlainLine {
  /** Milliseconds of `Date.now()`. */
  readonly at: number
  readonly level: number
  readonly message: string
}

/**
 * Standard output. It is written at most fifty times a second. Only then the lines are formatted, because at the time
 * of an event that would delay the response to a client.
 */
class Stdout {
  readonly #output: number
  /** What the reader has not taken yet. */
  #unwritten: Buffer[] = []
  #unwrittenBytes = 0
  readonly #timestamps = new Timestamps()
  #batch: (string | PlainLine)[] = []
  #size = 0
  #timer: NodeJS.Timeout | null = null

  constructor() {
    this.#output = openOutput()
  }

  write(line: string): void {
    this.#enqueue(line, line.length)
  }

  writePlain(line: PlainLine): void {
    this.#enqueue(line, line.message.length)
  }

  /** Returns when everything is written, or after `FLUSH_TIMEOUT_MS` if the reader does not read. */
  flush(): void {
    const until = performance.now() + FLUSH_TIMEOUT_MS
    this.#flushBatch()
    const clock = new Int32Array(new SharedArrayBuffer(4))
    while (this.#unwritten.length > 0 && performance.now() < until) {
      Atomics.wait(clock, 0, 0, FLUSH_RETRY_MS)
      this.#write()
    }
  }

  #flushBatch(): void {
    if (this.#timer !== null) clearTimeout(this.#timer)
    this.#timer = null
    let text = ''
    for (const line of this.#batch) {
      text += typeof line === 'string' ? line : textOf(line, this.#timestamps)
    }
    this.#batch = []
    this.#size = 0
    const bytes = Buffer.from(text)
    if (bytes.length > 0 && this.#unwrittenBytes + bytes.length <= MAX_BUFFERED_BYTES) {
      this.#unwritten.push(bytes)
      this.#unwrittenBytes += bytes.length
    }
    this.#write()
    if (this.#unwritten.length > 0)
      this.#timer = setTimeout(() => this.#flushBatch(), FLUSH_INTERVAL_MS)
  }

  /** Writes as much as the reader takes now. */
  #write(): void {
    for (let next = this.#unwritten[0]; next !== undefined; next = this.#unwritten[0]) {
      const written = writeSome(this.#output, next)
      if (written === 0) return
      this.#unwrittenBytes -= written
      if (written < next.length) this.#unwritten[0] = next.subarray(written)
      else this.#unwritten.shift()
    }
  }

  #enqueue(line: string | PlainLine, size: number): void {
    this.#timer ??= setTimeout(() => this.#flushBatch(), FLUSH_INTERVAL_MS)
    this.#batch.push(line)
    this.#size += size
    if (this.#size > MAX_BATCH_LENGTH) this.#flushBatch()
  }
}

/**
 * Opens standard output so that a write fails if it would have to wait for the reader. Waiting would stop the whole
 * process. In a thread, waiting would keep the process from exiting.
 */
function openOutput(): number {
  if (isatty(1) && process.platform !== 'win32') {
    try {
      return openSync('/dev/fd/1', constants.O_WRONLY | constants.O_NONBLOCK)
    } catch {
      // After `su`, the terminal belongs to another user and cannot be opened, but it can still be written to.
    }
  }
  // Node sets a pipe to non-blocking when it opens this stream.
  void process.stdout
  return 1
}

/** Returns how many bytes were written. If the reader has ended (`| head`), the bytes count as written. */
function writeSome(output: number, bytes: Buffer): number {
  try {
    return writeSync(output, bytes)
  } catch (error) {
    const isFull = error instanceof Error && 'code' in error && error.code === 'EAGAIN'
    return isFull ? 0 : bytes.length
  }
}

/**
 * Logs time, level and message as plain text. This replaces pino's own method, which would make JSON of each line. The
 * field `details` follows the message. In JSON it stays a field, because programs compare `msg`.
 */
function plainText(write: (line: PlainLine) => unknown) {
  return (args: readonly unknown[], _method: unknown, level: number): void => {
    const [first, second] = args
    const fields = typeof first === 'object' ? first : null
    const given = typeof first === 'string' ? first : second
    const message = (typeof given === 'string' ? given : '') + details(fields) + cause(fields)
    write({ at: Date.now(), level, message })
  }
}

function plainWriter(output: { write(line: string): unknown }): (line: PlainLine) => unknown {
  if (output instanceof Stdout) return (line) => output.writePlain(line)
  const timestamps = new Timestamps()
  return (line) => output.write(textOf(line, timestamps))
}

function textOf({ at, level, message }: PlainLine, timestamps: Timestamps): string {
  return `${timestamps.of(at)} ${levelNames.get(level)} ${escapeControls(message)}\n`
}

const levelNames = new Map(
  Object.entries(pino.levels.labels).map(([level, label]) => [
    Number(level),
    label.toUpperCase().padEnd(5),
  ]),
)

/** Formats timestamps. Many lines have the same time, so the last text is cached. */
class Timestamps {
  #at = Number.NaN
  #text = ''

  of(at: number): string {
    if (at !== this.#at) this.#text = new Date(at).toISOString()
    this.#at = at
    return this.#text
  }
}

function details(object: object | null): string {
  const words = object !== null && 'details' in object ? object.details : ''
  return typeof words === 'string' && words !== '' ? ` · ${words}` : ''
}

function cause(object: object | null): string {
  const error = object !== null && 'err' in object ? object.err : null
  return error instanceof Error ? ` · ${error.stack ?? error.message}` : ''
}
