// The decoder: a child process of the coordinator that turns pictures into thumbnails, one at a time.
// Arguments: the limit on pixels, the limit on its memory in bytes, the most pixels of a picture that is shown itself, and 1
// for previews in place of thumbnails.
import { writeFile } from 'node:fs/promises'
import { residentBytes } from '../../../common/process/resident-bytes.ts'
import { inspect } from './inspect.ts'
import type { DecoderReply, DecoderRequest } from './messages.ts'
import { type Dimensions, type Image, type InputOptions, loadSharp, type Sharp } from './sharp.ts'

const SHORT_SIDE = 320
const MAX_LONG_SIDE = 1280
/** Forty thumbnails, which fill a large screen, stay below 1 MB. */
const TARGET_BYTES = 24 * 1024
/** They are tried in this order until the thumbnail is small enough. */
const QUALITIES = [78, 55, 30, 10]
/** libvips knows many more formats. Only those that `/picture` shows are let in. */
const LOADERS = ['Jpeg', 'Png', 'Webp', 'Nsgif', 'Heif'].map(
  (type) => `VipsForeignLoad${type}Buffer`,
)
const PREVIEW_SIDE = 2048
/** That of a 16:9 preview. A longer picture, such as a screenshot of a whole page, keeps it and stays readable. */
const PREVIEW_SHORT_SIDE = 1152
const MAX_WEBP_SIDE = 16_383
const MEMORY_CHECK_MS = 20

const [maxPixels = 0, maxBytes = 0, maxOriginalPixels = 0, makesPreviews = 0] = process.argv
  .slice(2)
  .map(Number)

/** `process.exit` would wait for the thread that decodes. */
const die = () => process.kill(process.pid, 'SIGKILL')
process.on('disconnect', die)
// If Linux runs out of memory, it is to end this process and no node. Other systems have no such file.
await writeFile('/proc/self/oom_score_adj', '1000', { flag: 'r+' }).catch(() => undefined)
await loadSharp().then(serve).catch(fail)

function serve(sharp: Sharp): void {
  sharp.cache(false)
  sharp.concurrency(1)
  sharp.block({ operation: ['VipsForeignLoad'] })
  sharp.unblock({ operation: LOADERS })
  let picture = Buffer.alloc(0)
  let received = 0
  process.on('message', (request: DecoderRequest) => {
    if (request.kind === 'begin') {
      picture = Buffer.alloc(request.size)
      received = 0
      return
    }
    picture.set(request.data, received)
    received += request.data.byteLength
    if (received === picture.byteLength) void answer(sharp, picture)
  })
  reply({ kind: 'ready' })
}

async function answer(sharp: Sharp, picture: Buffer): Promise<void> {
  // libvips works in other threads, so this one is free to watch it.
  const watchdog = setInterval(() => {
    if (residentBytes() <= maxBytes) return
    reply({ kind: 'failed', reason: `it needs more than ${maxBytes} bytes of memory` })
    die()
  }, MEMORY_CHECK_MS)
  try {
    const options = { autoOrient: true, failOn: 'truncated', limitInputPixels: maxPixels } as const
    const image = sharp(picture, options)
    const { pixels, unsupported } = inspect(picture, await image.metadata().catch(() => null))
    reply({ kind: 'measured', pixels })
    // A picture that is too large to be shown itself gets the best thumbnail that the decoder can make.
    if (unsupported === null || pixels > maxOriginalPixels) {
      const webp = await (makesPreviews
        ? previewOf(sharp, picture, options)
        : thumbnailOf(sharp, image))
      reply({ kind: 'made', webp, residentBytes: residentBytes() })
    } else {
      const reason = `the decoder does not support ${unsupported}`
      reply({ kind: 'declined', reason, residentBytes: residentBytes() })
    }
  } catch (error) {
    fail(error)
  } finally {
    clearInterval(watchdog)
  }
}

async function thumbnailOf(sharp: Sharp, image: Image): Promise<Buffer> {
  const { autoOrient: upright } = await image.metadata()
  const size = scaled(upright, (short, long) => Math.min(SHORT_SIDE / short, MAX_LONG_SIDE / long))
  const { data, info } = await image
    .resize({ ...size, fit: 'fill' })
    .raw()
    .toBuffer({ resolveWithObject: true })
  const raw = { width: info.width, height: info.height, channels: info.channels }
  let webp: Buffer = Buffer.alloc(0)
  for (const quality of QUALITIES) {
    webp = await sharp(data, { raw }).webp({ quality, effort: 2 }).toBuffer()
    if (webp.byteLength <= TARGET_BYTES) break
  }
  return webp
}

/** The encoder writes only pixels: none of the picture's metadata. */
async function previewOf(sharp: Sharp, picture: Buffer, strict: InputOptions): Promise<Buffer> {
  // Browsers overlook the small faults of many cameras. But libvips would fill a truncated PNG with its earlier rows.
  const lenient = { ...strict, failOn: 'none' } as const
  const { format, delay, orientation = 1, autoOrient } = await sharp(picture, lenient).metadata()
  const options = format === 'png' ? strict : lenient
  const size = scaled(autoOrient, (short, long) =>
    Math.min(MAX_WEBP_SIDE / long, Math.max(PREVIEW_SIDE / long, PREVIEW_SHORT_SIDE / short)),
  )
  const encoded = (to: Dimensions, animated = false) =>
    sharp(picture, { ...options, animated })
      .resize({ ...to, fit: 'fill' })
      .webp({ quality: 80, effort: 0 })
      .toBuffer()
  const sendFallback = (webp: Buffer) =>
    new Promise((sent) => reply({ kind: 'fallback', webp }, sent))
  // A long picture can need too much memory or time, or have more detail than the encoder takes.
  if (size.width * size.height > PREVIEW_SIDE ** 2)
    await sendFallback(await encoded(scaled(size, () => 0.5)))
  const still = await encoded(size)
  // libvips cannot turn an animation.
  if (delay === undefined || orientation !== 1) return still
  await sendFallback(still)
  return encoded(size, true)
}

/** Never enlarges. */
function scaled(
  { width, height }: Dimensions,
  scaleOf: (short: number, long: number) => number,
): Dimensions {
  const scale = Math.min(1, scaleOf(Math.min(width, height), Math.max(width, height)))
  const side = (pixels: number) => Math.max(1, Math.round(pixels * scale))
  return { width: side(width), height: side(height) }
}

function fail(error: unknown): void {
  const [firstLine = ''] = (error instanceof Error ? error.message : String(error)).split('\n')
  reply({ kind: 'failed', reason: firstLine.slice(0, 200) })
}

/** `onSent`: the message has left this process, which may be killed from then on. */
function reply(message: DecoderReply, onSent: (error: unknown) => void = () => undefined): void {
  process.send?.(message, onSent)
}
