import type { Clock } from '../../../common/clock.ts'
import type { Logger } from '../../../common/process/logger.ts'
import type { Space } from '../../protocol/messages.ts'
import type { DriverGuard } from '../driver-dependencies.ts'
import type { WriteAheadLog } from './write-ahead-log.ts'

export interface DiskSpaceMonitorDependencies {
  readonly wal: Pick<WriteAheadLog<never, never>, 'space' | 'refreshSpace'>
  readonly guard?: DriverGuard | undefined
  readonly log: Logger
  readonly clock: Pick<Clock, 'every'>
  /** What this node still accepts, for the log. */
  readonly accepts: Readonly<Record<Space, string>>
  /** Called when the space that the core may count on has changed. A displaced directory has none. */
  changed(space: Space): void
  fatal(error: unknown): void
}

const CHECK_MS = 1000

/** Monitors free disk space. */
export class DiskSpaceMonitor {
  readonly #deps: DiskSpaceMonitorDependencies
  #stopPolling: (() => void) | null = null
  #space: Space = 'plenty'

  constructor(deps: DiskSpaceMonitorDependencies) {
    this.#deps = deps
    deps.guard?.onChange(() => deps.changed(deps.guard?.isDisplaced ? 'none' : this.#space))
  }

  /** Polls the disk at intervals. */
  start(): void {
    void this.poll()
    this.#stopPolling = this.#deps.clock.every(CHECK_MS, () => void this.poll())
  }

  stop(): void {
    this.#stopPolling?.()
  }

  get space(): Space {
    return this.#space
  }

  /** Checks the free space once. */
  async poll(): Promise<void> {
    const { wal, fatal } = this.#deps
    await wal.refreshSpace().then(() => this.reportChange(), fatal)
  }

  /** Reports it if the write-ahead log has found the disk full, or no longer full. */
  reportChange(): void {
    const { wal, guard, log, accepts, changed } = this.#deps
    const { space } = wal
    if (space === this.#space || guard?.isDisplaced) return
    this.#space = space
    changed(space)
    if (space === 'plenty') log.info(`the disk has room again: ${accepts.plenty}`)
    else log.error(`the disk is full: until there is room, ${accepts[space]}`)
  }
}
