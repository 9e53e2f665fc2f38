import assert from 'node:assert/strict'
import { randomBytes } from 'node:crypto'
import { tmpdir } from 'node:os'
import { after, before, describe, test } from 'node:test'
import { plain } from '../browser/png.ts'
import { needsSlowDisk, SlowDisk } from '../half-failures/slow-disk.ts'
import { needsNamespaces } from './machine.ts'
import { PHONES, Room } from './room.ts'

describe('a whole class at once', { skip: needsNamespaces || needsSlowDisk }, () => {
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
})
