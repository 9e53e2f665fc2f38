import type { Http2Session } from 'node:http2'
import { Readable } from 'node:stream'
import { type ClientUnaryCall, status } from '@grpc/grpc-js'
import { streamOf } from '../private-fields.ts'
import { localWindow } from './flow-control.ts'

/**
 * A call that is cancelled or misses its deadline resets its HTTP/2 stream. As a defence against "rapid reset"
 * (CVE-2023-44487), a Node.js server ends a connection after 1,000 resets, plus 33 a second, and all other calls on it fail.
 */
const MAX_RESETS = 900

/**
 * The DATA frames that are in flight when a stream is reset arrive for a closed stream. nghttp2 counts each as a "glitch",
 * and some versions end the connection after 1,000 of them, plus 33 a second (nghttp2 issue 2597). The other half is left
 * for short frames, and for the resets that this end cannot delay.
 */
const MAX_LATE_FRAMES = 500
const LATE_FRAMES_PER_SECOND = 33
/** nghttp2 sends no larger frames. */
const FRAME_BYTES = 16_384
/** RFC 9113, §6.9.2. */
const DEFAULT_WINDOW_BYTES = 65_535

const POLL_MS = 20
const MAX_DELAY_MS = 2000

/** The direction in which a call can fill its flow-control window. */
export type Transfer = 'download' | 'upload'

/** Counts the calls of one connection, so that its client can move to a new one before either end would close it. */
export class ResetBudget {
  #open = 0
  #resets = 0
  /** A leaky bucket, as of `#chargedAt`. */
  #lateFrames = 0
  #chargedAt = 0
  #session: Http2Session | undefined
  #whenIdle: (() => void) | null = null

  /** Whether the connection must take no further call. Open calls count too, because each may still be reset. */
  get isSpent(): boolean {
    return this.#open + this.#resets >= MAX_RESETS || this.#lateFrames >= MAX_LATE_FRAMES
  }

  count(call: ClientUnaryCall, transfer?: Transfer): void {
    this.#open += 1
    if (transfer !== undefined) this.#countLateFrames(call, transfer)
    if (transfer === 'download') this.#meterCancel(call)
    call.once('status', ({ code }) => {
      this.#open -= 1
      if (code === status.CANCELLED || code === status.DEADLINE_EXCEEDED) this.#resets += 1
      if (this.#open === 0) this.#whenIdle?.()
    })
  }

  /** Calls `action` as soon as no call is open. */
  whenIdle(action: () => void): void {
    if (this.#open === 0) action()
    else this.#whenIdle = action
  }

  /**
   * Frames are late only if their receiver resets the stream: a client whose download times out, or a server whose admission
   * control sheds an upload. A handler that refuses an upload or a snapshot resets nothing.
   */
  #countLateFrames(call: ClientUnaryCall, transfer: Transfer): void {
    const findSession = () => {
      this.#session = streamOf(call)?.session ?? this.#session
      return this.#session
    }
    call.once('metadata', findSession) // a stream that has ended may not know its connection any more
    call.once('status', ({ code }) => {
      const session = findSession()
      if (transfer === 'download' && code === status.DEADLINE_EXCEEDED)
        this.#charge(session && localWindow(session))
      if (transfer === 'upload' && code === status.RESOURCE_EXHAUSTED)
        this.#charge(session?.remoteSettings.initialWindowSize)
    })
  }

  /**
   * Cancelling a download costs what is left of its window. A new connection does not help the downloads that are open, and a
   * hundred of them can be abandoned at once. So beyond the budget, each waits until flow control has stopped its sender.
   */
  #meterCancel(call: ClientUnaryCall): void {
    const cancel = call.cancel.bind(call)
    const attempt = (until: number): void => {
      const bytes = unusedWindow(call)
      if (bytes > 0 && this.#lateFrames >= MAX_LATE_FRAMES && performance.now() < until) {
        if (call instanceof Readable) call.pause()
        setTimeout(attempt, POLL_MS, until).unref()
        return
      }
      this.#charge(bytes)
      cancel()
    }
    call.cancel = () => {
      call.cancel = () => undefined
      attempt(performance.now() + MAX_DELAY_MS)
    }
  }

  #charge(windowBytes = DEFAULT_WINDOW_BYTES): void {
    const now = performance.now()
    const leaked = ((now - this.#chargedAt) / 1000) * LATE_FRAMES_PER_SECOND
    this.#lateFrames = Math.max(0, this.#lateFrames - leaked) + Math.ceil(windowBytes / FRAME_BYTES)
    this.#chargedAt = now
  }
}

/** How many bytes the server may still send on the stream of a call. */
function unusedWindow(call: ClientUnaryCall): number {
  const { session, state } = streamOf(call) ?? {}
  if (session === undefined || state?.localWindowSize === undefined || state.remoteClose) return 0
  // The server may be using a wider window that it has not acknowledged yet.
  const growth = localWindow(session) - (session.localSettings.initialWindowSize ?? 0)
  return state.localWindowSize + growth
}
