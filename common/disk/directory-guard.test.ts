import assert from 'node:assert/strict'
import { promises } from 'node:fs'
import { cp, mkdir, readFile, rename, rm, stat, symlink, writeFile } from 'node:fs/promises'
import { syncBuiltinESMExports } from 'node:module'
import { join } from 'node:path'
import { describe, type TestContext, test } from 'node:test'
import { eventually } from '../../test/support/child.ts'
import { filesBelow } from '../../test/support/files-below.ts'
import { temporaryFolder } from '../../test/support/leftovers.ts'
import { needsShell } from '../../test/support/needs.ts'
import { type DataDirectory, openDataDirectory } from './data-directory.ts'
import { DirectoryGuard } from './directory-guard.ts'
import { replaceFile } from './durable-file.ts'
import { newIdentity, writeIdentity } from './identity.ts'
import { DirectoryNotLocked, StorageFailure } from './storage-errors.ts'

for (const inner of ['.', 'data-1']) {
  const write = ({ path, fileSystem }: DataDirectory): Promise<unknown> =>
    replaceFile(join(path, inner, 'state'), Buffer.from(String(Math.random())), fileSystem)

  async function newDisk(
    context: TestContext,
    path = join(temporaryFolder('guard-'), 'data'),
  ): Promise<DataDirectory> {
    const data = await openDataDirectory(path, 'the test')
    context.after(() => data.close())
    await mkdir(join(path, inner), { recursive: true })
    if (inner !== '.') await writeFile(join(path, 'current'), `${inner}\n`)
    await writeIdentity(join(path, inner), newIdentity(), data.fileSystem)
    await write(data)
    return data
  }

  async function assertRefused(
    { path, guard, fileSystem: fs }: DataDirectory,
    error: typeof StorageFailure | typeof DirectoryNotLocked,
  ): Promise<void> {
    let isFatal = false
    guard.onForeignDisk(() => {
      isFatal = true
    })
    const before = filesBelow(path)
    const [old, added] = [join(path, inner, 'state'), join(path, inner, 'new')]
    for (const mode of ['create', 'createNew', 'forced', 'update'] as const) {
      await assert.rejects(fs.open(old, mode), error)
    }
    await assert.rejects(fs.makeDirectory(added), error)
    await assert.rejects(fs.rename(old, added), error)
    await assert.rejects(fs.remove(old), error)
    assert.deepEqual(filesBelow(path), before)
    assert.equal(isFatal, error === StorageFailure)
  }

  describe(`a locked data directory whose disk id is stored in ${inner}/identity.json`, {
    skip: needsShell,
  }, () => {
    test('DirectoryGuard: if another data directory is swapped in under a running node, writes are refused with a fatal error', async (context) => {
      const [data, other] = [await newDisk(context), await newDisk(context)]
      await rename(data.path, `${data.path}-away`)
      await rename(other.path, data.path)
      await assertRefused(data, StorageFailure)
    })

    test('DirectoryGuard: if a running node’s identity file is overwritten with another disk’s, writes are refused with a fatal error', async (context) => {
      const data = await newDisk(context)
      await writeIdentity(join(data.path, inner), newIdentity())
      await assertRefused(data, StorageFailure)
    })

    test('DirectoryGuard: writes fail while a copy stands in place of the locked data directory, and succeed once the original is back', async (context) => {
      const data = await newDisk(context)
      await rename(data.path, `${data.path}-away`)
      await cp(`${data.path}-away`, data.path, { recursive: true })
      await assertRefused(data, DirectoryNotLocked)
      await rm(join(data.path, 'LOCK'))
      await assertRefused(data, DirectoryNotLocked)
      await rm(data.path, { recursive: true })
      await rename(`${data.path}-away`, data.path)
      await write(data)
    })

    test('DirectoryGuard: if the data directory is deleted, writes are refused and the node is not stopped', async (context) => {
      const data = await newDisk(context)
      data.guard.onForeignDisk(() => assert.fail('fatal'))
      await rm(data.path, { recursive: true })
      await assert.rejects(write(data), DirectoryNotLocked)
      assert(data.guard.isDisplaced)
    })

    test('DirectoryGuard: without any write, an idle node learns that its log is gone, and that it is back', async (context) => {
      const { path, guard, fileSystem } = await newDisk(context)
      const [log, lines] = [join(path, inner, '1.log'), [] as string[]]
      await writeFile(log, '')
      const fd = await fileSystem.open(log, 'forced')
      context.after(() => fileSystem.close(fd))
      const note = (line: unknown) => void lines.push(`${line}`)
      guard.watch({ error: note, info: note })
      await rename(log, `${path}-log`)
      await eventually('the guard has looked', () => guard.isDisplaced)
      await rename(`${path}-log`, log)
      assert.equal(await guard.look(), false)
      assert.match(lines.join('\n'), /^.* is lost.*Do not stop it.*\n.* is back.*$/)
    })

    test('DirectoryGuard: a stat that fails for another reason than a missing file changes nothing, in either direction', async (context) => {
      const { path, guard } = await newDisk(context)
      const lookWith = async (code: string) => {
        const { mock } = context.mock.method(promises, 'stat', () =>
          Promise.reject(Object.assign(new Error(code), { code })),
        )
        syncBuiltinESMExports()
        return guard.look().finally(() => {
          mock.restore()
          syncBuiltinESMExports()
        })
      }
      const FAILURES = ['EMFILE', 'EIO', 'ESTALE', 'EACCES']
      for (const code of FAILURES) assert.equal(await lookWith(code), false)
      await rename(path, `${path}-away`)
      assert(await guard.look())
      for (const code of FAILURES) assert.equal(await lookWith(code), true)
    })

    test('the check for a disk swapped under a running node does not block writes if the disk id is merely corrupt or the lock file is deleted', async (context) => {
      const data = await newDisk(context)
      const path = join(data.path, inner, 'identity.json')
      await writeFile(path, (await readFile(path, 'utf8')).replace('"disk": "', '$&x'))
      await write(data)
      await rm(join(data.path, 'LOCK'))
      await write(data)
    })

    test('DirectoryGuard: writes succeed after the data directory is moved and replaced by a link to it', async (context) => {
      const data = await newDisk(context)
      await rename(data.path, `${data.path}-away`)
      await symlink(`${data.path}-away`, data.path)
      await write(data)
    })

    test('the check for a disk swapped under a running node passes if the lock file has a new inode number but the same content', async (context) => {
      const { path } = await newDisk(context)
      const file = await stat(import.meta.filename, { bigint: true })
      const signature = await readFile(join(path, 'LOCK'), 'utf8')
      await (await DirectoryGuard.open(path, { file, signature })).check(join(path, 'new'))
    })

    test('DirectoryGuard: no write succeeds after the lock is released', async (context) => {
      const data = await newDisk(context)
      await data.close()
      await assert.rejects(write(data), /no longer locked/)
    })
  })
}
