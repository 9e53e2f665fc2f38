import assert from 'node:assert/strict'
import { mkdtemp, readFile, rm, stat, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, test } from 'node:test'
import { crc32c } from '@node-rs/crc32'
import { readCheckpoint, writeCheckpoint } from './checkpoint.ts'

let folder: string
let path: string
beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'checkpoint-'))
  path = join(folder, 'checkpoint.json')
})
afterEach(() => rm(folder, { recursive: true, force: true }))

function checked(body: string): Buffer {
  const bytes = Buffer.from(body)
  const head = Buffer.from(`${crc32c(bytes).toString(16).padStart(8, '0')}\n`)
  return Buffer.concat([head, bytes])
}

const many = Array.from({ length: 3500 }, (_, index) => [`p-${index}\n\u2028é`, { size: index }])

test('a checkpoint of a node’s state with many pictures is read back unchanged', async () => {
  const state = { pictures: many, prepared: [1, 2], epochs: [], name: 'x', none: null }
  const bytes = await writeCheckpoint(path, { sequence: 7, state })
  assert.deepEqual(await readCheckpoint(path), { sequence: 7, state, bytes })
  const taken: unknown[] = []
  const consumers = { pictures: (picture: unknown) => void taken.push(picture) }
  const rest = await readCheckpoint<typeof state>(path, undefined, consumers)
  assert.deepEqual([rest?.state, taken], [{ ...state, pictures: [] }, many])
  assert.equal((await readFile(path)).byteLength, bytes + 9)
  assert.equal((await readFile(path, 'utf8')).trimEnd().split('\n').length, 2 + 4)
})

test('a large checkpoint is read line by line, and is never wholly in memory', async (t) => {
  const pictures = Array.from({ length: 20 }, () => many).flat()
  const text = 'x'.repeat(1000)
  await writeCheckpoint(path, { sequence: 1, state: { pictures, text } })
  const { size } = await stat(path)
  let largest = 0
  const { parse } = JSON
  t.mock.method(JSON, 'parse', (line: string) => {
    largest = Math.max(largest, line.length)
    return parse(line)
  })
  assert.equal((await readCheckpoint<{ pictures: unknown[] }>(path))?.state.pictures.length, 70_000)
  assert.ok(largest < size / 20, `${largest} of ${size}`)
})

test('writing a large checkpoint does not block the event loop', async () => {
  let turns = 0
  const timer = setInterval(() => {
    turns += 1
  }, 0)
  const pictures = Array.from({ length: 100 }, () => many).flat()
  await writeCheckpoint(path, { sequence: 1, state: { pictures } })
  clearInterval(timer)
  assert.ok(turns >= 10, `${turns} turns`)
})

test('readCheckpoint rejects a file that has a valid checksum but is not a checkpoint', async () => {
  const first = '{"sequence":3,"state":{"pictures":[],"name":"x"}}'
  for (const body of [
    ...['', '\n', 'x', 'null', '{}', '{"sequence":-1,"state":{}}', `${first}\nx`, `${first}\n\n`],
    ...[`${first}\n{"list":"other","elements":[]}`, `${first}\n{"list":"name","elements":[]}`],
    ...[`${first}\n{"list":"pictures"}`, '{"sequence":1,"state":null}\n{"list":"a","elements":[]}'],
    '{"sequence":1,"state":{}}\n{"list":"constructor","elements":[]}',
  ]) {
    await writeFile(path, checked(`${body}\n`))
    await assert.rejects(readCheckpoint(path), { code: 'CORRUPT_LOG' }, body)
  }
  await writeFile(path, checked(first)) // cut behind its last character
  await assert.rejects(readCheckpoint(path), { code: 'CORRUPT_LOG' })
  await writeFile(path, 'short')
  await assert.rejects(readCheckpoint(path), { code: 'CORRUPT_LOG' })
  await rm(path)
  assert.equal(await readCheckpoint(path), null)
})
