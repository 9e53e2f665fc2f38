import assert from 'node:assert/strict'
import { test } from 'node:test'
import { newTrack } from '../../../queue/test/tracks.ts'
import { MAX_TRACKS_AT_ONCE } from '../../../queue/validate.ts'
import { afterBatch, NOT_BEGUN, nextBatch } from '../batches.ts'
import { MAX_ROWS, readPlaylist } from '../playlist.ts'
import { fixWords, sentence } from '../playlist-words.ts'

const read = (text: string) =>
  readPlaylist(new File([text], 'list.csv'), {}, new AbortController().signal)

const tracks = (title: string) =>
  Array.from({ length: 600 }, (_, at) => newTrack({ id: `t${at}`, title, artist: '', duration: 1 }))

test('playlist import: a batch of tracks stays within the 64 KiB request limit, even if encoding expands their titles', () => {
  assert.equal(nextBatch(tracks('short'), NOT_BEGUN).length, MAX_TRACKS_AT_ONCE)
  for (const title of ['é'.repeat(256), '\u0001'.repeat(512)]) {
    const bytes = Buffer.byteLength(JSON.stringify({ tracks: nextBatch(tracks(title), NOT_BEGUN) }))
    assert.ok(bytes > 50_000 && bytes <= 64 * 1024, `${bytes} bytes`)
  }
})

test('playlist import: an interrupted import resumes at the first track that the server has not confirmed as queued', () => {
  const codes = ['APPLIED', 'ALREADY_QUEUED', 'QUEUE_FULL', 'ALREADY_QUEUED']
  const full = afterBatch(NOT_BEGUN, { state: 'done', message: '', codes })
  assert.deepEqual(full, { added: 1, alreadyQueued: 1, leftOut: [], problem: 'the queue is full' })
  const unknown = afterBatch(full, { state: 'abandoned', message: '' })
  assert.match(unknown.problem, /not known/)
  assert.equal(nextBatch(tracks(''), unknown)[0]?.id, 't2')
  assert.notEqual(afterBatch(NOT_BEGUN, { state: 'done', message: '', codes: [] }).problem, '')
})

test('playlist import: invalid rows are skipped and counted, and the file is cut off after MAX_ROWS rows', async () => {
  const list = await read(`id,title,duration\nbad,B,soon\n${'a,A,200\n'.repeat(MAX_ROWS)}`)
  assert.ok(list.kind === 'understood')
  const { tracks, skipped, problems, isCut } = list
  assert.deepEqual([tracks.length, skipped, problems[0]?.line, isCut], [MAX_ROWS - 1, 1, 2, true])
})

test('playlist import: a file that cannot be read is refused', async () => {
  const stream = () => new ReadableStream({ pull: (control) => control.error(new Error('gone')) })
  const list = await readPlaylist({ name: 'folder', stream }, {}, new AbortController().signal)
  assert.equal(list.kind === 'refused' && list.reason, 'the file cannot be read. Choose it again')
})

test('playlist import: advice shown on the page mentions no command-line option', () => {
  assert.equal(
    fixWords({ heading: false, title: 2, artist: 0 }),
    'No heading, Title: column 2, Artist: none',
  )
  assert.equal(sentence('name it with --encoding'), 'Choose it under Encoding.')
})
