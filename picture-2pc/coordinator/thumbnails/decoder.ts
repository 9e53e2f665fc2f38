import { type ChildProcess, fork } from 'node:child_process'
import { setPriority } from 'node:os'
import { join } from 'node:path'
import { CodedError, messageOf } from '../../../common/errors.ts'
import { Fallback } from './cache.ts'
import type { ThumbnailLimits } from './limits.ts'
import type { DecoderReply, DecoderRequest } from './messages.ts'

const MAIN = join(import.meta.dirname, 'decoder-main.js')
/** The nodes get the processor first. With a much lower priority, a decoder would starve on a busy machine. */
const NICENESS = 5

type Answer = Extract<DecoderReply, { kind: 'made' | 'declined' }>

/** No decoder can be started on this machine, at least not now. */
export class DecoderUnavailable extends Error {}

/** The coordinator's side of one decoder process. It takes one picture at a time, and is useless once it has ended. */
export class Decoder {
  readonly #child: ChildProcess
  readonly #limits: ThumbnailLimits
  /** Why the process has ended. Null: it runs. */
  #endReason: string | null = null
  /** Rejects the step that is being waited for. */
  #interrupt: (error: CodedError) => void = () => undefined
  /** Takes the reply that is being waited for. */
  #onReply: (reply: DecoderReply) => void = () => undefined
  /** The size of the picture that it works on. 0: it is not known. */
  #pixels = 0
  #fallback: Uint8Array | null = null
  #idle: NodeJS.Timeout | undefined

  private constructor(limits: ThumbnailLimits, main: string) {
    this.#limits = limits
    const { maxPixels, maxDecoderBytes, maxOriginalPixels, makesPreviews } = limits
    const args = [maxPixels, maxDecoderBytes, maxOriginalPixels, makesPreviews ? 1 : 0]
    this.#child = fork(main, args.map(String), {
      // It parses the files of users, so it gets no secrets. With one malloc arena, freed memory is used again.
      env: { MALLOC_ARENA_MAX: '1' },
      execArgv: [],
      serialization: 'advanced',
      stdio: ['ignore', 'ignore', 'ignore', 'ipc'],
    })
    this.#child.on('message', (reply: DecoderReply) => this.#receive(reply))
    this.#child.on('error', ({ message }) => this.end(message))
    this.#child.on('close', (code, signal) => this.end(`the decoder ended with ${signal ?? code}`))
    // On Linux, a priority is inherited by later threads only. So it is set before the process has any.
    if (this.#child.pid !== undefined) lowerPriority(this.#child.pid)
  }

  /** Rejects with DecoderUnavailable. `main` is the program to run. */
  static async start(limits: ThumbnailLimits, main = MAIN): Promise<Decoder> {
    try {
      const decoder = new Decoder(limits, main)
      await decoder.#step(decoder.#nextReply())
      return decoder
    } catch (error) {
      throw new DecoderUnavailable(error instanceof CodedError ? error.detail : messageOf(error))
    }
  }

  get hasEnded(): boolean {
    return this.#endReason !== null
  }

  /**
   * Makes a thumbnail. The chunks are passed on as they come, so the coordinator never holds a whole picture. `original`:
   * none can be made, and the picture is small enough to be shown itself. Rejects with CodedError NO_THUMBNAIL, or as
   * `chunks` does.
   */
  async decode(size: number, chunks: AsyncIterable<Uint8Array>): Promise<Uint8Array | 'original'> {
    this.#pixels = 0
    this.#fallback = null
    try {
      const reply = await this.#ask(size, chunks)
      if (reply.kind === 'declined') throw new CodedError('NO_THUMBNAIL', reply.reason)
      // A copy, because a view would keep the whole buffer of the channel in the cache.
      return new Uint8Array(reply.webp)
    } catch (error) {
      if (this.#fallback !== null) return new Fallback(this.#fallback)
      if (this.#pixels > 0 && this.#pixels <= this.#limits.maxOriginalPixels) return 'original'
      throw error
    }
  }

  async #ask(size: number, chunks: AsyncIterable<Uint8Array>): Promise<Answer> {
    clearTimeout(this.#idle)
    try {
      const replied = this.#nextReply()
      await this.#send({ kind: 'begin', size })
      for await (const data of chunks) await this.#send({ kind: 'chunk', data })
      const reply = await this.#step(replied)
      if (!('residentBytes' in reply))
        throw new CodedError('INTERNAL', `a decoder said ${reply.kind}`)
      // Otherwise the next picture would be blamed for the memory of this one.
      if (reply.residentBytes > this.#limits.maxDecoderBytes / 2) this.end('it has grown')
      else this.#idle = setTimeout(() => this.end('it was idle'), this.#limits.idleMs).unref()
      return reply
    } catch (error) {
      this.end(messageOf(error)) // a library that has failed is not trusted with the next picture
      throw error
    }
  }

  end(reason: string): void {
    if (this.#endReason !== null) return
    this.#endReason = reason
    clearTimeout(this.#idle)
    this.#child.kill('SIGKILL')
    this.#interrupt(new CodedError('NO_THUMBNAIL', reason))
  }

  #receive(reply: DecoderReply): void {
    if (reply.kind === 'measured') this.#pixels = reply.pixels
    else if (reply.kind === 'fallback') this.#fallback = reply.webp
    else if (reply.kind === 'failed') this.end(reply.reason)
    else this.#onReply(reply)
  }

  #nextReply(): Promise<DecoderReply> {
    return new Promise((resolve) => {
      this.#onReply = resolve
    })
  }

  /** If a message cannot be sent, the process has ended, and its `close` event says how. */
  #send(request: DecoderRequest): Promise<void> {
    return this.#step(new Promise((resolve) => this.#child.send(request, () => resolve())))
  }

  /** Waits for the process. Rejects if it ends or takes too long. */
  #step<T>(step: Promise<T>): Promise<T> {
    const { decodeMs } = this.#limits
    const timer = setTimeout(() => this.end(`it takes more than ${decodeMs} ms`), decodeMs)
    return new Promise<T>((resolve, reject) => {
      this.#interrupt = reject
      if (this.#endReason !== null) reject(new CodedError('NO_THUMBNAIL', this.#endReason))
      step.then(resolve, reject)
    }).finally(() => clearTimeout(timer))
  }
}

function lowerPriority(pid: number): void {
  try {
    setPriority(pid, NICENESS)
  } catch {
    // It has ended already, or has inherited a priority that is lower still.
  }
}
