import assert from 'node:assert/strict'
import { randomUUID } from 'node:crypto'
import { after, before, test } from 'node:test'
import { eventually } from '../../test/support/child.ts'
import { PictureCluster } from './cluster.ts'
import { MULTIPART, multipart, RawHttp } from './raw-http.ts'
import { assertUntouched } from './traces.ts'

/** As many uploads as are accepted at a time. */
const PLACES = 128

let cluster: PictureCluster
before(async () => {
  cluster = await PictureCluster.start({ env: { LOG_LEVEL: 'warn' } })
})
after(() => cluster.stop())

/** An upload that has sent its first half, and that the coordinator has begun to read. */
async function half(filename: string, key = randomUUID()) {
  const body = multipart([
    { disposition: `name="file"; filename="${filename}"`, bytes: 'x'.repeat(2000) },
  ])
  const http = await RawHttp.open(cluster.url)
  http.write(`POST /upload HTTP/1.1\r\nhost: x\r\n${MULTIPART}\r\nidempotency-key: ${key}\r\n`)
  http.write(`expect: 100-continue\r\ncontent-length: ${body.length}\r\n\r\n`)
  assert.equal((await http.answer())?.status, 100)
  http.write(body.subarray(0, 1000))
  return { http, rest: body.subarray(1000) }
}

test('uploads that trickle in byte by byte do not block other uploads', async () => {
  const slow = await Promise.all(Array.from({ length: PLACES }, () => half('slow.png')))
  const codes: unknown[] = []
  for (const { http } of slow) {
    http.answer('POST', 60_000).then(
      (answer) => answer && codes.push(answer.json['code']),
      () => 0,
    )
  }
  const trickle = setInterval(() => {
    for (const { http, rest } of slow) if (!http.closed) http.write(rest.subarray(0, 1))
  }, 1000)
  try {
    // For the first two seconds a slow upload is left alone. After that, one of them must make room.
    for (let more = 0; more < 6; more += 1) {
      await eventually('an upload is taken', async (see) => {
        return see(await cluster.upload('quick.png', 'bytes')).status === 200
      })
    }
    await eventually('the one that made room is told', (see) => see(codes).length > 0)
    assert.deepEqual(new Set(codes), new Set(['REQUEST_TIMEOUT']))
  } finally {
    clearInterval(trickle)
    for (const { http } of slow) http.close()
  }
  await assertUntouched(cluster, ['quick.png'])
  await cluster.deleteEverywhere('quick.png')
})

test('an upload that stalls for 3 s halfway still succeeds if the coordinator is not busy', async () => {
  const { http, rest } = await half('patient.png')
  await new Promise((resolve) => setTimeout(resolve, 3000))
  http.write(rest)
  assert.equal((await http.answer())?.status, 200)
  http.close()
  await cluster.deleteEverywhere('patient.png')
})

test('an upload that broke off can be repeated and is stored', async () => {
  for (const ending of ['breaks later', 'broke before'] as const) {
    const key = randomUUID()
    const { http } = await half('again.png', key)
    if (ending === 'broke before') http.close()
    const form = new FormData()
    form.set('file', new Blob(['x'.repeat(2000)]), 'again.png')
    const again = cluster.request('POST', '/upload', {
      body: form,
      headers: { 'idempotency-key': key },
    })
    if (ending === 'breaks later') setTimeout(() => http.close(), 500)
    const { status, body } = await again
    assert.deepEqual([status, body['status']], [200, 'COMMITTED'], ending)
    assert.equal((await cluster.holders('again.png')).length, 3)
    await cluster.deleteEverywhere('again.png')
  }
  await assertUntouched(cluster, [])
})
