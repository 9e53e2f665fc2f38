// Guests get only previews, so each picture that a browser shows needs one.
import assert from 'node:assert/strict'
import { createHash } from 'node:crypto'
import { after, before, describe, test } from 'node:test'
import { NO_VOTE_TIMEOUT, PictureCluster } from './cluster.ts'
import { NEEDS_SHARP, photo, sharp } from './photos.ts'

let cluster: PictureCluster

/** What the preview of these bytes is. It never has metadata. */
async function previewOf(bytes: Uint8Array) {
  await cluster.upload('p', bytes)
  const answer = await fetch(`${cluster.url}/preview/p`, { redirect: 'error' })
  const webp = Buffer.from(await answer.arrayBuffer())
  assert.equal(answer.status, 200, String(webp))
  const { width, height, pages = 1, exif, xmp, icc } = Object(await sharp(webp).metadata())
  assert.deepEqual([exif, xmp, icc], [undefined, undefined, undefined])
  return [width, height, pages]
}

function animation(width: number, height: number): Promise<Buffer> {
  const frames = Buffer.concat([0, 120, 250].map((grey) => Buffer.alloc(width * height * 3, grey)))
  const raw = { width, height: 3 * height, channels: 3, pageHeight: height }
  return sharp(frames, { raw }).toFormat('gif', { effort: 1 }).toBuffer()
}

/** A GIF whose first frame is the whole screen. The others are that frame again, so the file stays small. */
async function screencast(frames: number): Promise<Buffer> {
  const raw = { width: 1920, height: 1080, channels: 1 }
  const gif = await sharp(Buffer.alloc(1920 * 1080, 99), { raw })
    .toFormat('gif', { effort: 1 })
    .toBuffer()
  const control = gif.indexOf(Buffer.from([0x21, 0xf9, 4]))
  const frame = gif.subarray(control, -1)
  return Buffer.concat([gif.subarray(0, control), ...Array(frames).fill(frame), gif.subarray(-1)])
}

describe('previews', NEEDS_SHARP, () => {
  before(async () => {
    cluster = await PictureCluster.start({ participants: 1, env: NO_VOTE_TIMEOUT })
  })
  after(() => cluster.stop())

  test('a photo is upright and has at most 2,048 pixels a side', async () => {
    const rotated = await photo({ width: 2250, height: 3000, isRotated: true })
    assert.deepEqual(await previewOf(rotated), [1536, 2048, 1])
    assert.deepEqual(await previewOf(await photo({ width: 2560, height: 1440 })), [2048, 1152, 1])
  })

  test('a long screenshot keeps its width, as far as WebP allows', async () => {
    for (const [width, height, expected] of [
      [1080, 8300, [1080, 8300, 1]],
      [1440, 4000, [1152, 3200, 1]],
      [200, 32_766, [100, 16_383, 1]],
    ] as const) {
      assert.deepEqual(await previewOf(await photo({ width, height })), expected)
    }
  })

  test('an animation keeps its frames, and is a still if they exceed the limit', async () => {
    assert.deepEqual(await previewOf(await animation(40, 30)), [40, 30, 3])
    assert.deepEqual(await previewOf(await animation(2560, 100)), [2560, 100, 3])
    assert.deepEqual(await previewOf(await animation(2304, 1728)), [2048, 1536, 3])
    assert.deepEqual(await previewOf(await screencast(100)), [1920, 1080, 1])
  })

  test('a fallback has no ETag and is not stored, and the tag of an older release is not confirmed', async () => {
    const headersOf = async (bytes: Buffer) => {
      await cluster.upload('p', bytes)
      const hash = createHash('sha256').update(bytes).digest('base64url')
      const headers = { 'if-none-match': `W/"preview-3-${hash}"` }
      const answers = []
      // The second answer comes from the coordinator's cache.
      for (const init of [{}, { headers }]) {
        const answer = await fetch(`${cluster.url}/preview/p`, init)
        await answer.arrayBuffer()
        answers.push([
          answer.status,
          answer.headers.has('etag'),
          answer.headers.get('cache-control'),
        ])
      }
      return answers
    }
    const fallback = [200, false, 'no-store']
    assert.deepEqual(await headersOf(await screencast(100)), [fallback, fallback])
    const real = [200, true, 'private, no-cache']
    assert.deepEqual(await headersOf(await animation(40, 30)), [real, real])
  })

  test('a JPEG or GIF that ends early gives what is there', async () => {
    for (const format of ['jpeg', 'gif'] as const) {
      const whole = await photo({ width: 200, height: 150, format })
      for (const missing of [2, 30, whole.length >> 1]) {
        assert.deepEqual(await previewOf(whole.subarray(0, -missing)), [200, 150, 1], format)
      }
    }
  })

  test('a PNG that lacks rows has none, because the decoder would repeat earlier rows', async () => {
    const whole = await photo({ width: 600, height: 900, format: 'png' })
    assert.deepEqual(await previewOf(whole), [600, 900, 1])
    for (const missing of [1000, whole.length >> 1]) {
      await cluster.upload('p', whole.subarray(0, -missing))
      assert.equal((await cluster.request('GET', '/preview/p')).status, 422)
    }
  })

  test('a file without pixels has none, and the refusal offers no download', async () => {
    const head = (await photo({ width: 200, height: 150 })).subarray(0, 40)
    for (const [bytes, expected] of [
      [head, 422],
      ['text', 415],
    ] as const) {
      await cluster.upload('p', bytes)
      const { status, body } = await cluster.request('GET', '/preview/p', { redirect: 'manual' })
      assert.equal(status, expected)
      assert.doesNotMatch(String(body['error']), /download/)
    }
  })
})
