import assert from 'node:assert/strict'
import { createHash } from 'node:crypto'
import { after, before, describe, test } from 'node:test'
import { request } from 'undici'
import { NEEDS_SHARP, photo } from '../../picture-2pc/test/photos.ts'
import { needsNamespaces } from './machine.ts'
import { type Caller, GUESTS, LAPTOP, Room, TEACHER } from './room.ts'
import { allPaths } from './routes.ts'

/** Written out here, so that opening a route takes two changes. */
const OPEN = [
  ...['GetQueue', 'GetHistory', 'GetMetadata', 'AddTrack', 'AddTracks', 'VoteTrack'].map(
    (call) => `POST /api/queue/${call}`,
  ),
  ...['POST /pictures/upload', 'POST /pictures/like/a.png'],
  ...[
    ...['/trace', '/faults', '/writes', '/pictures/trace', '/pictures/faults'],
    ...['/about', '/events', '/pictures/about', '/pictures/events', '/pictures/readyz'],
    ...['/pictures/list', '/pictures/transactions'],
    ...['search', 'picture', 'thumbnail', 'download'].map((word) => `/pictures/${word}/a.png`),
  ].flatMap((path) => [`GET ${path}`, `HEAD ${path}`]),
]

describe('classroom mode, where guests use a teacher’s clusters without a password', {
  skip: needsNamespaces,
}, () => {
  let room: Room
  let guest: Caller

  before(async () => {
    room = await Room.open({ HOST: '0.0.0.0' })
    guest = room.guest()
    const key = { 'idempotency-key': 'key-of-the-teacher' }
    assert.equal((await room.teacher.upload('a.png', Buffer.from('first'), '', key)).status, 200)
  })
  after(() => room[Symbol.asyncDispose]())

  const statusOf = async (caller: Caller, url: string, method: string, headers = {}) => {
    const answer = await request(url, { method, headers, dispatcher: caller.agent })
    answer.body.on('error', () => undefined).destroy()
    return answer.statusCode
  }

  test('npm start prints the guests’ URL, and the nodes’ own ports stay unreachable from the network even with HOST=0.0.0.0', async () => {
    assert.ok(room.output.includes(`upload and like at ${GUESTS} without a password`), room.output)
    for (const port of [18081, 5001, 50051, 50061, 15151, 15160, 15161]) {
      await assert.rejects(room.phones.connect(LAPTOP, port), /ECONNREFUSED/)
    }
  })

  test('every route of both clusters is closed to a guest, unless it is on the allowlist', async () => {
    const open: string[] = []
    // Neither these headers nor the laptop's own address make a teacher.
    const headers = { host: 'localhost:18080', 'x-forwarded-for': '127.0.0.1' }
    for (const path of allPaths()) {
      for (const method of ['GET', 'HEAD', 'POST', 'PUT', 'PATCH', 'DELETE', 'OPTIONS']) {
        const status = await statusOf(guest, GUESTS + path, method, headers)
        if (status !== 403) open.push(`${method} ${path}`)
      }
    }
    assert.deepEqual(open.sort(), OPEN.toSorted())
    assert.equal(await statusOf(room.teacher, `${GUESTS}/nodes/1/kill`, 'POST'), 403)
    await room.ready()
  })

  test('a guest’s upload always goes through 2PC, and cannot overwrite an existing picture', async () => {
    const { etag } = (await guest.ask('/pictures/search/a.png')).body
    assert.equal(etag, `"${createHash('sha256').update('first').digest('base64url')}"`)
    for (const query of ['', '?node=grpc-node1']) {
      const { status } = await guest.upload('a.png', Buffer.from('second'), query, {
        'if-match': etag,
      })
      assert.equal(status, 412)
    }
    assert.equal((await room.teacher.ask('/pictures/download/a.png')).body, 'first')
    const key = { 'idempotency-key': 'key-of-the-teacher' }
    const { body } = await guest.upload('b.png', Buffer.from('b'), '?node=grpc-node1', key)
    assert.deepEqual(body.details, ['ACK', 'ACK', 'ACK'])
  })

  test('a guest’s upload with If-Match: "absent" commits under a new name, and replaces nothing', async () => {
    const { etag } = (await guest.ask('/pictures/search/a.png')).body
    for (const [name, tags, expected] of [
      ['absent.png', '*', 412],
      ['absent.png', '"absent"', 200],
      ['absent.png', '"absent"', 412],
      ['a.png', `"absent", ${etag}`, 412],
      ['a.png', '*', 412],
    ] as const) {
      const { status } = await guest.upload(name, Buffer.from(tags), '', { 'if-match': tags })
      assert.equal(status, expected, `${name} ${tags}`)
    }
    assert.equal((await room.teacher.ask('/pictures/download/a.png')).body, 'first')
  })

  test('a guest’s like heeds conditions as the teacher’s does', async () => {
    await room.teacher.upload('liked', Buffer.from('liked'))
    const { etag } = (await guest.ask('/pictures/search/liked')).body
    for (const caller of [guest, room.teacher]) {
      for (const [headers, expected] of [
        [{ 'if-match': '"other"' }, 412],
        [{ 'if-none-match': '*' }, 400],
        [{ 'if-match': etag }, 200],
        [{}, 200],
      ] as const) {
        const { status } = await caller.ask('/pictures/like/liked', { method: 'POST', headers })
        assert.equal(status, expected)
      }
    }
    assert.equal((await guest.ask('/pictures/search/liked')).body.likes, 4)
  })

  test('a guest’s call with a field in the address is refused', async () => {
    assert.equal((await guest.call('queue/AddTrack?title=Lost', { id: 'lost' })).status, 400)
    assert.equal((await guest.call('queue/GetQueue?_=1')).status, 200)
  })

  test('no route gives a guest what a file holds besides its pixels', NEEDS_SHARP, async () => {
    const secret = Buffer.from('where it was taken')
    const jpeg = await photo({ width: 800, height: 600 })
    const comment = Buffer.from([0xff, 0xfe, 0, secret.length + 2])
    const whole = Buffer.concat([jpeg.subarray(0, 2), comment, secret, jpeg.subarray(2)])
    // The second has a preview but no thumbnail, and the third is no picture.
    for (const [name, bytes] of Object.entries({ whole, cut: whole.subarray(0, 9000), secret })) {
      await room.teacher.upload(name, bytes)
      assert.match((await room.teacher.ask(`/pictures/download/${name}`)).body, /where it was/)
      for (const route of ['picture', 'download', 'thumbnail']) {
        for (const headers of [{}, { range: 'bytes=0-99' }]) {
          const answer = await guest.ask(`/pictures/${route}/${name}?node=grpc-node1`, { headers })
          assert.doesNotMatch(JSON.stringify(answer.body), /where it was/, `${route} ${name}`)
          assert.equal(answer.headers.get('content-type') === 'image/webp', name !== 'secret')
        }
        const headOf = async (method: string) => {
          const { status, headers } = await guest.ask(`/pictures/${route}/${name}`, { method })
          const named = ['content-type', 'content-length', 'content-disposition', 'etag']
          return [status, ...named.map((header) => headers.get(header))]
        }
        assert.deepEqual(await headOf('HEAD'), await headOf('GET'), `${route} ${name}`)
      }
    }
    const { headers } = await guest.ask('/pictures/download/whole')
    assert.match(`${headers.get('content-disposition')}`, /^attachment; filename="?whole\.webp/)
  })

  test('the gateway drops neither a body nor the other cluster’s header for retries', async () => {
    const post = async (caller: Caller, path: string, init: object) =>
      (await caller.ask(path, { method: 'POST', ...init })).status
    for (const caller of [guest, room.teacher]) {
      assert.equal(await post(caller, '/pictures/like/a.png', { body: 'node=grpc-node1' }), 400)
      assert.equal(
        await post(caller, '/pictures/like/a.png', { headers: { 'x-client-id': 'c' } }),
        400,
      )
      assert.equal(await post(caller, '/pictures/like/a.png', { body: '{}' }), 200)
      const vote = await caller.call(
        'queue/VoteTrack',
        { id: 'a', up: true },
        { 'idempotency-key': 'k' },
      )
      assert.equal(vote.status, 400)
    }
    assert.equal(await post(room.teacher, '/nodes/1/kill', { body: 'node=2' }), 400)
  })

  test('a part of a picture is refused through the gateway, and the whole is stored', async () => {
    const bytes = Buffer.alloc(2_000_000)
    for (const [name, caller] of Object.entries({ guest, teacher: room.teacher })) {
      const upload = (range: string) => caller.upload(name, bytes, '', { 'content-range': range })
      for (const range of ['bytes 0-1999999/4000000', 'bytes 2000000-3999999/4000000']) {
        const { status, body } = await upload(range)
        assert.deepEqual([status, body.code], [400, 'INVALID_ARGUMENT'], `${name}: ${range}`)
      }
      const { status, body } = await upload('bytes 0-1999999/2000000')
      assert.deepEqual([status, body.replaced], [200, false])
    }
  })

  test('no response to a guest reveals the teacher’s idempotency key or a localhost URL', async () => {
    const query = '?only=coordinator&requests=true'
    const own = await room.teacher.ask(`/pictures/participants${query}`)
    assert.match(JSON.stringify(own.body), /key-of-the-teacher/)
    for (const path of allPaths().filter((each) => !each.endsWith('/events'))) {
      const { body } = await guest.ask(path + query)
      assert.doesNotMatch(JSON.stringify(body), /key-of-the-teacher|localhost/, path)
    }
  })

  test('the guests’ and the teacher’s HTTP ports both answer 403 if the Host or Origin header names another site', async () => {
    for (const [caller, url] of [
      [guest, GUESTS],
      [room.teacher, TEACHER],
    ] as const) {
      for (const path of ['/', '/about', '/pictures/list']) {
        assert.equal(await statusOf(caller, url + path, 'GET', { host: 'other.example' }), 403)
      }
      const origin = 'http://other.example'
      for (const path of ['/api/queue/VoteTrack', '/pictures/like/a.png', '/nodes/1/kill']) {
        assert.equal(await statusOf(caller, url + path, 'POST', { origin }), 403)
      }
      assert.equal(await statusOf(caller, `${url}/events?cluster=1`, 'GET', { origin }), 403)
      assert.equal(
        await statusOf(caller, `${url}/pictures/like/a.png`, 'POST', { origin: url }),
        200,
      )
    }
  })

  test('another site may link to a picture, but not embed it or link to a backup', async () => {
    const from = (dest: string) => ({ 'sec-fetch-site': 'cross-site', 'sec-fetch-dest': dest })
    for (const [caller, url] of [
      [guest, GUESTS],
      [room.teacher, TEACHER],
    ] as const) {
      const status = (path: string, dest: string) =>
        statusOf(caller, url + path, 'HEAD', from(dest))
      // The file is no picture, so a guest's link passes this check and then finds no preview.
      assert.equal(
        await status('/pictures/download/a.png', 'document'),
        caller === guest ? 415 : 200,
      )
      assert.equal(await status('/pictures/download/a.png', 'image'), 403)
      for (const path of ['/backup', '/pictures/backup'])
        assert.equal(await status(path, 'document'), 403)
    }
  })

  test('the teacher can restart the Raft nodes even when all are dead, and a song that a guest added earlier is still queued', async () => {
    const command = (word: string, ids: readonly number[]) =>
      Promise.all(ids.map((id) => room.teacher.ask(`/nodes/${id}/${word}`, { method: 'POST' })))
    assert.equal((await guest.call('queue/AddTrack', { id: 'a', title: 'A' })).body.code, 'APPLIED')
    await command('kill', [1, 2, 3, 4, 5])
    const { body } = await guest.call('queue/AddTrack', { id: 'b', title: 'B' })
    assert.deepEqual([body.code, body.outcome], ['NOTHING_SENT', 'refused'])
    assert.equal((await guest.ask('/about')).body.guest, true)
    for (const { status } of await command('start', [1, 2, 3, 4, 5])) assert.equal(status, 200)
    await room.ready()
    assert.equal((await guest.call('queue/GetQueue')).body.total, '1')
  })
})
