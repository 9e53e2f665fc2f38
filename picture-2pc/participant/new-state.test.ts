import assert from 'node:assert/strict'
import { mkdir, mkdtemp, readdir, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { temporaryFolder } from '../../test/support/leftovers.ts'
import {
  beginReplacement,
  contentOf,
  finishReplacement,
  writeNewLog,
} from '../shell/storage/replacement.ts'
import { replaceContent } from './new-state.ts'

test('when a participant’s data directory is rebuilt, its old files are kept in a subfolder, and lost+found stays where it is', async () => {
  const directory = await mkdtemp(join(tmpdir(), 'new-state-'))
  try {
    for (const folder of ['lost+found', 'pictures']) await mkdir(join(directory, folder))
    assert.deepEqual(await contentOf(directory), ['pictures'])
    await writeFile(join(directory, `${'1'.padStart(20, '0')}.log`), 'old')
    const nothing = { pictures: [], prepared: [], committed: [], heuristicDecisions: [] }
    const kept = await replaceContent(directory, 'node1', async () => nothing as never)
    assert.equal(kept, join(directory, 'before-refill-1'))
    assert.deepEqual((await readdir(kept)).sort(), ['00000000000000000001.log', 'pictures'])
    assert((await readdir(directory)).includes('lost+found'))
  } finally {
    await rm(directory, { recursive: true })
  }
})

test('replacing a participant’s data directory fails and keeps the old files if the newly written checkpoint is corrupt', async () => {
  const directory = temporaryFolder('new-state-')
  await mkdir(join(directory, 'pictures'))
  const folder = await beginReplacement(directory)
  await writeNewLog(folder, 'node1', {})
  await writeFile(join(folder, 'checkpoint.json'), 'damaged')
  await assert.rejects(finishReplacement(directory), { code: 'CORRUPT_LOG' })
  assert.deepEqual((await readdir(directory)).sort(), ['pictures', 'unfinished'])
})
