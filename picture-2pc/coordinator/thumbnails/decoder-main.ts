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
    // Many cameras write small faults that every browser overlooks.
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
  const { data, info } = await image
    .resize({ ...scaledDown(upright), fit: 'fill' })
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
async function previewOf(sharp: Sharp, picture: Buffer, options: InputOptions): Promise<Buffer> {
  const { delay, orientation = 1 } = await sharp(picture, options).metadata()
  // libvips cannot turn an animation.
  return sharp(picture, { ...options, animated: delay !== undefined && orientation === 1 })
    .resize({ width: PREVIEW_SIDE, height: PREVIEW_SIDE, fit: 'inside', withoutEnlargement: true })
    .webp({ quality: 80, effort: 0 })
    .toBuffer()
}

function scaledDown({ width, height }: Dimensions): Dimensions {
  const [short, long] = [Math.min(width, height), Math.max(width, height)]
  const scale = Math.min(1, SHORT_SIDE / short, MAX_LONG_SIDE / long)
  const scaled = (side: number) => Math.max(1, Math.round(side * scale))
  return { width: scaled(width), height: scaled(height) }
}

function fail(error: unknown): void {
  const [firstLine = ''] = (error instanceof Error ? error.message : String(error)).split('\n')
  reply({ kind: 'failed', reason: firstLine.slice(0, 200) })
}

function reply(message: DecoderReply): void {
  process.send?.(message)
}
