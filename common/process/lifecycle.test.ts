import assert from 'node:assert/strict'
import { EventEmitter } from 'node:events'
import { test } from 'node:test'
import { CorruptLog, StorageFailure } from '../disk/storage-errors.ts'
import { ConfigError } from './config-error.ts'
import {
  exitCode,
  type FatalHandler,
  loadConfigOrExit,
  type RunningNode,
  runUntilStopped,
} from './lifecycle.ts'
import { createLogger } from './logger.ts'

/** Runs until the first exit. Returns its code and the lines before it. */
async function run(
  start: (fatal: FatalHandler, process: EventEmitter) => Promise<RunningNode>,
  HOST = '127.0.0.1',
) {
  const lines: string[] = []
  const { log } = createLogger({
    node: 'n1',
    level: 'info',
    format: 'pretty',
    destination: { write: (line) => lines.push(line.replace(/^\S+ /, '').trimEnd()) },
  })
  const fake = new EventEmitter()
  let flushed = 0
  const flush = () => {
    flushed = lines.length
  }
  return new Promise<{ code: number; lines: readonly string[] }>((resolve) => {
    // A real exit does not return; what happens after the first does not count.
    const exit = (code: number) => resolve({ code, lines: lines.slice(0, flushed) })
    const process = Object.assign(fake, {
      exit,
      env: {},
      stderr: { write: (line: string) => lines.push(line) },
    }) as unknown as NodeJS.Process
    const config = { HOST, LOCAL_PORTS: 'false' } as const
    void runUntilStopped({ process, log, config, flush, start: (fatal) => start(fatal, fake) })
  })
}

const failing = (error: Error) => run(() => Promise.reject(error))
const idle: RunningNode = { close: () => Promise.resolve() }

test('a disk failure or a corrupt log ends the process with exit code 74 and a one-sentence error', async () => {
  const failed = await failing(new StorageFailure('writing to the log in /data failed: EIO'))
  assert.deepEqual(failed, { code: 74, lines: ['FATAL writing to the log in /data failed: EIO'] })
  assert.equal((await failing(new CorruptLog('/data/log', 8, 'rotten'))).code, 74)
  const later = await run((fatal) => {
    setImmediate(() => fatal(new StorageFailure('fsync failed')))
    return Promise.resolve(idle)
  })
  assert.deepEqual(later, { code: 74, lines: ['FATAL fsync failed'] })
})

test('a process exits with 2 on a configuration error, 1 on a failed start, and 70 on a bug', async () => {
  assert.equal((await failing(new ConfigError(['PORT is "x"']))).code, 2)
  assert.equal((await failing(new Error('the port is in use'))).code, 1)
  assert.equal((await failing(new assert.AssertionError({ message: 'broken' }))).code, 70)
  const uncaught = await run((_fatal, process) => {
    setImmediate(() => process.emit('uncaughtException', new TypeError('broken')))
    return Promise.resolve(idle)
  })
  assert.equal(uncaught.code, 70)
  assert.match(
    uncaught.lines[0] ?? '',
    /^FATAL this process stops because of a defect.*TypeError: broken/,
  )
})

test('a TypeError or a ReferenceError ends a node with 70 and a stack, and other programs with 1', async () => {
  for (const error of [new TypeError('any is not a function'), new ReferenceError('no votes')]) {
    const { code, lines } = await failing(error)
    assert.equal(code, 70)
    assert.match(lines.join('\n'), /because of a defect.*lifecycle\.test\.[jt]s:\d+/s)
    assert.equal(exitCode(error), 1)
  }
})

for (const [event, why] of [
  ['SIGTERM', 'SIGTERM'],
  ['SIGINT', 'SIGINT'],
  ['message', 'request'],
  ['disconnect', 'the end of npm start'],
] as const) {
  test(`on ${event}, a process shuts down gracefully with exit code 0, even during startup`, async () => {
    const done: string[] = []
    const { code, lines } = await run(async (_fatal, process) => {
      process.emit(event, 'stop')
      await Promise.resolve()
      done.push('started')
      return { close: async () => void done.push('closed') }
    })
    assert.equal(code, 0)
    assert.deepEqual(done, ['started', 'closed'])
    assert.deepEqual(lines, [`INFO  stopping on ${why}`, 'INFO  stopped'])
  })
}

test('a stopping process exits within ten seconds, even if its shutdown hangs', async (t) => {
  t.mock.timers.enable({ apis: ['setTimeout'] })
  const { code } = await run(async (_fatal, process) => {
    process.emit('SIGTERM')
    return {
      close: () => {
        t.mock.timers.tick(9500)
        return new Promise(() => undefined)
      },
    }
  })
  assert.equal(code, 0)
})

test('a process without certificates does not start beyond loopback, and names both ways', async () => {
  const stopping = async (_fatal: FatalHandler, process: EventEmitter) => {
    process.emit('SIGTERM')
    return idle
  }
  const { code, lines } = await run(stopping, '0.0.0.0')
  assert.equal(code, 2)
  assert.match(lines.join(), /^HOST is "0.0.0.0".*TLS_CERT.*LOCAL_PORTS=true/)
  for (const host of ['127.0.1.1', 'localhost', '::1'])
    assert.equal((await run(stopping, host)).code, 0)
})

test('a wrong configuration is reported on standard error, and the exit code is 2', () => {
  const told: unknown[] = []
  const process = {
    stderr: { write: (text: string) => told.push(text) },
    exit: (code: number) => told.push(code),
  } as unknown as NodeJS.Process
  loadConfigOrExit(process, () => {
    throw new ConfigError(['PORT is "x": allowed is a port.', 'DATA_DIR is not set.'])
  })
  assert.deepEqual(told, ['PORT is "x": allowed is a port.\nDATA_DIR is not set.\n', 2])
  const config = {}
  assert.equal(
    loadConfigOrExit(process, () => config),
    config,
  )
})
