import assert from 'node:assert/strict'
import { statfs } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { test } from 'node:test'
import { needsLinux } from '../../test/support/needs.ts'
import { freeSpace } from './free-space.ts'

test('freeSpace uses the file system’s block size, even if its I/O size is 256 times larger', {
  skip: needsLinux,
}, async () => {
  const { type, bsize } = await statfs(tmpdir())
  const virtiofs = { type, bsize: 256 * bsize, blocks: 40, bavail: 10 }
  assert.deepEqual(await freeSpace(tmpdir(), async () => virtiofs), {
    bytes: 10 * bsize,
    ratio: 0.25,
  })
  assert.equal((await freeSpace(tmpdir(), async () => ({ ...virtiofs, frsize: 512 }))).bytes, 5120)
})
