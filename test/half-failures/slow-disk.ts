import assert from 'node:assert/strict'
import { execFileSync, spawnSync } from 'node:child_process'
import { existsSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { temporaryFolder } from '../support/leftovers.ts'

/** For the option `skip` of a test. */
export const needsSlowDisk =
  (process.platform !== 'linux' || spawnSync('cc', ['--version']).status !== 0) &&
  'this needs Linux and a C compiler'

let library: string | null = null

/** Compiles a C file of the folder `test` into a library for LD_PRELOAD, and returns its path. */
export function compileLibrary(source: string): string {
  const path = join(temporaryFolder('preload-'), 'library.so')
  const file = join(import.meta.dirname, '../../../test', source)
  execFileSync('cc', ['-shared', '-fPIC', '-o', path, file, '-ldl', '-lpthread'])
  return path
}

/**
 * The disk of a real process, which can hang or crawl. The delays are below Node.js, so they hold up its thread pool, or
 * its event loop, as a real disk does. Start the process with `environment`.
 */
export class SlowDisk {
  readonly environment: Readonly<Record<string, string>>
  readonly #control = join(temporaryFolder('slow-disk-'), 'control')
  readonly #witness = `${this.#control}.witness`

  constructor(dataDirectory: string) {
    library ??= compileLibrary('half-failures/slow-disk.c')
    this.environment = {
      LD_PRELOAD: library,
      SLOW_DISK_FOLDER: dataDirectory,
      SLOW_DISK_CONTROL: this.#control,
      SLOW_DISK_WITNESS: this.#witness,
      UV_USE_IO_URING: '0',
    }
  }

  /** These calls do not return until `heal`. */
  hang(calls: 'forced writes' | 'reads and writes' = 'forced writes'): void {
    this.#set(calls === 'forced writes' ? 1 : 2, 0, 0)
  }

  /** Forced writes are done one after the other. Each takes `latencyMs`, and the time for its bytes. */
  crawl({ bytesPerSecond = 0, latencyMs = 0 }): void {
    this.#set(0, bytesPerSecond, latencyMs)
  }

  /** Fails if there is a fault that has delayed no call. */
  assertTookEffect(): void {
    const isMissed = existsSync(this.#control) && !existsSync(this.#witness)
    assert(
      !isMissed,
      'the slow disk has delayed no call: slow-disk.c may lack one that libuv makes',
    )
  }

  /** Ends the fault, which must have taken effect. */
  heal(): void {
    try {
      this.assertTookEffect()
    } finally {
      rmSync(this.#control, { force: true })
    }
  }

  #set(...numbers: readonly number[]): void {
    rmSync(this.#witness, { force: true })
    writeFileSync(`${this.#control}.new`, numbers.join(' '))
    renameSync(`${this.#control}.new`, this.#control)
  }
}
