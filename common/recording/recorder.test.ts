import assert from 'node:assert/strict'
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { buffer } from 'node:stream/consumers'
import { type TestContext, test } from 'node:test'
import { gzipSync } from 'node:zlib'
import { pino } from 'pino'
import { eventually } from '../../test/support/child.ts'
import { type Recording, readRecording } from './format.ts'
import { mergeRecording } from './merge.ts'
import { pseudonymize } from './pseudonymize.ts'
import { Recorder } from './recorder.ts'

async function begun(t: TestContext, most: number, free = 2 ** 40): Promise<Recorder> {
  const directory = await mkdtemp(join(tmpdir(), 'recorder-'))
  t.after(() => rm(directory, { recursive: true }))
  const recorder = await Recorder.open({
    directory,
    node: '1',
    config: { RECORD: 'test', RECORD_MAX_BYTES: most },
    log: pino({ level: 'silent' }),
    freeBytes: async () => free,
  })
  assert(recorder !== null)
  recorder.begin({ part: 'raft', now: 0, start: {} })
  return recorder
}

function fileOf(recorder: Recorder): AsyncIterable<Uint8Array> {
  return mergeRecording([{ node: '1', parts: () => recorder.parts() }])
}

async function read(file: AsyncIterable<Uint8Array>): Promise<Recording> {
  return readRecording(new Blob([gzipSync(await buffer(file))]).stream())
}

test('Recorder: a recording stops at its byte limit, and is marked as full', async (t) => {
  const recorder = await begun(t, 2000)
  for (let i = 0; i < 10; i += 1) recorder.held(() => ({ text: '♪'.repeat(100) }))
  await recorder.close()
  assert.ok((await buffer(recorder.parts())).length <= 2000)
  const [part] = (await read(fileOf(recorder))).parts
  assert.ok(part?.isFull === true && part.held.length >= 5)
})

test('Recorder: a node that had no space to record its events is listed as missing in the cluster’s trace file', async (t) => {
  const recorder = await begun(t, 30)
  await recorder.close()
  assert.deepEqual((await read(fileOf(recorder))).missing, ['1'])
})

test('a node stops recording its execution trace when the disk is nearly full', async (t) => {
  const recorder = await begun(t, 2000, 1)
  await eventually(
    'it ends',
    async (see) => see(await read(fileOf(recorder))).parts[0]?.isFull === true,
  )
  recorder.held(() => assert.fail('nothing more is written'))
  await recorder.close()
})

test('Recorder: song titles and file names are pseudonymized even if they look like protocol keywords', async (t) => {
  const recorder = await begun(t, 2000)
  recorder.held(() => ({ text: 'HELP', filename: 'HELP', key: 'MINE', reason: 'DISK_FULL' }))
  recorder.held(() => ({ command: 'ADD', text: '{"voters":"Ann"}' }))
  recorder.held(() => ({ command: 'CONFIG', text: '{"voters":[{"id":1,"address":"x:1"}]}' }))
  await recorder.close()
  assert.deepEqual((await read(pseudonymize(fileOf(recorder)))).parts[0]?.held, [
    { text: 'aaaa', filename: 'aaaa', key: 'aaab', reason: 'DISK_FULL' },
    { command: 'ADD', text: 'a'.repeat(16) },
    { command: 'CONFIG', text: '{"voters":[{"id":1,"address":"aaa"}]}' },
  ])
})

test('a gzipped trace file that decompresses to a single 65 MiB line is rejected as too large', async () => {
  const file = new Blob([gzipSync(Buffer.alloc(65 * 2 ** 20, 'a'), { level: 1 })]).stream()
  await assert.rejects(readRecording(file), /too large/)
})
