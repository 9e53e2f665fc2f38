import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { readFileSync, utimesSync } from 'node:fs'
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { setTimeout } from 'node:timers/promises'
import { needsLinux } from '../../test/support/needs.ts'
import { writeLivenessFile } from './liveness.ts'

const dockerfile = readFileSync(join(import.meta.dirname, '../../../Dockerfile'), 'utf8')
/** The shell command that a container runs every few seconds. */
const [, check = ''] = /^HEALTHCHECK .*CMD (.+)$/m.exec(dockerfile) ?? []

test('the container health check fails while the process’s event loop is blocked, or its disk fails or hangs', {
  skip: needsLinux,
}, async (t) => {
  const folder = await mkdtemp(join(tmpdir(), 'sign-of-life-'))
  t.after(() => rm(folder, { recursive: true }))
  const file = join(folder, 'alive')
  const isWell = () => spawnSync('sh', ['-c', check], { env: { ALIVE_FILE: file } }).status === 0
  const growOld = () => {
    const longAgo = Date.now() / 1000 - 16
    utimesSync(file, longAgo, longAgo)
  }
  assert.equal(isWell(), false, 'it has not started')
  let works = () => Promise.resolve(true)
  void writeLivenessFile(file, () => works(), 1000)
  await setTimeout(100)
  assert.equal(isWell(), true)

  growOld()
  const until = Date.now() + 1500
  while (Date.now() < until); // nothing else runs now
  assert.equal(isWell(), false, 'the event loop stands still')
  await setTimeout(1500)
  assert.equal(isWell(), true, 'it goes on')

  works = () => Promise.reject(new Error('EIO'))
  await setTimeout(1100)
  growOld()
  await setTimeout(1100)
  assert.equal(isWell(), false, 'the disk fails')
  works = () => new Promise(() => undefined)
  await setTimeout(1100)
  assert.equal(isWell(), false, 'the disk does not answer')
})
