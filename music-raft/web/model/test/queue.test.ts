import assert from 'node:assert/strict'
import { test } from 'node:test'
import { catalogue } from '../../../../common/errors.ts'
import { type Change, MAX_OPEN, MAX_SETTLED, Outbox, outcomeOf } from '../outbox.ts'
import { sameSong, searcher } from '../search.ts'
import { secondsOf, trackOfForm } from '../track-form.ts'

const ADD: Change = { rpc: 'AddTrack', body: { id: 'a' }, words: 'Add', subject: 'a' }
const DONE = { kind: 'done', message: '' } as const
const UNKNOWN = { kind: 'unknown', message: 'no answer' } as const
const LATER = { kind: 'later', message: 'no leader' } as const

test('queue page: pending writes are sent one at a time, in order, with increasing request ids', () => {
  const outbox = new Outbox()
  outbox.add(ADD)
  outbox.add(ADD)
  assert.equal(outbox.next()?.requestId, 1)
  outbox.sent(1)
  assert.equal(outbox.next()?.requestId, 1, 'the second waits for the answer of the first')
  outbox.ended(1, DONE)
  assert.equal(outbox.next()?.requestId, 2)
})

test('queue page: if the cluster is replaced by a new one, the user’s completed writes are marked as uncertain, and unsent ones stay queued', () => {
  const outbox = new Outbox()
  outbox.add(ADD)
  outbox.add(ADD)
  outbox.ended(1, DONE)
  outbox.doubtDone()
  assert.deepEqual(
    outbox.writes.map(({ state }) => state),
    ['abandoned', 'waiting'],
  )
})

test('queue page: a write with an unknown outcome is retried with the same request id until it is resolved', () => {
  const outbox = new Outbox()
  outbox.add(ADD)
  for (let attempt = 1; attempt <= 3; attempt += 1) {
    outbox.sent(1)
    outbox.ended(1, UNKNOWN)
    assert.equal(outbox.next()?.requestId, 1)
    assert.equal(outbox.next()?.state, 'unknown')
  }
  outbox.sent(1)
  assert.equal(outbox.next()?.state, 'unknown', 'not merely pending: it may have taken effect')
  outbox.ended(1, DONE)
  assert.deepEqual([outbox.writes[0]?.state, outbox.writes[0]?.attempts], ['done', 4])
})

test('queue page: a write that may have been applied is never marked as rejected, even if its retry is rejected', () => {
  const outbox = new Outbox()
  outbox.add(ADD)
  outbox.sent(1)
  outbox.ended(1, UNKNOWN)
  outbox.sent(1)
  outbox.ended(1, LATER)
  assert.equal(outbox.next()?.state, 'unknown')
  outbox.ended(1, { kind: 'refused', message: 'no' })
  assert.equal(outbox.writes[0]?.state, 'abandoned', 'never called refused')
})

test('queue page: a write that was temporarily refused is marked as retrying until it is sent again', () => {
  const outbox = new Outbox()
  outbox.add(ADD)
  outbox.sent(1)
  outbox.ended(1, LATER)
  assert.equal(outbox.next()?.state, 'retrying')
  outbox.sent(1)
  assert.equal(outbox.next()?.state, 'pending')
})

test('queue page: when the page gives up on a write, it reports a definite failure only if no attempt could have taken effect', () => {
  const outbox = new Outbox()
  for (let times = 0; times < 3; times += 1) outbox.add(ADD)
  outbox.sent(1)
  outbox.abandon(1)
  outbox.sent(2)
  outbox.ended(2, LATER)
  outbox.abandon(2)
  outbox.abandon(3)
  assert.deepEqual(
    outbox.writes.map(({ state }) => state),
    ['abandoned', 'refused', 'refused'],
  )
  outbox.ended(1, DONE)
  assert.equal(outbox.writes[0]?.state, 'abandoned', 'a late answer changes nothing')
})

test('queue page: the lists of pending and of finished writes are both bounded', () => {
  const outbox = new Outbox()
  for (let times = 0; times < MAX_OPEN; times += 1) assert.ok(outbox.add(ADD))
  assert.equal(outbox.add(ADD), null)
  for (let write = outbox.next(); write !== null; write = outbox.next()) {
    outbox.ended(write.requestId, DONE)
  }
  assert.equal(outbox.writes.length, MAX_SETTLED)
})

