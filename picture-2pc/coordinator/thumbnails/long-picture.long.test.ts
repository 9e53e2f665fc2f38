// Pictures at the real limits of the encoder, and of the decoder's memory.
import assert from 'node:assert/strict'
import { createHash } from 'node:crypto'
import { join } from 'node:path'
import { describe, test } from 'node:test'
import { NEEDS_SHARP, sharp } from '../../test/photos.ts'
import { PREVIEW_LIMITS } from './limits.ts'
import { Thumbnails } from './thumbnails.ts'

/** On a busy machine, the decoder comes last. So it gets more time than it has in the product. */
async function previewOf(data: Buffer) {
  const sha256 = createHash('sha256').update(data).digest()
  const stopping = new AbortController()
  const previews = new Thumbnails({
    warn: () => undefined,
    stopping: stopping.signal,
    limits: { ...PREVIEW_LIMITS, decodeMs: 240_000 },
    decoderMain: join(import.meta.dirname, 'decoder-main.js'),
  })
  async function* read() {
    const picture = { size: data.length, likes: 0, uploadTime: 0, sha256 }
    yield { from: 'grpc-node1', picture, data }
  }
  const made = await previews.make(sha256, read, stopping.signal).finally(() => stopping.abort())
  assert(made instanceof Uint8Array, String(made))
  const { width, height, pages = 1 } = Object(await sharp(Buffer.from(made)).metadata())
  return [width, height, pages]
}

function png(
  width: number,
  height: number,
  channels: number,
  at: (x: number, y: number) => number,
) {
  const row = channels * width
  const bytes = Buffer.alloc(row * height)
  for (let i = 0; i < bytes.length; i += 1) bytes[i] = at(i % row, Math.floor(i / row))
  return sharp(bytes, { raw: { width, height, channels } }).toFormat('png').toBuffer()
}

/** Lines of dark marks on a light page. Its transparency has fine detail, which takes the encoder much memory. */
function page(channels: number, isTransparent: boolean): Promise<Buffer> {
  return png(1440, 20_000, channels, (x, y) => {
    if (x % channels === 3) return isTransparent ? (x * x + 31 * y * y) % 251 : 255
    return y % 24 < 12 && (Math.floor(x / channels) + y) % 9 < 3 ? 20 : 245
  })
}

describe('previews of large pictures', NEEDS_SHARP, () => {
  test('a long picture that is too detailed for WebP gets a smaller preview', async () => {
    const stripes = await png(1170, 16_000, 3, (x, y) => (7 * (x + 3510 * y) + 13 * y) % 251)
    assert.deepEqual(await previewOf(stripes), [576, 7877, 1])
  })

  test('a long transparent picture that needs too much memory gets a smaller preview', async () => {
    assert.deepEqual(await previewOf(await page(4, true)), [576, 8000, 1])
  })

  test('an opaque screenshot of that size stays readable, also with an alpha channel', async () => {
    for (const channels of [3, 4])
      assert.deepEqual(await previewOf(await page(channels, false)), [1152, 16_000, 1])
  })
})
