import assert from 'node:assert/strict'
import { randomBytes } from 'node:crypto'
import { tmpdir } from 'node:os'
import { after, before, describe, test } from 'node:test'
import { setTimeout as sleep } from 'node:timers/promises'
import { createGunzip } from 'node:zlib'
import { request } from 'undici'
import { plain } from '../browser/png.ts'
import { needsSlowDisk, SlowDisk } from '../half-failures/slow-disk.ts'
import { eventually } from '../support/child.ts'
import { needsNamespaces } from './machine.ts'
import { GUESTS, LAPTOP, PHONES, Room } from './room.ts'

describe('concurrent load from a classroom of users', {
  skip: needsNamespaces || needsSlowDisk,
}, () => {
  let room: Room
  let disk: SlowDisk
  const phones = (count: number) => PHONES.slice(0, count).map((address) => room.guest(address))

  before(async () => {
    disk = new SlowDisk(tmpdir()) // it slows only the processes of this room
    room = await Room.open({ ...disk.environment, VOTE_TIMEOUT_MS: '3000', ACK_TIMEOUT_MS: '5000' })
  })
  after(() => room[Symbol.asyncDispose]())

  test('100 likes of one picture count once each, although each is sent twice', async () => {
    assert.equal((await room.teacher.upload('liked.png', plain(1))).status, 200)
    const likes = phones(100).map(async (guest, at) => {
      const init = { method: 'POST', headers: { 'idempotency-key': `like-${at}` } }
      const first = await guest.ask('/pictures/like/liked.png', init)
      assert.equal(first.status, 200, JSON.stringify(first.body))
      assert.equal((await guest.ask('/pictures/like/liked.png', init)).status, 200)
      return first.body.likes
    })
    assert.equal(new Set(await Promise.all(likes)).size, 100)
    const { body } = await room.teacher.ask('/pictures/like/liked.png', { method: 'POST' })
    assert.equal(body.likes, 101)
  })

  test('40 uploads of 1 MB to disks of 5 MB/s all commit', async (context) => {
    disk.crawl({ bytesPerSecond: 5_000_000 })
    context.after(() => disk.heal())
    const photo = Buffer.concat([plain(1), randomBytes(1_000_000)])
    const uploads = Promise.all(phones(40).map((guest, at) => guest.upload(`${at}.png`, photo)))
    // A vote that finds no free thread misses its timeout.
    let isUploading = true
    void Promise.allSettled([uploads]).then(() => {
      isUploading = false
    })
    while (isUploading) {
      const { status, body } = await room.teacher.ask('/pictures/like/liked.png', {
        method: 'POST',
      })
      assert.equal(status, 200, JSON.stringify(body))
    }
    for (const { status, body } of await uploads) assert.equal(status, 200, JSON.stringify(body))
    const { headers } = await room.teacher.ask('/pictures/download/39.png')
    assert.equal(Number(headers.get('content-length')), photo.length)
  })

  test('when 100 phones watch live queue updates, each receives under 2 kB of gzipped data per upvote; a client without gzip is updated too', async (context) => {
    const watch = async ({ agent }: Room['teacher'], encoding: string) => {
      const options = { dispatcher: agent, headers: { 'accept-encoding': encoding } }
      const { body } = await request(`${GUESTS}/events?cluster=1`, options)
      context.after(() => body.destroy())
      const seen = { bytes: 0, applied: 0 }
      body
        .on('error', () => undefined)
        .on('data', (chunk) => {
          seen.bytes += chunk.length
        })
      const text = encoding === 'gzip' ? body.pipe(createGunzip()) : body
      text.on('data', (chunk) => {
        for (const [, index] of String(chunk).matchAll(/"lastApplied":(\d+)/g)) {
          seen.applied = Math.max(seen.applied, Number(index))
        }
      })
      return seen
    }
    await room.teacher.call('queue/AddTrack', { id: 'hit', title: 'Hit' })
    const program = await watch(room.guest(), 'identity')
    const watchers = await Promise.all(phones(100).map((guest) => watch(guest, 'gzip')))
    const votes = []
    while (votes.length < 100) {
      votes.push(room.teacher.call('queue/VoteTrack', { id: 'hit', up: true }))
      await sleep(200)
    }
    for (const { status } of await Promise.all(votes)) assert.equal(status, 200)
    await eventually('all have seen the votes', (see) =>
      [program, ...watchers].every(({ applied }) => see(applied) > votes.length),
    )
    const most = Math.max(...watchers.map(({ bytes }) => bytes))
    context.diagnostic(`a phone got ${most} bytes, and the program ${program.bytes}`)
    assert(most < (votes.length / 5) * 10_000, `${most} bytes`)
  })

  test('the terminal and /about report when the host loses the IP address that guests connect to, and when it is back', async () => {
    const warning = async () => (await room.teacher.ask('/about')).body.room.warning
    const says = (text: string) => eventually(text, (see) => see(room.output).includes(text))
    room.laptop.ip(`address del ${LAPTOP}/24 dev wifi`)
    assert.match(await warning(), /no longer has the address/)
    await says('no longer has the address')
    room.laptop.ip(`address add ${LAPTOP}/24 dev wifi`)
    assert.equal(await warning(), null)
    await says(`The room is at ${GUESTS} again.`)
    assert.equal((await room.guest().ask('/about')).status, 200)
  })
})
