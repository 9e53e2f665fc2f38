import assert from 'node:assert/strict'
import { execFile, spawnSync } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { readdir, readFile, stat, writeFile } from 'node:fs/promises'
import { type IncomingMessage, request } from 'node:http'
import { join } from 'node:path'
import { buffer } from 'node:stream/consumers'
import { after, before, test } from 'node:test'
import { promisify } from 'node:util'
import { NO_VOTE_TIMEOUT, PictureCluster } from './cluster.ts'

const gif = (size: number) => Buffer.concat([Buffer.from('GIF89a'), randomBytes(size - 6)])
const SIZE = 300_000
const PICTURE = gif(SIZE)
const ROUTES = ['/picture', '/download']

let cluster: PictureCluster
before(async () => {
  cluster = await PictureCluster.start({
    participants: 2,
    env: { ...NO_VOTE_TIMEOUT, LOG_LEVEL: 'warn' },
  })
  assert.equal((await cluster.upload('a.gif', PICTURE)).status, 200)
})
after(() => cluster.stop())

async function ask(path: string, headers: Record<string, string> = {}, method = 'GET') {
  const asking = request(cluster.url + path, { method, headers }).end()
  const [answer] = (await once(asking, 'response')) as [IncomingMessage]
  return { status: answer.statusCode, headers: answer.headers, body: await buffer(answer) }
}

test('a range response has the requested bytes, and the type and ETag of the whole picture', async () => {
  const { etag } = (await ask('/picture/a.gif')).headers
  for (const route of ROUTES) {
    for (const [range, start, end] of [
      ['0-0', 0, 1],
      ['65535-131072', 65_535, 131_073],
      ['100000-', 100_000, SIZE],
      ['-10', SIZE - 10, SIZE],
      ['-999999', 0, SIZE],
    ] as const) {
      const { status, headers, body } = await ask(`${route}/a.gif`, { range: `bytes=${range}` })
      assert.deepEqual(
        [status, headers['content-range'], headers['content-type'], headers.etag],
        [206, `bytes ${start}-${end - 1}/${SIZE}`, 'image/gif', etag],
      )
      assert.ok(body.equals(PICTURE.subarray(start, end)), range)
    }
  }
})

test('a Range that starts past the end of the picture gets 416; Range is ignored if it has several ranges or comes with HEAD', async () => {
  for (const route of ROUTES) {
    const { status, headers, body } = await ask(`${route}/a.gif`, { range: `bytes=${SIZE}-` })
    assert.deepEqual(
      [status, headers['content-range'], headers['content-disposition']],
      [416, `bytes */${SIZE}`, undefined],
    )
    assert.equal(JSON.parse(String(body)).code, 'RANGE_NOT_SATISFIABLE')
    const several = await ask(`${route}/a.gif`, { range: 'bytes=0-1,5-6' })
    assert.deepEqual([several.status, several.body.equals(PICTURE)], [200, true])
    const head = await ask(`${route}/a.gif`, { range: 'bytes=0-1' }, 'HEAD')
    assert.deepEqual(
      [head.status, head.headers['content-length'], head.headers['accept-ranges']],
      [200, String(SIZE), 'bytes'],
    )
  }
})

test('after a picture is replaced, a range request with the old ETag gets the whole new picture (If-Range) or 412 (If-Match)', async () => {
  for (const route of ROUTES) {
    const path = `${route}/b.gif`
    const range = 'bytes=10-'
    await cluster.upload('b.gif', gif(100))
    const { etag = '' } = (await ask(path)).headers
    const statusWith = async (name: string, value: string) =>
      (await ask(path, { range, [name]: value })).status
    assert.equal(await statusWith('if-range', etag), 206)
    assert.equal(await statusWith('if-match', etag), 206)
    assert.equal(await statusWith('if-none-match', etag), 304)
    assert.equal(await statusWith('if-range', `W/${etag}`), 200)
    assert.equal(await statusWith('if-range', new Date().toUTCString()), 200)
    const other = gif(100)
    await cluster.upload('b.gif', other)
    const { status, body } = await ask(path, { range, 'if-range': etag })
    assert.deepEqual([status, body], [200, other])
    assert.equal((await ask(path, { range: 'bytes=500-', 'if-range': etag })).status, 200)
    assert.equal(await statusWith('if-match', etag), 412)
  }
})

test('a matching If-None-Match gets 304 even with the Cache-Control: no-cache header that fetch() adds', async () => {
  const { etag = '' } = (await ask('/picture/a.gif')).headers
  for (const route of ROUTES) {
    const answer = await fetch(`${cluster.url}${route}/a.gif`, {
      headers: { 'if-none-match': etag },
    })
    assert.equal(answer.status, 304, route)
  }
})

test('If-None-Match does not turn the 404 of a missing picture or the 415 of a non-image into a 304', async () => {
  const any = { 'if-none-match': '*' }
  const { etag = '' } = (await ask('/picture/a.gif')).headers
  for (const route of ROUTES) {
    assert.equal((await ask(`${route}/a.gif`, any)).status, 304)
    for (const headers of [any, { 'if-none-match': etag }, { range: 'bytes=0-' }]) {
      assert.equal((await ask(`${route}/missing.gif`, headers)).status, 404)
    }
  }
  await cluster.upload('text.gif', 'no image')
  assert.equal((await ask('/picture/text.gif', any)).status, 415)
})

test('a range request is never served from a damaged copy, even if the damage is outside the range', async () => {
  const picture = gif(200_001)
  await cluster.upload('c.gif', picture)
  const folder = join(cluster.folder, 'grpc-node1')
  for (const name of await readdir(folder, { recursive: true })) {
    const path = join(folder, name)
    if ((await stat(path).catch(() => null))?.size !== picture.length) continue
    await writeFile(path, Buffer.from(picture).fill(0, 200_000 - 16))
  }
  const range = { range: 'bytes=0-99' }
  const { headers, body } = await ask('/download/c.gif', range)
  assert.deepEqual([headers['x-picture-node'], body], ['grpc-node2', picture.subarray(0, 100)])
  const alone = await ask('/download/c.gif?node=grpc-node1', range)
  assert.equal(JSON.parse(String(alone.body)).code, 'DAMAGED_PICTURE')
})

const skip = spawnSync('curl', ['--version']).status !== 0 && 'needs curl'

test('curl -C - resumes a download', { skip }, async () => {
  const file = join(cluster.folder, 'resumed.gif')
  for (const route of ROUTES) {
    await writeFile(file, PICTURE.subarray(0, 123_456))
    const options = ['-sS', '--noproxy', '*', '-C', '-', '-o', file, '-w', '%{size_download}']
    const { stdout } = await promisify(execFile)('curl', [
      ...options,
      `${cluster.url}${route}/a.gif`,
    ])
    assert.equal(Number(stdout), SIZE - 123_456)
    assert.ok(PICTURE.equals(await readFile(file)))
  }
})
