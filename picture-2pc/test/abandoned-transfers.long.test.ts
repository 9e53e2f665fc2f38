import assert from 'node:assert/strict'
import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { request } from 'node:http'
import { after, before, test } from 'node:test'
import { PictureCluster } from './cluster.ts'

/** A Node.js server ends a connection after 1,000 reset streams, plus 33 a second. */
const TIMES = 2500
const LARGE = randomBytes(24 * 1024 * 1024)

let cluster: PictureCluster
before(async () => {
  const env = { LOG_LEVEL: 'warn', VOTE_TIMEOUT_MS: '20000' }
  cluster = await PictureCluster.start({ participants: 1, env })
  const pictures = { large: LARGE, medium: randomBytes(400_000), small: 'bytes' }
  for (const [name, bytes] of Object.entries(pictures)) {
    assert.equal((await cluster.upload(name, bytes)).status, 200)
  }
})
after(() => cluster.stop())

/** Does `action` many times, while another client likes a picture and a slow one is in the middle of a download. */
async function disturbsNobody(action: () => Promise<unknown>): Promise<void> {
  const slow = await fetch(`${cluster.url}/download/large`)
  let left = TIMES
  const likes = async () => {
    while (left > 0) {
      const { status, body } = await cluster.like('small')
      assert.equal(status, 200, JSON.stringify(body))
    }
  }
  const actions = async () => {
    while (left-- > 0) await action()
  }
  try {
    await Promise.all([likes(), ...Array.from({ length: 32 }, actions)])
  } finally {
    left = 0
  }
  assert.ok(LARGE.equals(Buffer.from(await slow.arrayBuffer())))
}

/** Hangs up as soon as the answer begins. */
async function abandon(method: string, path: string): Promise<void> {
  const asking = request(cluster.url + path, { method }).end()
  const [{ statusCode }] = await once(asking, 'response')
  asking.destroy()
  assert.equal(statusCode, 200)
}

test('likes and a slow download still succeed while many other downloads run concurrently', () =>
  disturbsNobody(async () => assert.equal((await cluster.get('/download/small')).status, 200)))

test('HEAD requests and abandoned downloads do not affect other requests', () => {
  let count = 0
  return disturbsNobody(() => abandon(count++ % 2 === 0 ? 'HEAD' : 'GET', '/download/medium'))
})

/** Sends the beginning of an upload, and resolves when the coordinator works on it. */
async function beginUpload(filename: string) {
  const headers = { 'content-type': 'multipart/form-data; boundary=B', expect: '100-continue' }
  const upload = request(`${cluster.url}/upload`, { method: 'POST', headers })
  upload.on('error', () => undefined)
  await once(upload, 'continue')
  upload.write(`--B\r\ncontent-disposition: form-data; name="file"; filename="${filename}"\r\n\r\n`)
  await new Promise((sent) => upload.write(Buffer.alloc(8192), sent))
  await cluster.get('/health')
  return upload
}

test('abandoned uploads do not affect other requests', async () => {
  const slow = await beginUpload('slow')
  const answered = once(slow, 'response')
  const sending = setInterval(() => slow.write(Buffer.alloc(8192)), 100)
  await disturbsNobody(async () => (await beginUpload('abandoned')).destroy()).finally(() =>
    clearInterval(sending),
  )
  slow.end('\r\n--B--\r\n')
  assert.equal((await answered)[0].statusCode, 200)
})
