// A guest is known by the address of its device. Many phones can share one address, so the limits make a guest wait
// before they refuse it.
import type { Socket } from 'node:net'
import { AdmissionQueue } from '../../common/admission-queue.ts'
import { CodedError } from '../../common/errors.ts'

/** Of the room's listener. */
export const MAX_CONNECTIONS = 4096
/** Every guest gets this many connections. A browser opens six. */
export const OWN_CONNECTIONS = 16
/** A guest gets more only while fewer than this are open in the whole room. */
export const SPARE_CONNECTIONS = 1024
/** The event streams of one guest. Each costs a write for every batch of events. */
export const MAX_STREAMS = 256
/** What a guest may add at once, and again in each hour. */
export const UPLOAD_BYTES = 512 * 1024 * 1024
export const SONGS = 1000
/** Guests leave this much of the disk free, for the logs and snapshots of the nodes. */
export const RESERVE_BYTES = 512 * 1024 * 1024
/** Every participant stores the picture on the same disk. */
const COPIES = 3

const DISK_WARNING = `Guests cannot upload pictures, because they must leave ${RESERVE_BYTES / 2 ** 20} MiB of this disk free. Free some space; no restart is needed.`

const HOUR_MS = 3_600_000
const MAX_WAIT_MS = 60_000

/** A token bucket for each guest. */
export class Allowance {
  readonly #perHour: number
  readonly #now: () => number
  /** When the bucket of each guest will be full again. */
  readonly #fullAt = new Map<string, number>()

  constructor(perHour: number, now = () => performance.now()) {
    this.#perHour = perHour
    this.#now = now
  }

  /** Returns false, and takes nothing, if the guest has not that much left. */
  take(guest: string, amount: number): boolean {
    const now = this.#now()
    for (const [each, at] of this.#fullAt) if (at <= now) this.#fullAt.delete(each)
    const refillMs = (this.#fullAt.get(guest) ?? now) - now + (amount / this.#perHour) * HOUR_MS
    if (Math.floor(refillMs) > HOUR_MS) return false
    this.#fullAt.set(guest, now + refillMs)
    return true
  }

  giveBack(guest: string, amount: number): void {
    this.take(guest, -amount)
  }
}

/** The limits of all guests. In each queue the room gets fewer permits than a node has, so the teacher finds some. */
export class GuestLimits {
  readonly calls = queue(192, 16)
  readonly reads = queue(112, 8)
  readonly likes = queue(112, 8)
  readonly uploads = queue(112, 8)
  readonly streams = new AdmissionQueue({
    capacity: MAX_CONNECTIONS,
    connectionCapacity: MAX_STREAMS,
    maxWaiting: 0,
  })
  readonly bytes = new Allowance(UPLOAD_BYTES)
  readonly songs = new Allowance(SONGS)
  readonly #connections = new Map<string, number>()
  readonly #freeBytes: () => Promise<number>
  #total = 0
  #uploadingBytes = 0
  /** What had no room at the last refusal. */
  #refusedBytes = 0
  #isShort = false
  #looking: Promise<void> | null = null

  constructor(freeBytes: () => Promise<number>) {
    this.#freeBytes = freeBytes
  }

  /** For the teacher: why guests cannot upload. null: they can. It is as old as the last call, and never waits for the disk. */
  warning(): string | null {
    this.#looking ??= this.#free().then((free) => {
      this.#looking = null
      this.#isShort = free - COPIES * this.#refusedBytes < RESERVE_BYTES
      if (!this.#isShort) this.#refusedBytes = 0
    })
    return this.#isShort ? DISK_WARNING : null
  }

  /** If the folder is gone, the nodes say so. */
  #free(): Promise<number> {
    return this.#freeBytes().catch(() => Number.POSITIVE_INFINITY)
  }

  /** Runs an upload if the disk has room for it, and for those under way. Otherwise rejects with CodedError DISK_FULL. */
  async withDiskSpace<T>(bytes: number, upload: () => Promise<T>): Promise<T> {
    const free = await this.#free()
    if (free - COPIES * (this.#uploadingBytes + bytes) < RESERVE_BYTES) {
      this.#refusedBytes = this.#uploadingBytes + bytes
      throw new CodedError('DISK_FULL', 'the rest of the disk is kept for the logs of the nodes')
    }
    this.#uploadingBytes += bytes
    try {
      return await upload()
    } finally {
      this.#uploadingBytes -= bytes
    }
  }

  /** Counts a new connection, or closes it if its guest has too many. */
  connect(socket: Pick<Socket, 'remoteAddress' | 'destroy' | 'once'>): void {
    const guest = guestOf(socket)
    const isOver = (this.#connections.get(guest) ?? 0) >= OWN_CONNECTIONS
    if (isOver && this.#total >= SPARE_CONNECTIONS) return void socket.destroy()
    this.#count(guest, 1)
    socket.once('close', () => this.#count(guest, -1))
  }

  #count(guest: string, change: number): void {
    const count = (this.#connections.get(guest) ?? 0) + change
    this.#total += change
    if (count === 0) this.#connections.delete(guest)
    else this.#connections.set(guest, count)
  }
}

export function guestOf({ remoteAddress = '' }: Pick<Socket, 'remoteAddress'>): string {
  return remoteAddress
}

function queue(ofRoom: number, ofGuest: number): AdmissionQueue {
  return new AdmissionQueue({
    capacity: ofRoom,
    connectionCapacity: ofGuest,
    maxWaitMs: MAX_WAIT_MS,
  })
}
