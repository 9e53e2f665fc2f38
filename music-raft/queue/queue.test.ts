import assert from 'node:assert/strict'
import { test } from 'node:test'
import { messageOf } from './outcome.ts'
import { QueueMachine } from './queue.ts'
import { ADD, ADDS, PLAY, REMOVE, Replica, VOTE } from './test/support.ts'
import { listedTrack } from './test/tracks.ts'
import { MAX_VOTES, MIN_VOTES } from './track.ts'

const added = listedTrack({ id: 'a', title: 'Title of a', artist: 'Me', votes: 0, duration: 100 })

test('queue: a new track is queued last with no votes, and the reply is "Queued by Leader"', () => {
  const replica = new Replica()
  const outcome = replica.do(ADD('a'))
  assert.deepEqual(outcome, {
    word: 'ADD',
    code: 'OK',
    id: 'a',
    track: added,
    order: 1,
    position: 1,
    total: 1,
    codes: [],
    replayed: false,
  })
  assert.equal(messageOf(outcome), 'Queued by Leader')
  assert.equal(replica.do(ADD('b')).position, 2)
  assert.deepEqual(replica.ids(), ['a', 'b'])
})

test('queue: adding an id that is already queued changes nothing, and the reply says so', () => {
  const replica = new Replica()
  replica.do(ADD('a'))
  const outcome = replica.do(ADD('a', { title: 'Other' }))
  assert.equal(outcome.code, 'ALREADY_QUEUED')
  assert.deepEqual([outcome.track, outcome.position, outcome.total], [added, 1, 1])
  assert.equal(messageOf(outcome), 'Track "a" is already queued; nothing changed')
  assert.equal(replica.machine.track('a')?.title, added.title)
})

test('queue: tracks are ordered by votes descending, then by arrival', () => {
  const replica = new Replica()
  for (const id of ['a', 'b', 'c', 'd']) replica.do(ADD(id))
  assert.equal(replica.do(VOTE('c')).position, 1)
  assert.equal(replica.do(VOTE('d')).position, 2, 'same votes as c, came later')
  assert.equal(replica.do(VOTE('b')).position, 1, 'same votes as c and d, came first')
  assert.deepEqual(replica.ids(), ['b', 'c', 'd', 'a'])
  replica.do(VOTE('b', false))
  const outcome = replica.do(VOTE('b', false))
  assert.deepEqual([outcome.track?.votes, outcome.position], [-1, 4])
  assert.equal(messageOf(outcome), 'Vote counted: track "b" has votes: -1')
  assert.deepEqual(replica.ids(), ['c', 'd', 'a', 'b'])
})

test('queue: a track removed and added again has lost its votes and its place', () => {
  const replica = new Replica()
  replica.do(ADD('a'))
  replica.do(ADD('b'))
  replica.do(VOTE('a'))
  const removed = replica.do(REMOVE('a'))
  assert.deepEqual([removed.track?.votes, removed.position, removed.total], [1, 0, 1])
  assert.equal(messageOf(removed), 'Removed track "a"')
  replica.do(ADD('a'))
  assert.deepEqual(replica.ids(), ['b', 'a'])
  assert.equal(replica.machine.track('a')?.votes, 0)
})

test('queue: playing moves the first track to the history, with its votes', () => {
  const replica = new Replica()
  for (const id of ['a', 'b']) replica.do(ADD(id))
  replica.do(VOTE('b'))
  const outcome = replica.do(PLAY())
  assert.deepEqual(outcome.track, { ...added, id: 'b', title: 'Title of b', votes: 1 })
  assert.deepEqual([outcome.id, outcome.position, outcome.total], ['b', 0, 1])
  assert.equal(messageOf(outcome), 'Playing track "b"')
  replica.do(PLAY())
  replica.do(ADD('b'))
  replica.do(PLAY())
  assert.deepEqual(replica.played(), ['b', 'a', 'b'])
  const empty = replica.do(PLAY())
  assert.deepEqual([empty.code, empty.track, empty.total], ['QUEUE_EMPTY', null, 0])
  assert.deepEqual(replica.played(), ['b', 'a', 'b'])
})

test('queue: removing or voting for a track that is not queued returns NOT_QUEUED and changes nothing', () => {
  const replica = new Replica()
  for (const operation of [REMOVE('x"\n'), VOTE('x"\n'), VOTE('x"\n', false)]) {
    const outcome = replica.do(operation)
    assert.equal(outcome.code, 'NOT_QUEUED')
    assert.equal(messageOf(outcome), 'Track "x\\"\\n" is not in the queue; nothing changed')
  }
  assert.equal(replica.machine.track('x'), null)
  assert.equal(replica.machine.size, 0)
})

