import { createHash } from 'node:crypto'
import { Refusal } from '../../common/operator/maintenance.ts'
import { PartReader } from '../server/wire/queue-snapshot.ts'
import { counted } from './report.ts'

/** Far more than the largest part that a node writes. */
const MAX_PART_BYTES = 32 * 1024 * 1024

/** Checks an unpacked backup while it streams by, and counts what it holds. It keeps one part of it at a time. */
export class BackupCheck {
  readonly #hash = createHash('sha256')
  readonly #progress: (text: string) => void
  #parts = 0
  #queued = 0
  #played = 0
  #sessions = 0

  constructor(progress: (text: string) => void = () => undefined) {
    this.#progress = progress
  }

  /** The same chunks. Throws Refusal if the backup is damaged, at the latest after the last one. */
  async *read(backup: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array, void, undefined> {
    const reader = new PartReader()
    for await (const chunk of backup) {
      this.#hash.update(chunk)
      this.#count(reader, chunk)
      if (reader.pendingBytes > MAX_PART_BYTES) throw damaged('a part of it is too long')
      this.#progress(`read ${counted(this.#queued + this.#played, 'track')}`)
      yield chunk
    }
    if (this.#parts === 0 || reader.pendingBytes > 0) throw damaged('it ends too early')
  }

  /** The SHA-256 of what was read, hexadecimal. */
  get digest(): string {
    return this.#hash.copy().digest('hex')
  }

  get queued(): number {
    return this.#queued
  }

  get summary(): string {
    return `${counted(this.#queued, 'queued track')}, ${counted(this.#played, 'played track')} and ${counted(this.#sessions, 'remembered request')}`
  }

  #count(reader: PartReader, chunk: Uint8Array): void {
    let parts: ReturnType<PartReader['push']>
    try {
      parts = reader.push(chunk)
    } catch {
      throw damaged('a part of it cannot be read')
    }
    for (const { queue, history, sessions } of parts) {
      // Only the first part has no items.
      const isHeader = queue.length + history.length + sessions.length === 0
      if (isHeader !== (this.#parts === 0)) throw damaged('its parts are not those of a queue')
      this.#parts += 1
      this.#queued += queue.length
      this.#played += history.length
      this.#sessions += sessions.length
    }
  }
}

function damaged(reason: string): Refusal {
  return new Refusal(`The backup of the music is damaged or cut off (${reason}).`)
}
