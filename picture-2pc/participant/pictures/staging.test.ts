import assert from 'node:assert/strict'
import { mkdtemp, readdir, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, test } from 'node:test'
import { eventually } from '../../../test/support/child.ts'
import { BlobStore } from './blob-store.ts'
import { Staging } from './staging.ts'

let folder: string
let staging: Staging
beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'staging-'))
  staging = new Staging(await BlobStore.open(folder))
})
afterEach(() => rm(folder, { recursive: true, force: true }))

async function* chunks(...parts: readonly string[]) {
  for (const part of parts) yield Buffer.from(part)
}

const files = async () => (await readdir(join(folder, 'pictures'))).length
const gone = () => eventually('the file is removed', async (see) => see(await files()) === 0)

/** A body that stops in the middle until the test lets it go on. */
function halted() {
  let go: () => void = () => undefined
  const waiting = new Promise<void>((resolve) => {
    go = resolve
  })
  const body = async function* () {
    yield Buffer.from('ab')
    await waiting
    yield Buffer.from('cd')
  }
  return { body: body(), go }
}

test('upload staging: a transaction’s picture can be looked up only after all its bytes have arrived', async () => {
  const { body, go } = halted()
  assert.equal(staging.find('t'), null)
  const received = staging.receive('t', body, 10)
  assert.equal(staging.find('t'), null)
  go()
  const staged = await received
  assert.deepEqual(staging.find('t'), staged)
  assert.equal(staged.size, 4)
})

test('upload staging: the bytes for a transaction are accepted only once', async () => {
  const { body, go } = halted()
  const received = staging.receive('t', body, 10)
  await assert.rejects(staging.receive('t', chunks('x'), 10), { code: 'INVALID_ARGUMENT' })
  go()
  await received
  await assert.rejects(staging.receive('t', chunks('x'), 10), { code: 'INVALID_ARGUMENT' })
  assert.equal(await files(), 1)
})

test('after a picture upload is rejected as too large, another upload for the same transaction is accepted', async () => {
  await assert.rejects(staging.receive('t', chunks('abc'), 2), { code: 'PICTURE_TOO_LARGE' })
  assert.equal((await staging.receive('t', chunks('ab'), 2)).size, 2)
})

test('upload staging: dropping a transaction deletes its uploaded file, even while the upload is in progress', async () => {
  await staging.receive('t', chunks('ab'), 10)
  staging.drop('t')
  assert.equal(staging.find('t'), null)
  await gone()
  const { body, go } = halted()
  const received = staging.receive('u', body, 10)
  staging.drop('u')
  go()
  await assert.rejects(received, { code: 'TRANSACTION_ABORTED' })
  await gone()
  staging.drop('never heard of')
})

test('upload staging: cleaning up a finished upload does not delete its file if a prepared transaction needs the file', async () => {
  await staging.receive('t', chunks('ab'), 10)
  staging.claim('t')
  staging.drop('t')
  assert.equal(staging.find('t'), null)
  assert.equal(await files(), 1)
})

test('upload staging: when the upload RPC ends, its file is deleted unless a prepared transaction has claimed it', async () => {
  await staging.receive('t', chunks('ab'), 10)
  await staging.withdraw('t', () => Promise.resolve())
  assert.equal(staging.find('t'), null)
  await gone()
  await staging.withdraw('never heard of', () => Promise.resolve())
})

test('a participant keeps an uploaded temporary file if the upload RPC ends while the transaction that needs the file is being prepared', async () => {
  const staged = await staging.receive('t', chunks('ab'), 10)
  assert.deepEqual(staging.find('t'), staged)
  await staging.withdraw('t', async () => {
    assert.equal(staging.find('t'), null, 'no later vote finds them')
    staging.claim('t')
  })
  assert.equal(await files(), 1)
})
