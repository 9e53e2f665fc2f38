import assert from 'node:assert/strict'
import { execFileSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import { closeSync, constants, openSync, writeSync } from 'node:fs'
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { setTimeout as sleep } from 'node:timers/promises'
import { needsShell } from '../../test/support/needs.ts'

const main = join(import.meta.dirname, 'test/stalled-reader-main.js')

/** Sends a signal to a process whose log nobody reads. Returns how it ends. */
async function endOf(signal: NodeJS.Signals): Promise<{ code: number | null }> {
  const folder = await mkdtemp(join(tmpdir(), 'stalled-reader-'))
  const path = join(folder, 'pipe')
  execFileSync('mkfifo', [path])
  const reader = openSync(path, constants.O_RDWR | constants.O_NONBLOCK)
  fill(reader)
  const output = openSync(path, constants.O_WRONLY)
  const child = spawn(process.execPath, [main], { stdio: ['ignore', output, 'pipe'] })
  try {
    const ended = once(child, 'exit')
    assert(child.stderr !== null)
    await once(child.stderr, 'data')
    await sleep(100) // it has tried to write
    child.kill(signal)
    const late = sleep(20_000, ['it does not exit'], { ref: false })
    const [code] = await Promise.race([ended, late])
    return { code }
  } finally {
    child.kill('SIGKILL')
    closeSync(output)
    closeSync(reader)
    await rm(folder, { recursive: true })
  }
}

function fill(pipe: number): void {
  const page = Buffer.alloc(4096)
  try {
    for (;;) writeSync(pipe, page)
  } catch (error) {
    assert(error instanceof Error && 'code' in error && error.code === 'EAGAIN')
  }
}

test('a process whose log output is blocked still exits on SIGTERM or on a fatal disk error', {
  skip: needsShell,
}, async () => {
  assert.deepEqual(await endOf('SIGTERM'), { code: 0 })
  assert.deepEqual(await endOf('SIGUSR2'), { code: 74 })
})
