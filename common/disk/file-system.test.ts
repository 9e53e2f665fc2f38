import assert from 'node:assert/strict'
import fs from 'node:fs'
import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { syncBuiltinESMExports } from 'node:module'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'

/** Loads the module as it is on another system, and counts the files that are forced. */
async function loadedOn(platform: string) {
  const forced: number[] = []
  const { fsync, fsyncSync } = fs
  const own = Object.getOwnPropertyDescriptor(process, 'platform') ?? {}
  Object.defineProperty(process, 'platform', { ...own, value: platform })
  fs.fsync = Object.assign((...[fd, done]: Parameters<typeof fsync>) => {
    forced.push(fd)
    fsync(fd, done)
  }, fsync)
  fs.fsyncSync = (fd) => {
    forced.push(fd)
    fsyncSync(fd)
  }
  syncBuiltinESMExports()
  const url = new URL(`./file-system.js?${platform}`, import.meta.url)
  const module = (await import(url.href)) as typeof import('./file-system.ts')
  return {
    files: module.nodeFileSystem,
    forced,
    restore: () => {
      Object.defineProperty(process, 'platform', own)
      Object.assign(fs, { fsync, fsyncSync })
      syncBuiltinESMExports()
    },
  }
}

for (const [platform, expected, directories] of [
  ['linux', 0, 1],
  ['darwin', 2, 1],
  ['win32', 2, 0],
] as const) {
  test(`on ${platform} a forced write is ${expected === 0 ? 'one synchronous write' : 'followed by an fsync'}`, {
    skip: process.platform === 'win32' && directories > 0 && 'Windows cannot fsync a directory',
  }, async () => {
    const folder = await mkdtemp(join(tmpdir(), 'file-system-'))
    const { files, forced, restore } = await loadedOn(platform)
    try {
      const path = join(folder, 'file')
      await writeFile(path, '')
      const fd = await files.open(path, 'forced')
      assert.equal(await files.write(fd, Buffer.from('one'), 0), 3)
      assert.equal(await files.write(fd, Buffer.from('two'), 3), 3)
      await files.close(fd)
      assert.deepEqual(forced, Array(expected).fill(fd))
      const plain = await files.open(path, 'update')
      await files.write(plain, Buffer.from('three'), 0)
      await files.close(plain)
      assert.equal(forced.length, expected)
      const directory = await files.open(folder, 'directory')
      await files.sync(directory)
      await files.close(directory)
      assert.equal(forced.length, expected + directories)
    } finally {
      restore()
      await rm(folder, { recursive: true })
    }
  })
}
