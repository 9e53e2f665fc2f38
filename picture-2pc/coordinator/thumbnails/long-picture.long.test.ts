import assert from 'node:assert/strict'
import { createHash } from 'node:crypto'
import { join } from 'node:path'
import { test } from 'node:test'
import { NEEDS_SHARP, sharp } from '../../test/photos.ts'
import { PREVIEW_LIMITS } from './limits.ts'
import { Thumbnails } from './thumbnails.ts'

test(
  'a long picture that is too detailed for WebP gets a smaller preview',
  NEEDS_SHARP,
  async (t) => {
    const raw = { width: 1170, height: 16_000, channels: 3 }
    const row = 3 * raw.width
    const stripes = Buffer.alloc(row * raw.height)
    for (let at = 0; at < stripes.length; at += 1)
      stripes[at] = (7 * at + 13 * Math.floor(at / row)) % 251
    const data = await sharp(stripes, { raw }).toFormat('png').toBuffer()
    const sha256 = createHash('sha256').update(data).digest()
    const stopping = new AbortController()
    t.after(() => stopping.abort())
    const previews = new Thumbnails({
      warn: () => undefined,
      stopping: stopping.signal,
      // On a busy machine, the decoder comes last.
      limits: { ...PREVIEW_LIMITS, decodeMs: 240_000 },
      decoderMain: join(import.meta.dirname, 'decoder-main.js'),
    })
    async function* read() {
      yield {
        from: 'grpc-node1',
        picture: { size: data.length, likes: 0, uploadTime: 0, sha256 },
        data,
      }
    }
    const made = await previews.make(sha256, read, stopping.signal)
    assert(made instanceof Uint8Array, String(made))
    const { autoOrient } = await sharp(Buffer.from(made)).metadata()
    assert.deepEqual(autoOrient, { width: 576, height: 7877 })
  },
)
