import assert from 'node:assert/strict'
import { readFileSync, writeFileSync } from 'node:fs'
import { test } from 'node:test'
import { temporaryFolder } from '../../../test/support/leftovers.ts'
import type { Disk } from '../../shell/storage/disk.ts'
import { emptyDisk } from '../../shell/storage/identity.ts'
import { CheckFile } from './check-file.ts'

const RELEASED_LINE =
  'A node stops if its log gives other results than in its last run. Delete this file to accept them at the next start.'

test('library: the first line of check-results names the manual, and has the length that the releases expect', async () => {
  const found = { hardState: null, entries: [], clusterId: '' }
  const disk = { directory: temporaryFolder('check-'), identity: emptyDisk(1), found }
  const results = { term: 1, index: 5, hash: 'ab' }
  const written = new CheckFile(disk as unknown as Disk)
  await written.open()
  written.note(results, 1)
  await written.close()
  const [first = '', second] = readFileSync(written.path, 'utf8').split('\n')
  assert.match(first, /Do not delete this file\. LIBRARY\.md/)
  assert.equal(first.length, RELEASED_LINE.length)

  writeFileSync(written.path, `${RELEASED_LINE}\n${second}\n`)
  const read = new CheckFile(disk as unknown as Disk)
  await read.open()
  await read.close()
  assert.deepEqual(read.newer, results)
})
