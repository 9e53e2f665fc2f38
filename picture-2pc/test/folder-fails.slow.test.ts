import assert from 'node:assert/strict'
import { join } from 'node:path'
import { test } from 'node:test'
import { pathToFileURL } from 'node:url'
import { PictureCluster } from './cluster.ts'

const PRELOAD = pathToFileURL(join(import.meta.dirname, 'failing-folder.js')).href

// Linux reports such a failure only once. If the participant went on, the next upload would be taken for safe, although
// its file may still disappear.
test('a participant exits with 74 and does not vote if the fsync of its picture folder fails', async () => {
  await using cluster = await PictureCluster.create()
  const [first, ...others] = cluster.participants
  assert.ok(first !== undefined)
  first.start({ NODE_OPTIONS: `--import=${PRELOAD}` })
  for (const child of [...others, cluster.coordinator]) child.start()
  await cluster.ready()
  first.signal('SIGUSR2')
  await first.line(/the next directory cannot be forced/)
  const { body } = await cluster.upload('lost.png', 'bytes')
  assert.equal(body['status'], 'ABORTED')
  assert.deepEqual(await first.exit, { code: 74, signal: null })
  await first.line(/FATAL .*EIO/)
})
