import assert from 'node:assert/strict'
import { cpSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { temporaryFolder } from '../support/leftovers.ts'
import { assertKept } from './promised.ts'
import { protoLines } from './proto-lines.ts'

const PROTOS = join(import.meta.dirname, '../../../protos')

test('every released field, enum value and method of the .proto files is unchanged', () => {
  assertKept('protos.txt', protoLines(PROTOS))
})

test('the check of the .proto files names what a change breaks, and lets an addition pass', () => {
  const checkWith = (file: string, from: string | RegExp, to: string) => () => {
    const folder = temporaryFolder('protos-')
    cpSync(PROTOS, folder, { recursive: true, filter: (path) => !path.endsWith('types') })
    writeFileSync(join(folder, file), readFileSync(join(PROTOS, file), 'utf8').replace(from, to))
    assertKept('protos.txt', protoLines(folder))
  }
  for (const [file, from, to, named] of [
    ['queue-state.proto', 'play_track = 12', 'play_track = 113', /play_track = 12/],
    ['queue.proto', 'int32 votes', 'sint32 votes', /queue\.Track\.votes/],
    ['queue.proto', 'string artist', 'string singer', /queue\.Track\.artist/],
    ['raft.proto', 'repeated LogEntry entries', 'LogEntry entries', /AppendArgs\.entries/],
    ['raft.proto', 'RequestVote(stream ', 'RequestVote(', /RaftService\.RequestVote/],
    ['picture.proto', /LIKE = \d/, 'LIKE = 99', /Operation\.\w*LIKE/],
  ] as const) {
    assert.throws(checkWith(file, from, to), named)
  }
  checkWith('queue.proto', 'message TrackId {', '$& string added = 99;')()
})
