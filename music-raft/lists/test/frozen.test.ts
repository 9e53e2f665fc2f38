// frozen.jsonl has lists and the songs that released builds read from them. A line changes only with a step in UPGRADING.md.
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { open } from './read.ts'

const FILE = join(import.meta.dirname, '../../../../music-raft/lists/test/frozen.jsonl')

test('playlist import: the recorded lists give their recorded songs', async () => {
  for (const line of readFileSync(FILE, 'utf8').trim().split('\n')) {
    const { name, options, latin1, songs } = JSON.parse(line)
    const read = []
    for await (const { track } of (await open(Buffer.from(latin1, 'latin1'), options, name)).rows) {
      if (track !== null) read.push([track.id, track.title, track.artist, track.duration])
    }
    assert.deepEqual(read, songs, line)
  }
})
