import assert from 'node:assert/strict'
import { test } from 'node:test'
import { z } from 'zod'
import { MemoryDisk } from '../record-log/test/memory-disk.ts'
import { newIdentity, readIdentity, writeIdentity } from './identity.ts'

const PATH = 'data/identity.json'
const own = { name: z.string() }
const identity = { ...newIdentity(), name: 'node1' }

test('an identity file round-trips, and every new disk gets a unique id', async () => {
  const disk = new MemoryDisk()
  assert.equal(await readIdentity('data', own, disk), null)
  await writeIdentity('data', identity, disk)
  assert.deepEqual(await readIdentity('data', own, disk), identity)
  assert.notEqual(newIdentity().disk, newIdentity().disk)
})

test('an old-format identity file, which has only the node name, is read as belonging to a used disk, not a fresh one', async () => {
  const disk = new MemoryDisk()
  disk.put(PATH, Buffer.from('{"name":"node1"}'))
  const expected = { format: 2, cluster: '', disk: '', hasBegun: true, name: 'node1' }
  assert.deepEqual(await readIdentity('data', own, disk), expected)
})

test('an identity file from a newer build is rejected as too new, whatever else it holds', async () => {
  const disk = new MemoryDisk()
  disk.put(PATH, Buffer.from('{"format":3,"owner":{"node":1}}'))
  await assert.rejects(readIdentity('data', own, disk), {
    name: 'ConfigError',
    message: /written by a newer build, nothing was changed: start that build again/,
  })
})

test('the file that says which node owns a disk is reported as corrupt if a byte was changed or its format is wrong', async () => {
  const disk = new MemoryDisk()
  await writeIdentity('data', identity, disk)
  const bytes = disk.bytes(PATH)
  bytes.write('node2', bytes.indexOf('node1'))
  await assert.rejects(readIdentity('data', own, disk), /checksum does not match/)
  for (const text of ['', '[]', '{"name":1}', '{"name":"node1"']) {
    disk.put(PATH, Buffer.from(text))
    await assert.rejects(readIdentity('data', own, disk), { name: 'CorruptLog' }, text)
  }
})
