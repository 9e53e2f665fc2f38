import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { existsSync } from 'node:fs'
import { mkdir, readdir, readFile, rename, rm, stat, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { describe, test } from 'node:test'
import { setTimeout as sleep } from 'node:timers/promises'
import { eventually } from '../../test/support/child.ts'
import { temporaryFolder } from '../../test/support/leftovers.ts'
import { deleteLogs, LogFiles, logFilesOf, logsIn, MAX_LOG_BYTES } from './log-files.ts'

async function open() {
  const data = join(temporaryFolder('log-files-'), 'data')
  await mkdir(data)
  const said: string[] = []
  const files = new LogFiles(data, (line) => said.push(line))
  const [current, older] = logFilesOf(data, 'one')
  const written = async (...lines: readonly string[]) => {
    for (const line of lines) files.write('one', line)
    await files.close()
  }
  const has = (text: string) =>
    eventually(`the file has ${text}`, async (see) =>
      see(await readFile(current, 'utf8').catch(() => '')).includes(text),
    )
  return { data, said, files, current, older, written, has }
}

describe('log files', { concurrency: true }, () => {
  test('a file is filled up to its limit, and the next line begins another one; only two are kept', async () => {
    const { data, current, older, written, has } = await open()
    const half = (letter: string) => letter.repeat(MAX_LOG_BYTES / 2 - 1)
    await written(half('a'), half('b'))
    await has('b\n')
    assert.deepEqual(await readdir(logsIn(data)), ['one.log'])
    await written('ü', half('c'), half('d'))
    await has('d\n')
    assert.deepEqual(await readdir(logsIn(data)), ['one.log', 'one.log.1'])
    assert.ok((await readFile(older, 'utf8')) === `ü\n${half('c')}\n`)
    assert.ok((await readFile(current, 'utf8')) === `${half('d')}\n`)
  })

  test('a data folder that has gone is not made again, and one that takes its place is left alone', async () => {
    const { data, written, has } = await open()
    await written('first')
    await has('first')
    await rename(data, `${data}-moved`)
    await written('second')
    await written('third')
    await sleep(500)
    assert.equal(existsSync(data), false)
    await mkdir(data)
    await written('fourth')
    await sleep(500)
    assert.deepEqual(await readdir(data), [])
  })

  test('logs that are deleted begin again, and say what is missing', async () => {
    const { data, current, said, written, has } = await open()
    await written('first')
    await has('first')
    await rm(logsIn(data), { recursive: true })
    await written('second')
    await written('third')
    await has('third')
    assert.equal(
      await readFile(current, 'utf8'),
      '--> Lines that the disk did not take: 1\nthird\n',
    )
    assert.deepEqual(said, [])
  })

  test('a file that takes nothing is reported once, and the other nodes get their lines', {
    skip: process.platform === 'win32' && 'it needs a named pipe',
  }, async () => {
    const { data, said, files, written, has } = await open()
    await mkdir(logsIn(data))
    assert.equal(spawnSync('mkfifo', [logFilesOf(data, 'two')[0]]).status, 0)
    for (const line of ['first', 'second']) {
      files.write('two', line)
      await written(line)
      await has(line)
    }
    assert.equal(said.length, 1)
    assert.match(said[0] ?? '', /^Lines are missing in .*logs: /)
  })

  test('only their owner can read the files, also those of an earlier version and after one is full', {
    skip: process.platform === 'win32' && 'it has no such modes',
  }, async () => {
    const { data, current, older, written, has } = await open()
    await mkdir(logsIn(data))
    for (const path of [current, older]) await writeFile(path, '', { mode: 0o644 })
    for (const line of ['first', 'x'.repeat(MAX_LOG_BYTES - 1)]) {
      await written(line)
      await has(line.slice(0, 5))
      for (const path of [current, older]) assert.equal((await stat(path)).mode & 0o777, 0o600)
    }
  })

  test('as many lines wait for the disk as two files hold, and further ones are dropped', async () => {
    const { current, older, written, has } = await open()
    const full = (letter: string) => letter.repeat(MAX_LOG_BYTES - 1)
    await written(full('x'), full('y'), 'one too many')
    await has('y\n')
    assert.ok((await readFile(older, 'utf8')) === `${full('x')}\n`)
    assert.ok((await readFile(current, 'utf8')) === `${full('y')}\n`)
  })

  test('deleting the logs of some nodes leaves all other files', async () => {
    const { data } = await open()
    await mkdir(logsIn(data))
    for (const name of ['one.log', 'one.log.1', 'two.log'])
      await writeFile(join(logsIn(data), name), '')
    await deleteLogs(data, ['one'])
    assert.deepEqual(await readdir(logsIn(data)), ['two.log'])
    await deleteLogs(data, ['two'])
    assert.deepEqual(await readdir(data), [])
  })
})
