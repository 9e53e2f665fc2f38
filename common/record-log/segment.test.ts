import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { removeFolder, temporaryFolder } from '../../test/support/leftovers.ts'
import { type FileSystem, nodeFileSystem } from '../disk/file-system.ts'
import { preallocate, WRITE_STEP_BYTES as STEP } from './segment.ts'

test('RecordLog: preallocating a segment fsyncs after each chunk of zeros, and at the end', async (t) => {
  const folder = temporaryFolder('segment-')
  t.after(() => removeFolder(folder))
  for (const expected of [[512], [STEP - 512], [STEP], [STEP, 2 * STEP, 2 * STEP + 512]]) {
    const capacity = Math.max(...expected)
    const path = join(folder, String(capacity))
    const synced: number[] = []
    const fs: FileSystem = {
      ...nodeFileSystem,
      sync: async () => void synced.push(readFileSync(path).length),
    }
    await fs.close((await preallocate(fs, path, capacity)) ?? assert.fail())
    assert.deepEqual(synced, expected)
    assert(readFileSync(path).equals(Buffer.alloc(capacity)))
  }
})
