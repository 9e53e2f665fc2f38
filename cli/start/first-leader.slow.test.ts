// docs/INSTALL.md says that a script can wait for the line about the first leader.
import assert from 'node:assert/strict'
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { test } from 'node:test'
import { setTimeout as sleep } from 'node:timers/promises'
import { Installation } from '../../test/drill/installation.ts'
import { eventually } from '../../test/support/child.ts'

const LINE = '--> The first leader is elected. Open '
/** Longer than a launch waits for a node. */
const HELD_MS = 11_000

/** Starts both clusters, and resolves when the music has a leader and only one participant is still held back. */
async function heldBack(at: Installation) {
  const file = join(at.folder, 'released')
  const { child, done } = at.spawn(['start'], {
    LOG_LEVEL: 'info',
    NODE_OPTIONS: `--import=${new URL('../test/hold-back.js', import.meta.url)}`,
    HELD_NODE: 'grpc-node2',
    HELD_UNTIL: file,
  })
  const count = (text: string) => at.transcript.join('').split(text).length - 1
  const printed = (text: string) => eventually(text, () => count(text) > 0, 120_000)
  const stop = async () => {
    child.kill('SIGTERM')
    await done
  }
  await printed('is held back')
  await Promise.all([printed(' became LEADER '), printed('Node http-node1 serves'), sleep(HELD_MS)])
  return { count, printed, stop, release: () => writeFile(file, ''), [Symbol.asyncDispose]: stop }
}

test('npm start: the first leader is announced once, and only when a slow picture node serves', async () => {
  await using at = await Installation.create()
  await using run = await heldBack(at)
  await sleep(1000)
  assert.equal(run.count(LINE), 0)
  await run.release()
  await run.printed(LINE)
  const body = new FormData()
  body.set('file', new Blob(['bytes']), 'demo.png')
  const response = await at.fetch('http-node1', '/upload', { method: 'POST', body })
  assert.equal(response.status, 200, await response.text())
  for (const id of ['1', '2']) await at.succeed('client', 'transfer', '--to', id)
  await run.stop()
  assert.ok(run.count(' became LEADER ') > 1)
  assert.equal(run.count(LINE), 1)
})

test('npm start: the first leader is not announced during a shutdown', async () => {
  await using at = await Installation.create()
  await using run = await heldBack(at)
  await run.stop()
  assert.equal(run.count(LINE), 0)
})
