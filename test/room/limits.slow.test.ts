import assert from 'node:assert/strict'
import { randomBytes, randomUUID } from 'node:crypto'
import { once } from 'node:events'
import type { Socket } from 'node:net'
import { after, before, describe, test } from 'node:test'
import { setTimeout as sleep } from 'node:timers/promises'
import { fetch } from 'undici'
import { SONGS, SPARE_CONNECTIONS, UPLOAD_BYTES } from '../../cli/gateway/guest-limits.ts'
import { SseParser } from '../../common/web/model/sse-parser.ts'
import { plain } from '../browser/png.ts'
import { eventually } from '../support/child.ts'
import { needsNamespaces } from './machine.ts'
import { type Caller, GUESTS, LAPTOP, PHONES, Room } from './room.ts'

const MIB = 1024 * 1024

describe('the limits on guests in classroom mode', { skip: needsNamespaces }, () => {
  let room: Room

  before(async () => {
    // A hundred uploads at once take their time on a small machine.
    room = await Room.open({
      VOTE_TIMEOUT_MS: '60000',
      ACK_TIMEOUT_MS: '60000',
      REQUEST_TIMEOUT_MS: '14000',
    })
  })
  after(() => room[Symbol.asyncDispose]())

  /**
   * Opens a stream as a page does. The gateway ends all streams when it leaves a node that is slow to answer, as nodes on a busy
   * machine are. Then a page reconnects, and gets another feed. Any other end is a fault.
   */
  async function watch({ agent }: Caller, path: string, signal: AbortSignal) {
    const stream = { path, node: '', feed: '', lacks: ['snapshot', 'status'], fault: '' }
    const open = async () => {
      const { status, body } = await fetch(GUESTS + path, { dispatcher: agent, signal })
      assert.equal(status, 200)
      return body ?? assert.fail()
    }
    const read = async (body: AsyncIterable<Uint8Array>) => {
      const parser = new SseParser()
      for await (const bytes of body) {
        if (stream.lacks.length === 0) continue
        for (const { id, data } of parser.push(Buffer.from(bytes).toString())) {
          const { kind, node } = JSON.parse(data)
          stream.lacks = stream.lacks.filter((each) => each !== kind)
          if (kind !== 'hello') continue
          const feed = id.split('-')[0]
          if (feed === stream.feed) stream.fault = 'it has ended, although its feed went on'
          Object.assign(stream, { node, feed })
        }
      }
    }
    const follow = async (body: AsyncIterable<Uint8Array>): Promise<void> => {
      // The stream of a viewer that is behind is cut off instead of ended.
      await read(body).catch(() => undefined)
      stream.lacks = ['snapshot', 'status']
      await sleep(1000, undefined, { signal })
      return follow(await open())
    }
    follow(await open()).catch((error) => (stream.fault = `it has ended for good: ${error}`))
    return stream
  }

  const bringsEvents = ({ lacks, fault }: Awaited<ReturnType<typeof watch>>) =>
    lacks.length === 0 && fault === ''

  /** Everything that a guest does, without a second attempt. */
  async function visit(guest: Caller, name: string, photo: Uint8Array, signal: AbortSignal) {
    const streams = [
      await watch(guest, '/events?cluster=1', signal),
      await watch(guest, '/pictures/events?cluster=1', signal),
    ]
    const session = { 'x-client-id': randomUUID(), 'x-answer': 'brief' }
    const answers = [
      await guest.ask('/about'),
      await guest.call(
        'queue/AddTrack',
        { id: name, title: name },
        { ...session, 'x-request-id': '1' },
      ),
      await guest.call(
        'queue/VoteTrack',
        { id: name, up: true },
        { ...session, 'x-request-id': '2' },
      ),
      await guest.call('queue/GetQueue'),
      await guest.upload(name, photo, '', { 'idempotency-key': name }),
      await guest.ask(`/pictures/like/${name}`, { method: 'POST' }),
      await guest.ask('/pictures/list'),
      await guest.ask(`/pictures/picture/${name}`),
    ]
    for (const { status, body } of answers) assert.equal(status, 200, JSON.stringify(body))
    await eventually('its streams bring events', (see) => see(streams).every(bringsEvents))
  }

  for (const [where, addressOf] of [
    ['each with its own address', (at: number) => PHONES[at]],
    ['behind one address', () => PHONES[0]],
  ] as const) {
    test(`100 phones that browse and upload at the same time stay within the limits on guests, ${where}`, async (context) => {
      const end = new AbortController()
      context.after(() => end.abort())
      const photo = Buffer.concat([plain(1), randomBytes(MIB)])
      const phones = Array.from({ length: 100 }, (_, at) => room.guest(addressOf(at)))
      await Promise.all(
        phones.map((guest) => visit(guest, `${randomUUID()}.png`, photo, end.signal)),
      )
      await Promise.all(phones.map(({ agent }) => agent.destroy()))
    })
  }

  test('a guest who exhausts its own limits leaves capacity for the others', async (context) => {
    const head = (line: string, more = '') => `${line} HTTP/1.1\r\nHost: ${LAPTOP}\r\n${more}\r\n`
    const begun = (type: string) => `Content-Type: ${type}\r\nContent-Length: 1000\r\n`
    const unfinished = [
      head('GET /events?cluster=1'),
      head('POST /pictures/upload', begun('multipart/form-data; boundary=b')),
      head('POST /api/queue/VoteTrack', begun('application/json')),
    ]
    const sockets: Socket[] = []
    const end = new AbortController()
    context.after(() => {
      end.abort()
      for (const socket of sockets) socket.destroy()
    })
    let refused = 0
    for (let at = 0; at < 2 * SPARE_CONNECTIONS; at += 1) {
      const socket = await room.phones.connect(LAPTOP, 18080, PHONES[100]).catch(() => null)
      socket?.on('error', () => undefined).resume()
      socket?.once('close', () => (refused += Number(socket.bytesRead === 0)))
      socket?.write(unfinished[at % unfinished.length] ?? '')
      if (socket === null) refused += 1
      else sockets.push(socket)
    }
    await eventually('connections are refused', (see) => see(refused) > SPARE_CONNECTIONS / 2)
    await visit(room.guest(PHONES[1]), 'meanwhile.png', plain(2), end.signal)
  })

  test('a guest cannot exceed its song quota, and other guests can still add songs', async () => {
    const add = (guest: Caller, count: number) =>
      guest.call('queue/AddTracks', {
        tracks: Array.from({ length: count }, () => ({ id: randomUUID(), title: 'A' })),
      })
    const [greedy, next] = [room.guest(PHONES[100]), room.guest(PHONES[2])]
    for (let sent = 0; sent < SONGS; sent += 500) assert.equal((await add(greedy, 500)).status, 200)
    assert.equal((await add(greedy, 500)).body.code, 'ALLOWANCE_USED')
    assert.equal((await add(next, 500)).status, 200)
  })

  test('a guest cannot exceed its upload quota, and other guests can still upload', async () => {
    const [greedy, next] = [room.guest(PHONES[100]), room.guest(PHONES[2])]
    const photo = Buffer.alloc(30 * MIB)
    const began = performance.now()
    let sent = 0
    // All but the first are aborted, so that the disk of this machine stays free. Their bytes count too.
    while ((await greedy.upload('large.png', photo)).status !== 429) {
      sent += photo.length
      assert.ok(sent <= UPLOAD_BYTES * (1 + (performance.now() - began) / 3_600_000))
    }
    assert.ok(sent > UPLOAD_BYTES - 2 * photo.length)
    assert.equal((await next.upload('next.png', photo)).status, 200)
    const socket = await room.phones.connect(LAPTOP, 18080, PHONES[100])
    socket.write(
      `POST /pictures/upload HTTP/1.1\r\nHost: ${LAPTOP}\r\nTransfer-Encoding: chunked\r\n\r\n`,
    )
    assert.match(String(await once(socket, 'data')), /^HTTP\/1.1 411 /)
    socket.destroy()
  })

  test('if the node of a stream stalls, a guest gets the stream of another node', async (context) => {
    const end = new AbortController()
    context.after(() => end.abort())
    const stream = await watch(room.guest(PHONES[3]), '/events?cluster=1', end.signal)
    await eventually('it brings events', (see) => bringsEvents(see(stream)))
    const { node } = stream
    assert.equal((await room.teacher.ask(`/nodes/${node}/pause`, { method: 'POST' })).status, 200)
    await eventually('it has moved', (see) => bringsEvents(see(stream)) && stream.node !== node)
  })
})