test('queue: track ids that equal JavaScript object property names work like any other id', () => {
  const replica = new Replica()
  for (const id of ['__proto__', 'constructor', 'toString']) {
    assert.equal(replica.do(VOTE(id)).code, 'NOT_QUEUED')
    assert.equal(replica.do(ADD(id)).code, 'OK')
  }
  assert.deepEqual(replica.ids(), ['__proto__', 'constructor', 'toString'])
})

test('queue: a vote that would overflow a track’s 32-bit vote count is rejected', () => {
  for (const [votes, up] of [
    [MAX_VOTES, true],
    [MIN_VOTES, false],
  ] as const) {
    const queue = [{ ...added, votes, order: 1 }]
    const empty = new QueueMachine().snapshot()
    const replica = new Replica(new QueueMachine({ ...empty, lastOrder: 1, queue }))
    const outcome = replica.do(VOTE('a', up))
    assert.deepEqual([outcome.code, outcome.track?.votes], ['VOTES_LIMIT', votes])
    assert.equal(replica.do(VOTE('a', !up)).track?.votes, votes + (up ? -1 : 1))
  }
})

test('queue: the maximum queue length is carried in each replicated add command, not configured per replica', () => {
  const replica = new Replica()
  replica.do(ADD('a', { maxTracks: 2 }))
  replica.do(ADD('b', { maxTracks: 2 }))
  const full = replica.do(ADD('c', { maxTracks: 2 }))
  assert.deepEqual([full.code, full.track, full.total], ['QUEUE_FULL', null, 2])
  assert.equal(messageOf(full), 'The queue is full (2 tracks); track "c" was not added')
  assert.equal(replica.do(ADD('a', { maxTracks: 2 })).code, 'ALREADY_QUEUED', 'known, full or not')
  assert.equal(replica.do(ADD('c', { maxTracks: 3 })).code, 'OK')
  assert.equal(replica.do(ADD('d', { maxTracks: 1 })).code, 'QUEUE_FULL')
  replica.do(PLAY())
  assert.equal(replica.do(ADD('d', { maxTracks: 3 })).code, 'OK')
})

test('queue: playing a track trims the play history to the newest tracks, up to the size limit given in that command', () => {
  const replica = new Replica()
  for (let i = 0; i < 100; i++) replica.do(ADD(`${i}`))
  for (let i = 0; i < 50; i++) replica.do(PLAY(50))
  assert.equal(replica.machine.historySize, 50)
  replica.do(PLAY(50))
  assert.deepEqual([replica.machine.historySize, replica.played()[0]], [50, '1'])
  replica.do(PLAY(3))
  assert.deepEqual(replica.played(), ['49', '50', '51'])
})

test('queue: a batch of tracks is added in order, with a result code for each track', () => {
  const replica = new Replica()
  replica.do(ADD('b'))
  const outcome = replica.do(ADDS(['a', 'b', 'c', 'a', 'd'], 3))
  assert.deepEqual(outcome.codes, ['OK', 'ALREADY_QUEUED', 'OK', 'ALREADY_QUEUED', 'QUEUE_FULL'])
  assert.deepEqual([outcome.code, outcome.total], ['OK', 3])
  assert.deepEqual(replica.ids(), ['b', 'a', 'c'])
  assert.equal(messageOf(outcome), 'Queued by Leader')
})

test('queue: a paginated read returns the tracks selected by offset and limit, and the total count', () => {
  const replica = new Replica()
  for (let i = 0; i < 200; i++) replica.do(ADD(`${i}`, { title: 'é', artist: '' }))
  const page = (offset: number, limit: number) => {
    const { tracks, total } = replica.machine.queuePage({ offset, limit })
    return [tracks[0]?.id, tracks.length, total]
  }
  assert.deepEqual(page(0, 10), ['0', 10, 200])
  assert.deepEqual(page(195, 10), ['195', 5, 200])
  assert.deepEqual(page(200, 10), [undefined, 0, 200])
  assert.deepEqual(page(0, 0), [undefined, 0, 200])
  assert.deepEqual(page(5, Number.MAX_SAFE_INTEGER), ['5', 195, 200])
})
