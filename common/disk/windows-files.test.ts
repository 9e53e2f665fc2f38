import assert from 'node:assert/strict'
import { closeSync, fstatSync, openSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { temporaryFolder } from '../../test/support/leftovers.ts'
import { replaceFile } from './durable-file.ts'
import { nodeFileSystem } from './file-system.ts'
import { openCopy, retryWhileOpen } from './windows-files.ts'

test('on any operating system, a file that is open for reading can be replaced, and the reader still gets the old content', async () => {
  const path = join(temporaryFolder('replaced-'), 'snapshot')
  await replaceFile(path, Buffer.from('old'))
  const fd = await nodeFileSystem.open(path, 'read')
  await replaceFile(path, Buffer.from('new'))
  assert.deepEqual([readFileSync(fd, 'utf8'), readFileSync(path, 'utf8')], ['old', 'new'])
  await nodeFileSystem.close(fd)
})

test('openCopy opens a temporary duplicate of a file, so that the reader does not hold the original open', async () => {
  const path = join(temporaryFolder('copied-'), 'snapshot')
  const open = async (name: string) => openSync(name, 'r')
  await assert.rejects(openCopy(path, open), { code: 'ENOENT' })
  writeFileSync(path, 'bytes')
  const fd = await openCopy(path, open)
  assert.notEqual(fstatSync(fd, { bigint: true }).ino, statSync(path, { bigint: true }).ino)
  assert.equal(readFileSync(fd, 'utf8'), 'bytes')
  closeSync(fd)
})

test('a rename is retried for a bounded time if the file is open, and for no other error', async () => {
  const failing = (code: string, times: number) => {
    let left = times
    return async () => {
      left -= 1
      if (left >= 0) throw Object.assign(new Error(code), { code })
    }
  }
  await retryWhileOpen(failing('EPERM', 2))
  await assert.rejects(retryWhileOpen(failing('EPERM', 99), 100), { code: 'EPERM' })
  await assert.rejects(retryWhileOpen(failing('EIO', 1)), { code: 'EIO' })
})
