import assert from 'node:assert/strict'
import fs, { type BigIntStats, copyFileSync, linkSync, renameSync, rmSync, statSync } from 'node:fs'
import { syncBuiltinESMExports } from 'node:module'
import { join } from 'node:path'
import { describe, type TestContext, test } from 'node:test'
import { replaceByCopy } from '../../test/support/accidents.ts'
import { eventually } from '../../test/support/child.ts'
import { temporaryFolder } from '../../test/support/leftovers.ts'
import { needsShell } from '../../test/support/needs.ts'
import { RecordLog } from '../record-log/record-log.ts'
import { SPARE_NAME, segmentName } from '../record-log/segment.ts'
import { openDataDirectory } from './data-directory.ts'
import { newIdentity, writeIdentity } from './identity.ts'
import { isReplaced } from './open-segments.ts'
import { DirectoryNotLocked, StorageFailure } from './storage-errors.ts'

/** A watched log with two segments. Each further append begins another one. */
async function watchedLog(context: TestContext) {
  const { path, fileSystem, guard, close } = await openDataDirectory(
    temporaryFolder('segments-'),
    'the test',
  )
  await writeIdentity(path, newIdentity(), fileSystem)
  const log = await RecordLog.open({
    directory: path,
    fileSystem,
    segmentBytes: 4096,
    onRecord: () => undefined,
  })
  context.after(() => log.close().then(close))
  const alarms: unknown[] = []
  guard.watch({ error: (line: unknown) => void alarms.push(line), info: () => undefined })
  const append = () => log.append([Buffer.alloc(3000)])
  await append()
  await append()
  await log.tryReserve()
  const [sealed, active] = [join(path, segmentName(1)), join(path, segmentName(2))]
  return { log, guard, alarms, append, sealed, active, spare: join(path, SPARE_NAME) }
}

describe('the open segment of a log', { skip: needsShell }, () => {
  for (const [name, accident] of Object.entries({ replaced: replaceByCopy, deleted: rmSync })) {
    test(`if it is ${name}, the directory is displaced, also after the log is closed`, async (context) => {
      const { log, guard, active } = await watchedLog(context)
      accident(active)
      assert(await guard.look())
      await log.close()
      assert(await guard.look())
    })

    test(`if it is ${name} just before the log rolls over, that append is refused`, async (context) => {
      const { append, active } = await watchedLog(context)
      accident(active)
      await assert.rejects(append(), DirectoryNotLocked)
    })

    test(`a spare that is ${name} raises no alarm, and takes no record`, async (context) => {
      const { append, guard, spare } = await watchedLog(context)
      accident(spare)
      assert.equal(await guard.look(), false)
      await assert.rejects(append(), StorageFailure)
    })
  }

  test('if it is moved aside for a copy, the directory is displaced until it is back', async (context) => {
    const { guard, active, append } = await watchedLog(context)
    const { birthtimeMs } = statSync(active)
    if (birthtimeMs === 0) return context.skip('this file system has no creation times')
    await eventually(
      'the coarse clock of files has moved on',
      (see) => see(Date.now()) > birthtimeMs + 50,
    )
    renameSync(active, `${active}~`)
    copyFileSync(`${active}~`, active)
    assert(await guard.look())
    renameSync(`${active}~`, active)
    assert.equal(await guard.look(), false)
    await append()
  })

  test('hard links, a copy of a full segment, rolling over and compaction raise no alarm', async (context) => {
    const { log, guard, alarms, append, sealed, active } = await watchedLog(context)
    replaceByCopy(sealed)
    linkSync(active, `${active}-link`)
    await guard.look()
    rmSync(`${active}-link`)
    let isDone = false
    const looking = (async () => {
      while (!isDone) await guard.look()
    })()
    try {
      for (let round = 0; round < 30; round += 1) await log.dropBefore((await append()).first)
    } finally {
      isDone = true
      await looking
    }
    assert.deepEqual([alarms, log.firstSequence], [[], 32])
  })

  test('a missing name raises no alarm while `fstat` misses the file too, as under WSL 2, but does after any other error', async (context) => {
    const { guard, active } = await watchedLog(context)
    rmSync(active)
    for (const code of ['ENOENT', 'ESTALE']) {
      const { mock } = context.mock.method(
        fs,
        'fstat',
        (_fd: number, done: (error: Error) => void) =>
          done(Object.assign(new Error(code), { code })),
      )
      syncBuiltinESMExports()
      const isDisplaced = await guard.look()
      mock.restore()
      syncBuiltinESMExports()
      assert.equal(isDisplaced, code !== 'ENOENT')
    }
  })

  test('a file system that counts no links, or changes inode numbers, raises no alarm', () => {
    const file = (ino: bigint, nlink: bigint) =>
      ({ dev: 1n, ino, nlink, birthtimeNs: 0n }) as BigIntStats
    assert(!isReplaced(file(1n, 0n), file(1n, 0n)))
    assert(!isReplaced(file(1n, 0n), file(2n, 0n)))
    assert(!isReplaced(file(1n, 1n), file(2n, 1n)))
    assert(isReplaced(file(1n, 0n), file(2n, 1n)))
  })
})
