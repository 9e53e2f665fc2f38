import assert from 'node:assert/strict'
import { after, before, test } from 'node:test'
import { PictureCluster } from './cluster.ts'

let cluster: PictureCluster
before(async () => {
  cluster = await PictureCluster.start()
})
after(() => cluster.stop())

/** Uploads a picture; with `headers`, for example only if there is none of this name. */
function upload(name: string, text: string, headers: Record<string, string> = {}, query = '') {
  const body = new FormData()
  body.set('file', new Blob([text]), name)
  return cluster.request('POST', `/upload${query}`, { body, headers })
}

const NEW = { 'if-none-match': '*' }

async function textOf(name: string): Promise<string> {
  return (await fetch(`${cluster.url}/download/${name}`)).text()
}

test('an upload’s response says whether it overwrote an existing picture, and an idempotent retry says the same', async () => {
  assert.equal((await upload('image.jpg', 'one')).body['replaced'], false)
  const key = { 'idempotency-key': 'second' }
  assert.equal((await upload('image.jpg', 'two', key)).body['replaced'], true)
  await cluster.coordinator.end('SIGKILL')
  cluster.coordinator.start()
  await cluster.ready()
  assert.equal((await upload('image.jpg', 'two', key)).body['replaced'], true)
  for (const query of ['?node=grpc-node1', '?node=grpc-node1&node=grpc-node2']) {
    assert.equal((await upload('image.jpg', 'three', {}, query)).body['replaced'], true)
    assert.equal((await upload(`${query.length}.jpg`, 'x', {}, query)).body['replaced'], false)
  }
})

test('an upload with If-None-Match: * gets 412 if the picture exists, whether it goes through 2PC or to a single node', async () => {
  assert.equal((await upload('kept.jpg', 'one', NEW)).status, 200)
  const refused = await upload('kept.jpg', 'two', NEW)
  assert.deepEqual([refused.status, refused.body['status']], [412, 'ABORTED'])
  assert.match(JSON.stringify(refused.body['votes']), /PICTURE_EXISTS/)
  const alone = await upload('kept.jpg', 'two', NEW, '?node=grpc-node2')
  assert.deepEqual([alone.status, alone.body['code']], [412, 'PICTURE_EXISTS'])
  for (const value of ['"*"', '"etag"', 'W/"x"']) {
    assert.equal((await upload('kept.jpg', 'two', { 'if-none-match': value })).status, 400, value)
  }
  assert.equal(await textOf('kept.jpg'), 'one')
})

test('of many concurrent uploads of the same new filename with If-None-Match: *, at most one succeeds', async () => {
  for (let round = 0; round < 5; round += 1) {
    const name = `race-${round}.jpg`
    const answers = await Promise.all(
      Array.from({ length: 8 }, (_, index) => upload(name, `text ${index}`, NEW)),
    )
    const stored = answers.flatMap(({ status }, index) => (status === 200 ? [`text ${index}`] : []))
    assert.ok(stored.length <= 1, stored.join())
    if (stored.length === 0) assert.equal((await upload(name, 'text', NEW)).status, 200)
    else assert.equal(await textOf(name), stored[0])
  }
})

test('an upload that is not an image is stored, and the response says that it cannot be displayed', async () => {
  const { status, body } = await upload('fake.png', 'This is a text.')
  assert.deepEqual([status, body['success'], body['can_be_shown']], [200, true, false])
  assert.equal(await textOf('fake.png'), 'This is a text.')
  const chosen = await upload('fake.png', 'This is a text.', {}, '?node=grpc-node1')
  assert.equal(chosen.body['can_be_shown'], false)
  assert.equal((await upload('real.gif', 'GIF89a\x01\0\x01\0\0\0\0;')).body['can_be_shown'], true)
})
