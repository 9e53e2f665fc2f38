import assert from 'node:assert/strict'
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import promises, { mkdir, mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises'
import { syncBuiltinESMExports } from 'node:module'
import { constants, tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, test } from 'node:test'
import { getSystemErrorName } from 'node:util'
import { openDataDirectory } from './data-directory.ts'

const root = await mkdtemp(join(tmpdir(), 'data-directory-'))
after(() => rm(root, { recursive: true }))

test('openDataDirectory creates missing parent directories, and can reopen a directory after close', async () => {
  const path = join(root, 'a', 'b', 'c')
  for (let i = 0; i < 2; i++) {
    const directory = await openDataDirectory(path, 'node-1')
    assert.equal(directory.path, path)
    await directory.close()
    await directory.close()
  }
})

test('openDataDirectory terminates even if mkdir returns the path spelled differently, as on Windows', async (t) => {
  const real = promises.mkdir
  t.mock.method(promises, 'mkdir', async (...args: Parameters<typeof real>) => {
    const first = await real(...args)
    return first && `\\\\?\\${first}`
  })
  syncBuiltinESMExports()
  t.after(() => {
    t.mock.restoreAll()
    syncBuiltinESMExports()
  })
  await (await openDataDirectory(join(root, 'windows', 'data'), 'node-1')).close()
})

test('openDataDirectory fails if the same process already has the directory open', async () => {
  const path = join(root, 'twice')
  await using _first = await openDataDirectory(path, 'node-1')
  await assert.rejects(openDataDirectory(path, 'node-2'), (error: Error & { code?: string }) => {
    assert.equal(error.code, 'DATA_DIRECTORY_IN_USE')
    assert.match(error.message, new RegExp(`node-1 \\(process ${process.pid}\\)`))
    return true
  })
})

test('openDataDirectory leaves nothing of the previous owner in the lock file', async () => {
  const path = join(root, 'shorter')
  await (await openDataDirectory(path, 'a-node-with-a-long-name')).close()
  await using _mine = await openDataDirectory(path, 'me')
  assert.equal(await readFile(join(path, 'LOCK'), 'utf8'), `me (process ${process.pid})\n`)
})

test('openDataDirectory: a second process is refused until the first is dead, however it died', async () => {
  const path = join(root, 'other')
  const module = new URL('./data-directory.js', import.meta.url).href
  const source = `
    const { openDataDirectory } = await import(${JSON.stringify(module)})
    await openDataDirectory(${JSON.stringify(path)}, 'the-other')
    console.log('held')
    setInterval(() => {}, 1000)`
  const child = spawn(process.execPath, ['--input-type=module', '-e', source], {
    stdio: ['ignore', 'pipe', 'inherit'],
  })
  try {
    await once(child.stdout, 'data')
    await assert.rejects(openDataDirectory(path, 'me'), /the-other \(process \d+\)/)
  } finally {
    child.kill('SIGKILL')
    await once(child, 'exit')
  }
  await using mine = await openDataDirectory(path, 'me')
  assert.equal(mine.path, path)
})

test('openDataDirectory: a path that cannot be a directory is a configuration error', async () => {
  const file = join(root, 'file')
  await writeFile(file, '')
  await assert.rejects(openDataDirectory(file, 'me'), { name: 'ConfigError' })
})

test('openDataDirectory: a directory in the obsolete on-disk format is left untouched, and the error says how to read it', async () => {
  const path = join(root, 'first-format')
  await mkdir(path)
  await writeFile(join(path, 'identity.json'), '{\n  "nodeId": 1,\n  "lostDisk": false\n}')
  const message =
    /older format.*Commit 520a455 can read them: .*recover\.js --copy-of \S+ > music-migrated-\$\(date .*restore --check .*then empty the disks/
  await assert.rejects(openDataDirectory(path, 'node-1'), { name: 'ConfigError', message })
  assert.deepEqual(await readdir(path), ['identity.json'])
})

test('openDataDirectory: a file system without locks or directory fsync is a configuration error', async () => {
  const fails = (code: string) => () => {
    throw Object.assign(new Error(`${code}: fsync`), { code })
  }
  const refused = { name: 'ConfigError', message: /this file system cannot be used, because/ }
  const path = join(root, 'shared')
  for (const code of ['EINVAL', 'ENOTSUP', 'ENOSYS']) {
    const syncDirectory = async () => fails(code)()
    await assert.rejects(openDataDirectory(path, 'node-1', { syncDirectory }), refused, code)
  }
  for (const code of ['ENOLCK', getSystemErrorName(-constants.errno.ENOLCK), 'EOPNOTSUPP']) {
    await assert.rejects(openDataDirectory(path, 'node-1', { tryLock: fails(code) }), refused, code)
  }
  const syncDirectory = async () => fails('EIO')()
  await assert.rejects(openDataDirectory(path, 'node-1', { syncDirectory }), {
    code: 'STORAGE_FAILURE',
  })
})

test('openDataDirectory rejects a mistyped path (quotes, unexpanded "~", trailing space), or just warns if that directory already has data', async () => {
  const odd = { '"quoted"': /the quotes/, "'x'": /the quotes/, 'space ': /a space/ }
  for (const [name, message] of Object.entries(odd)) {
    // As `--env-file` passes it: the path is then relative, and begins with a quote.
    const path = name.startsWith('space') ? join(root, name) : name.replace(/\w+/, join(root, 'q'))
    await assert.rejects(openDataDirectory(path, 'node-1'), { name: 'ConfigError', message })
  }
  await assert.rejects(openDataDirectory('~/data', 'node-1'), /only a shell replaces "~"/)
  await assert.rejects(openDataDirectory('$HOME/data', 'node-1'), /replaces a variable/)
  const used = join(root, 'used ')
  await mkdir(used)
  await writeFile(join(used, 'current'), 'data-1')
  const warnings: string[] = []
  await using data = await openDataDirectory(used, 'node-1', {
    warn: (text) => warnings.push(text),
  })
  assert.equal(data.path, used)
  assert.match(warnings.join(), /a space at its beginning or end, but a node has its data there/)
})
