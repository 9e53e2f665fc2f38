import assert from 'node:assert/strict'
import { X509Certificate } from 'node:crypto'
import { readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { type TestContext, test } from 'node:test'
import { temporaryFolder } from '../../test/support/leftovers.ts'
import { certificates } from './certificates.ts'

/** Runs the command, and resolves with what it has printed. */
async function run(t: TestContext, folder: string, ...names: string[]) {
  const said = { log: '', error: '' }
  for (const method of ['log', 'error'] as const) {
    t.mock.method(console, method, (line: string) => {
      said[method] += line
    })
  }
  assert.equal(await certificates(names, folder, (words) => `votelab ${words}`), 0)
  t.mock.restoreAll()
  return said
}

function namesIn(folder: string): string[] {
  const { subjectAltName = '' } = new X509Certificate(readFileSync(join(folder, 'raft-node1.pem')))
  return subjectAltName.split(', ').sort()
}

test('certificates says which names it has dropped, and the command that it prints brings them back', async (t) => {
  const folder = temporaryFolder('certificates-')
  const names = ['lab1.office', '192.168.0.7', 'fd00::7']
  assert.equal((await run(t, folder, ...names)).error, '')
  const all = namesIn(folder)
  for (const [given, dropped] of [
    [['localhost'], 'lab1.office, 192.168.0.7, fd00::7'],
    [['192.168.0.7'], 'lab1.office, fd00::7'],
  ] as const) {
    const { error } = await run(t, folder, ...given)
    assert(error.includes(`Dropped names: ${dropped}. `), error)
    assert(!namesIn(folder).includes('DNS:lab1.office'))
    const [, words = ''] = error.split(': votelab certificates ')
    assert.equal((await run(t, folder, ...words.split(' '))).error, '')
    assert.deepEqual(namesIn(folder), all)
  }
})

test('a name in another spelling is not dropped, and a damaged certificate is replaced', async (t) => {
  const folder = temporaryFolder('certificates-')
  await run(t, folder, 'Lab1.Office', 'fd00:0:0:0:0:0:0:7', 'localhost')
  assert.equal((await run(t, folder, 'fd00::7', 'lab1.office', 'more')).error, '')
  writeFileSync(join(folder, 'http-node1.pem'), 'damaged')
  assert.equal((await run(t, folder, 'fd00::7', 'lab1.office', 'more')).error, '')
  assert(new X509Certificate(readFileSync(join(folder, 'http-node1.pem'))).checkHost('more'))
})

test('certificates asks for a new start after a new authority or a new token, and not after a renewal', async (t) => {
  const folder = temporaryFolder('certificates-')
  const NEW_START = /end "votelab start" and run it again/
  assert.match((await run(t, folder)).log, NEW_START)
  assert.doesNotMatch((await run(t, folder)).log, NEW_START)
  rmSync(join(folder, 'token.env'))
  assert.match((await run(t, folder)).log, NEW_START)
})

test('a renewal without names keeps the names, also if a certificate is missing', async (t) => {
  const folder = temporaryFolder('certificates-')
  await run(t, folder, 'lab1.office', 'fd00::7')
  const all = namesIn(folder)
  rmSync(join(folder, 'http-node1.pem'))
  assert.equal((await run(t, folder)).error, '')
  assert.deepEqual(namesIn(folder), all)
})
