// docs/INSTALL.md says which failures of its output stop npm start.
import assert from 'node:assert/strict'
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { closeSync, openSync, readFileSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { Installation, MAIN } from '../../test/drill/installation.ts'
import { eventually } from '../../test/support/child.ts'
import { mountDisk, whyNoDisks } from '../../test/support/disk-mount.ts'
import { watchProcess } from '../../test/support/leftovers.ts'
import { needsShell } from '../../test/support/needs.ts'
import { clusters } from '../clusters/clusters.ts'
import { portsFree } from '../clusters/ports.ts'

const skip = (await whyNoDisks()) ?? false

/** Starts the pictures with both outputs in this file, as nohup does, or in pipes. */
function start(at: Installation, file?: string) {
  const output = file === undefined ? 'pipe' : openSync(file, 'w')
  const child = spawn(process.execPath, [MAIN, 'start', '--data', at.data, '2pc'], {
    env: { PATH: process.env['PATH'] },
    stdio: ['ignore', output, output],
  })
  watchProcess(child)
  if (output !== 'pipe') closeSync(output)
  const exit = once(child, 'exit')
  const stop = async () => {
    child.kill('SIGTERM')
    await exit
  }
  return { child, [Symbol.asyncDispose]: stop }
}

async function upload(at: Installation, name: string): Promise<number> {
  const body = new FormData()
  body.set('file', new Blob(['bytes']), name)
  const response = await at.fetch('http-node1', '/upload', { method: 'POST', body })
  await response.text()
  return response.status
}

const serves = (at: Installation) =>
  eventually('a commit', async () => (await upload(at, 'first.png').catch(() => 0)) === 200)

async function assertAllStop(at: Installation, { child }: ReturnType<typeof start>, code: number) {
  await eventually('npm start has ended', () => child.exitCode !== null)
  assert.equal(child.exitCode, code)
  await portsFree(clusters(at.data)['2pc']?.members ?? assert.fail(), '127.0.0.1', assert.fail)
}

test('npm start: the nodes serve on while the disk of its output is full, and the file takes lines again afterwards', {
  skip,
}, async () => {
  await using disk = await mountDisk(4)
  await using at = await Installation.create()
  const file = join(disk.path, 'all.log')
  await using run = start(at, file)
  const printed = () => readFileSync(file, 'utf8')
  await serves(at)
  for (const round of [1, 2]) {
    disk.fill()
    const size = statSync(file).size
    for (let each = 0; each < 60; each += 1) assert.equal(await upload(at, `${each}.png`), 200)
    assert.ok(statSync(file).size - size <= 65_536, 'only the last page of the file had room')
    disk.free()
    assert.equal(await upload(at, `after-${round}.png`), 200)
    await eventually('the file takes lines', () => printed().includes(`after-${round}.png`))
  }
  assert.ok(!printed().includes('40.png'), 'lines were lost')
  assert.equal(run.child.exitCode, null)
})

test('npm start: if the disk of its output is full from the start, no node runs, and it fails', {
  skip,
}, async () => {
  await using disk = await mountDisk(1)
  await using at = await Installation.create()
  disk.fill()
  await using run = start(at, join(disk.path, 'all.log'))
  await assertAllStop(at, run, 1)
})

test('npm start: all nodes stop when the reader of its pipe ends', {
  skip: needsShell,
}, async () => {
  await using at = await Installation.create()
  await using run = start(at)
  run.child.stdout?.resume()
  await serves(at)
  run.child.stdout?.destroy()
  await upload(at, 'unread.png').catch(() => 0)
  await assertAllStop(at, run, 0)
})
