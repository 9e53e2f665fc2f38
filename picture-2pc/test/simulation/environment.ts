import { CodedError } from '../../../common/errors.ts'
import { createLogger } from '../../../common/process/logger.ts'
import type { ProcessIncarnation } from '../../../lab/world/incarnation.ts'
import type { DriverLog } from '../../shell/driver-dependencies.ts'
import type { Disk } from './disk.ts'
import type { Reply } from './messages.ts'
import type { Process } from './process.ts'
import type { World } from './world.ts'

const silent = createLogger({ node: 'simulation', level: 'silent', format: 'json' }).log

/**
 * What surrounds a shipped Driver during one incarnation. There is a fault point before and after each log write and
 * each other effect. The effects of a paused process wait, and those of a dead one never happen.
 */
export class Environment {
  readonly #world: World
  readonly #process: Process
  readonly #incarnation: ProcessIncarnation

  constructor(world: World, process: Process, incarnation: ProcessIncarnation) {
    this.#world = world
    this.#process = process
    this.#incarnation = incarnation
  }

  /** The dependencies that both drivers have. */
  dependencies<R extends { readonly type: string }, S>(disk: Disk<R, S>) {
    return {
      wal: this.#wal(disk),
      clock: this.#incarnation,
      tickMs: this.#world.plan.tick,
      log: silent,
      saved: () => undefined,
      fatal: (error: unknown) => this.#process.failed(error),
    }
  }

  /** Executes an effect between the two fault points of this label. */
  effect(label: string, execute: () => void): void {
    this.#incarnation.enter(() =>
      this.#process.point(label, () => {
        execute()
        this.#process.passed(label)
      }),
    )
  }

  /** Sends the refusal if the driver rejects a call. Any error but a CodedError fails the run. */
  serve(call: Promise<void>, reply: (reply: Reply) => void): void {
    const refuse = (error: unknown) => {
      if (!(error instanceof CodedError) || error.code === 'INTERNAL') throw error
      this.effect('refuse', () => {
        this.#world.history.count(error.code)
        reply({ kind: 'refused', reason: error.code })
      })
    }
    this.#process.runs(call.catch(refuse))
  }

  #wal<R extends { readonly type: string }, S>(disk: Disk<R, S>): DriverLog<R, S> {
    const process = this.#process
    return {
      get checkpointDue() {
        return disk.checkpointDue
      },
      get space() {
        return process.space
      },
      append: (records) =>
        new Promise((resolve, reject) => {
          this.effect('save', () => {
            disk.append(records)
            process.forceWrite(() => {
              disk.sync().then(() => process.point('saved', resolve), reject)
            })
          })
        }),
      checkpoint: (state) => disk.checkpoint(state),
      refreshSpace: () => Promise.resolve(),
      close: () => Promise.resolve(),
    }
  }
}
