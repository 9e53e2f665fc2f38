import assert from 'node:assert/strict'
import { mkdtemp, readdir, rm, symlink } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { systemClock as clock } from '../../../common/clock.ts'
import { emptyDisk, readIdentity, writeIdentityWhenRoom } from './identity.ts'

/** Every write to this device fails because it is full. */
const skip = process.platform !== 'linux' && 'only Linux has /dev/full'

const initialConfiguration = { voters: [{ id: 3, address: 'three:1' }], learners: [] }
const identity = { ...emptyDisk(3), hasBegun: true, initialConfiguration }

test('a node’s first start on a full disk waits for space, and continues without a restart', {
  skip,
}, async () => {
  const directory = await mkdtemp(join(tmpdir(), 'identity-'))
  try {
    // The first attempt finds the disk full and removes its file. The next attempt has room.
    await symlink('/dev/full', join(directory, 'identity.json.tmp'))
    const { signal } = new AbortController()
    assert.equal(await writeIdentityWhenRoom(directory, identity, { clock, signal }), true)
    assert.deepEqual(await readIdentity(directory), identity)
  } finally {
    await rm(directory, { recursive: true })
  }
})

test('stopping a node while it waits for disk space to write its identity file cancels the write and leaves no partial file', {
  skip,
}, async () => {
  const directory = await mkdtemp(join(tmpdir(), 'identity-'))
  try {
    const stop = new AbortController()
    await symlink('/dev/full', join(directory, 'identity.json.tmp'))
    const written = writeIdentityWhenRoom(directory, identity, { clock, signal: stop.signal })
    stop.abort()
    assert.equal(await written, false)
    assert.deepEqual(await readdir(directory), [])
    assert.equal(await readIdentity(directory), null)
  } finally {
    await rm(directory, { recursive: true })
  }
})