test('queue page: HTTP responses are interpreted as docs/HTTP.md specifies', () => {
  const kind = (status: number, body: unknown) => outcomeOf(status, body).kind
  assert.equal(kind(200, { code: 'APPLIED', message: 'Queued by Leader' }), 'done')
  assert.equal(kind(200, { code: 'ALREADY_QUEUED', message: 'there' }), 'noEffect')
  assert.equal(kind(503, { code: 'NO_LEADER', outcome: 'refused', retryable: true }), 'later')
  assert.equal(
    kind(400, { code: 'INVALID_ARGUMENT', outcome: 'refused', retryable: false }),
    'refused',
  )
  assert.equal(
    kind(504, { code: 'OUTCOME_UNKNOWN', outcome: 'unknown', retryable: true }),
    'unknown',
  )
  assert.equal(kind(502, null), 'unknown', 'of a proxy’s page nobody knows')
  assert.equal(kind(500, 'text'), 'unknown')
})

test('queue page: search returns the tracks whose title or artist contain all the query’s words, ignoring case and accents', () => {
  const tracks = [
    { id: 'a', title: 'Électrique Été', artist: 'Løvstad' },
    { id: 'b', title: 'Retry', artist: 'Me' },
    { id: 'c', title: 'الصبر', artist: 'Me' },
  ]
  const found = (text: string) =>
    searcher(tracks)(text).map(({ track, position }) => [track.id, position])
  assert.deepEqual(found('ete electr'), [['a', 1]])
  assert.deepEqual(found('ME'), [
    ['b', 2],
    ['c', 3],
  ])
  assert.deepEqual(found('الصبر'), [['c', 3]])
  assert.deepEqual(found('nothing'), [])
})

test('queue page: form input is parsed into a track, or gives a validation error', async () => {
  const form = { id: ' x ', title: ' <b>T</b> ', artist: '', duration: '3:05' }
  assert.deepEqual(trackOfForm(form), {
    id: 'x',
    title: '<b>T</b>',
    artist: '',
    duration: 185,
  })
  assert.deepEqual(trackOfForm({ id: ' ', title: 'T', artist: 'A', duration: '' }), {
    id: 'A - T',
    title: 'T',
    artist: 'A',
    duration: 0,
  })
  assert.match(String(trackOfForm({ ...form, title: '\ufffd' })), /damaged/)
  assert.match(String(trackOfForm({ ...form, title: '' })), /title is missing/)
  assert.match(String(trackOfForm({ ...form, title: 'ü'.repeat(257) })), /512 bytes/)
  assert.match(String(trackOfForm({ ...form, id: 'ü'.repeat(65) })), /128 bytes/)
  assert.match(String(trackOfForm({ ...form, duration: '3:99' })), /length is not/)
  assert.match(String(trackOfForm({ ...form, duration: '999999' })), /more than a day/)
  assert.deepEqual(['', '90', '1:02:03', 'x', '-1'].map(secondsOf), [0, 90, 3723, null, null])
})

test('queue page: the message that tells the user a write’s result omits the internal ids in the server’s response', () => {
  const words = (body: unknown) => outcomeOf(200, body).message
  assert.equal(words({ code: 'APPLIED', message: 'track "0c3" has votes: 4' }), '')
  assert.equal(words({ code: 'ALREADY_QUEUED', message: 'track "0c3"' }), 'it is already queued')
  assert.equal(words({ code: 'REQUEST_ID_REUSED', message: 'request 7' }), 'nothing changed')
})

test('queue page: error messages shown to the user contain no IP address or raw socket error', () => {
  for (const code of [...Object.keys(catalogue), 'NOTHING_SENT', 'NEW', '']) {
    if (code === 'INVALID_ARGUMENT') continue
    const body = { code, message: 'connect ECONNREFUSED 127.0.0.1:15152' }
    assert.doesNotMatch(outcomeOf(503, body).message, /ECONN|127|^$/, code)
  }
})

test('queue page: if the servers can no longer tell whether a write was applied, the page stops retrying it and sends the next write', () => {
  const expired = { code: 'OUTCOME_UNKNOWN', outcome: 'unknown', retryable: false }
  for (const outcome of [outcomeOf(504, expired), outcomeOf(200, { code: 'STALE_REQUEST' })]) {
    const outbox = new Outbox()
    outbox.add(ADD)
    outbox.add(ADD)
    outbox.sent(1)
    outbox.ended(1, outcome)
    assert.deepEqual([outbox.writes[0]?.state, outbox.next()?.requestId], ['abandoned', 2])
  }
})

test('queue page: the duplicate check matches the whole title and artist, ignoring case and track id', () => {
  const tracks = [
    { id: '1', title: 'Retry', artist: 'Others' },
    { id: '2', title: 'Retry', artist: 'The  Followers' },
  ]
  assert.equal(sameSong(tracks, { id: 'x', title: 'RETRY', artist: 'the followers' })?.position, 2)
  assert.equal(sameSong(tracks, { id: 'x', title: 'Re', artist: 'Others' }), null)
})
