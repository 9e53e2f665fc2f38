import assert from 'node:assert/strict'
import { cpSync, mkdirSync, readdirSync, symlinkSync } from 'node:fs'
import { join, relative } from 'node:path'
import { after, before, test } from 'node:test'
import { removeFolder, temporaryFolder } from '../../test/support/leftovers.ts'
import { PictureCluster, SHIPPED } from './cluster.ts'
import { blackPngWithGamma, oddPictures, pngOfSize } from './odd-pictures.ts'
import { NEEDS_SHARP, photo, sharp } from './photos.ts'

const PATIENT = { VOTE_TIMEOUT_MS: '20000', ACK_TIMEOUT_MS: '20000' }

let cluster: PictureCluster

before(async () => {
  cluster = await PictureCluster.start({ env: PATIENT })
})

after(() => cluster?.stop())

/** The dimensions of a thumbnail, and the colours of two of its corners. */
async function looks(path: string): Promise<string> {
  const response = await fetch(`${cluster.url}/thumbnail/${path}`)
  const bytes = Buffer.from(await response.arrayBuffer())
  assert.equal(response.headers.get('content-type'), 'image/webp', bytes.toString('latin1', 0, 300))
  assert.ok(bytes.length <= 24 * 1024, `${bytes.length} bytes`)
  const { data, info } = await sharp(bytes).raw().toBuffer({ resolveWithObject: true })
  const colour = (pixel: number) => {
    const [, green = 0, blue = 0] = data.subarray(pixel * info.channels)
    return blue > green ? 'blue' : 'green'
  }
  const [topRight, bottomLeft] = [info.width - 1, (info.height - 1) * info.width]
  return `${info.width}x${info.height} ${colour(topRight)} over ${colour(bottomLeft)}`
}

async function refusal(path: string): Promise<unknown[]> {
  const { status, body } = await cluster.get(`/thumbnail/${path}`)
  return [status, body['code']]
}

test(
  'a photo of camera size gets a small thumbnail that is the right way up',
  NEEDS_SHARP,
  async () => {
    await cluster.upload('wide.jpg', await photo())
    await cluster.upload('turned.jpg', await photo({ width: 3000, height: 4000, isRotated: true }))
    assert.equal(await looks('wide.jpg'), '427x320 blue over green')
    assert.equal(await looks('turned.jpg'), '320x427 blue over green')
  },
)

test(
  'every image type that GET /picture serves inline has a thumbnail, and a small picture is not enlarged',
  NEEDS_SHARP,
  async () => {
    for (const format of ['png', 'gif', 'webp', 'avif'] as const) {
      await cluster.upload(format, await photo({ width: 64, height: 48, format }))
      assert.equal(await looks(format), '64x48 blue over green', format)
    }
  },
)

test(
  'thumbnails: non-images and broken pictures are rejected without affecting other pictures',
  NEEDS_SHARP,
  async () => {
    const whole = await photo({ width: 800, height: 400 })
    await cluster.upload('drawing.png', '<svg xmlns="http://www.w3.org/2000/svg"/>')
    await cluster.upload('stub.jpg', whole.subarray(0, 30))
    await cluster.upload('whole.jpg', whole)
    assert.deepEqual(await refusal('drawing.png'), [415, 'NOT_AN_IMAGE'])
    assert.deepEqual(await refusal('stub.jpg'), [422, 'NO_THUMBNAIL'])
    assert.deepEqual(await refusal('none.jpg'), [404, 'FILE_NOT_FOUND'])
    assert.equal((await refusal('whole.jpg?node=other'))[1], 'UNKNOWN_NODE')
    assert.equal(await looks('whole.jpg'), '640x320 blue over green')
  },
)

/** Where a request for the thumbnail is sent, or else its status. */
async function answerTo(name: string, bytes: Buffer): Promise<string | number> {
  await cluster.upload(name, bytes)
  const response = await fetch(`${cluster.url}/thumbnail/${name}`, { redirect: 'manual' })
  await response.arrayBuffer()
  return response.status === 307 ? String(response.headers.get('location')) : response.status
}

test(
  'thumbnails: a request is redirected to the full picture if the image library would render its thumbnail wrongly',
  NEEDS_SHARP,
  async () => {
    const { matched, unmatched, disputed } = await oddPictures()
    for (const [name, bytes] of Object.entries({ ...matched, ...unmatched, ...disputed })) {
      assert.equal(
        await answerTo(name, bytes),
        name in unmatched ? `../picture/${name}` : 200,
        name,
      )
    }
  },
)

