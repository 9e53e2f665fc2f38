// frozen.jsonl has lists that release 4277d271 accepts, and the songs that it reads. No line of it may ever change.
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { open } from './read.ts'

const FILE = join(import.meta.dirname, '../../../../music-raft/lists/test/frozen.jsonl')

test('playlist import: a file that an earlier release accepted still gives the same songs', async () => {
  for (const line of readFileSync(FILE, 'utf8').trim().split('\n')) {
    const { name, options, latin1, songs } = JSON.parse(line)
    const read = []
    for await (const { track } of (await open(Buffer.from(latin1, 'latin1'), options, name)).rows) {
      if (track !== null) read.push([track.id, track.title, track.artist, track.duration])
    }
    assert.deepEqual(read, songs, line)
  }
})