test(
  'if no thumbnail can be made, the request is redirected to the original picture, unless that exceeds 50 million pixels',
  NEEDS_SHARP,
  async () => {
    assert.equal(await answerTo('most.png', pngOfSize(10_000, 5000)), '../picture/most.png')
    assert.equal(await answerTo('more.png', pngOfSize(10_000, 5001)), 422)
    assert.equal(await answerTo('dark.png', blackPngWithGamma(100, 50)), '../picture/dark.png')
    assert.equal(await answerTo('huge.png', blackPngWithGamma(10_000, 5001)), 200)
    assert.equal(await answerTo('bomb.png', pngOfSize(65_536, 65_536)), 422)
  },
)

test(
  'a thumbnail’s ETag stays valid after a like, but not after the picture is replaced or deleted',
  NEEDS_SHARP,
  async () => {
    await cluster.upload('a.jpg', await photo({ width: 40, height: 20 }))
    const { headers } = await cluster.get('/thumbnail/a.jpg')
    assert.equal(headers.get('cache-control'), 'private, no-cache')
    const revalidate = async () => {
      const conditions = { 'if-none-match': headers.get('etag') ?? '' }
      return (await cluster.request('GET', '/thumbnail/a.jpg', { headers: conditions })).status
    }
    await cluster.like('a.jpg')
    assert.equal(await revalidate(), 304)
    await cluster.upload('a.jpg', await photo({ width: 20, height: 40 }))
    assert.equal(await revalidate(), 200)
    await cluster.upload('a.jpg', await photo({ width: 32, height: 32 }), 'grpc-node2')
    assert.match(await looks('a.jpg'), /^20x40/)
    assert.match(await looks('a.jpg?node=grpc-node2'), /^32x32/)
    await cluster.deleteEverywhere('a.jpg')
    assert.equal(await revalidate(), 404)
  },
)

test('thumbnails are made while a participant is down', NEEDS_SHARP, async () => {
  await cluster.upload('kept.jpg', await photo({ width: 48, height: 24 }))
  await cluster.participant('grpc-node1').end('SIGKILL')
  assert.match(await looks('kept.jpg'), /^48x24/)
  assert.deepEqual(await refusal('kept.jpg?node=grpc-node1'), [503, 'UNREACHABLE'])
  assert.deepEqual(await cluster.coordinator.end('SIGTERM'), { code: 0, signal: null })
})

test('thumbnails: without the sharp library, the original is served instead, and still requires the token', async (t) => {
  const build = join(import.meta.dirname, '../..')
  const root = join(build, '..')
  const copy = temporaryFolder('without-sharp-')
  t.after(() => removeFolder(copy))
  for (const folder of ['common', 'picture-2pc']) {
    cpSync(join(build, folder), join(copy, 'dist', folder), { recursive: true })
  }
  cpSync(join(root, 'package.json'), join(copy, 'package.json'))
  symlinkSync(join(root, 'protos'), join(copy, 'protos'), 'junction')
  mkdirSync(join(copy, 'node_modules'))
  for (const name of readdirSync(join(root, 'node_modules'))) {
    if (name === 'sharp' || name.startsWith('.')) continue
    symlinkSync(join(root, 'node_modules', name), join(copy, 'node_modules', name), 'junction')
  }
  const token = 'a-token-that-is-long-enough'
  await using bare = await PictureCluster.start({
    participants: 1,
    env: { ...PATIENT, API_TOKEN: token },
    coordinatorMain: relative(build, join(copy, 'dist', SHIPPED.coordinatorMain)),
  })
  const headers = { authorization: `Bearer ${token}` }
  const body = new FormData()
  body.set('file', new Blob(['GIF89a original']), '100% a?.gif')
  assert.equal((await bare.request('POST', '/upload', { headers, body })).status, 200)
  const path = `/thumbnail/${encodeURIComponent('100% a?.gif')}?node=grpc-node1`
  assert.equal((await bare.get(path)).status, 401)
  assert.deepEqual((await bare.request('GET', path, { headers })).body, { text: 'GIF89a original' })
  await bare.coordinator.line(/the originals are shown: Cannot find package 'sharp'/)
})
