// Pictures on which browsers and `sharp` may disagree.

import { deflateSync } from 'node:zlib'
import { crc32 } from '@node-rs/crc32'
import { PNG } from 'pngjs'
import { sharp } from './photos.ts'

const [WIDTH, HEIGHT] = [96, 64]
const COLOURS = [
  [200, 60, 40],
  [40, 160, 70],
  [50, 70, 190],
  [128, 128, 128],
  [60, 60, 60],
  [220, 190, 120],
]

function words(...numbers: readonly number[]): Buffer {
  const bytes = Buffer.alloc(4 * numbers.length)
  for (const [at, number] of numbers.entries()) bytes.writeUInt32BE(number, 4 * at)
  return bytes
}

function chunk(type: string, data: Buffer): Buffer {
  const body = Buffer.concat([Buffer.from(type), data])
  return Buffer.concat([words(data.length), body, words(crc32(body))])
}

/** Six squares of different colours, with these chunks after the header. */
function png(...chunks: readonly Buffer[]): Buffer {
  const image = new PNG({ width: WIDTH, height: HEIGHT })
  for (let at = 0; at < WIDTH * HEIGHT; at += 1) {
    const square = ((at % WIDTH) >> 5) + 3 * (Math.floor(at / WIDTH) >> 5)
    image.data.set([...(COLOURS[square] ?? []), 255], 4 * at)
  }
  const bytes = PNG.sync.write(image, { colorType: 2 })
  return Buffer.concat([bytes.subarray(0, 33), ...chunks, bytes.subarray(33)])
}

/** A PNG whose header names this size, and whose pixels end early. */
export function pngOfSize(width: number, height: number): Buffer {
  const bytes = png()
  const header = chunk('IHDR', Buffer.concat([words(width, height), bytes.subarray(24, 29)]))
  return Buffer.concat([bytes.subarray(0, 8), header, bytes.subarray(33)])
}

/** A whole PNG with `gAMA`, of one bit for each pixel. */
export function blackPngWithGamma(width: number, height: number): Buffer {
  return Buffer.concat([
    png().subarray(0, 8),
    chunk('IHDR', Buffer.concat([words(width, height), Buffer.of(1, 0, 0, 0, 0)])),
    chunk('gAMA', words(100_000)),
    chunk('IDAT', deflateSync(Buffer.alloc(height * (1 + Math.ceil(width / 8))))),
    chunk('IEND', Buffer.alloc(0)),
  ])
}

/** Puts the codes of a colour space in the place of the optional box `pixi`, and lets the boxes around it grow. */
function withCodes(avif: Buffer, primaries: number, transfer: number): Buffer {
  const box = Buffer.concat([
    words(19),
    Buffer.from('colrnclx'),
    Buffer.of(0, primaries, 0, transfer, 0, 6, 0x80),
  ])
  const at = avif.indexOf('pixi') - 4
  const size = avif.readUInt32BE(at)
  const grown = Buffer.concat([avif.subarray(0, at), box, avif.subarray(at + size)])
  const sizes = ['meta', 'iprp', 'ipco'].map((type) => avif.indexOf(type) - 4)
  const offset = avif.indexOf(words(avif.indexOf('mdat') + 4), avif.indexOf('iloc'))
  for (const place of [...sizes, offset])
    grown.writeUInt32BE(avif.readUInt32BE(place) + box.length - size, place)
  return grown
}

const gamma = (value: number) => chunk('gAMA', words(value))
const codes = (primaries: number, transfer: number) =>
  chunk('cICP', Buffer.of(primaries, transfer, 0, 1))
const SRGB = chunk('cHRM', words(31270, 32900, 64000, 33000, 30000, 60000, 15000, 6000))
const WIDE = chunk('cHRM', words(31270, 32900, 70800, 29200, 17000, 79700, 13100, 4600))

type Pictures = Readonly<Record<string, Buffer>>

/**
 * By their names: the pictures that get a thumbnail, and those that are shown themselves. The `disputed` ones get a thumbnail
 * too, but browsers differ in how they draw the original. All have 96 by 64 pixels.
 */
export async function oddPictures(): Promise<
  Record<'matched' | 'unmatched' | 'disputed', Pictures>
> {
  const image = () => sharp(png())
  const [jpeg, gif, avif] = [
    await image().toFormat('jpeg', { quality: 95 }).toBuffer(),
    await image().toFormat('gif').toBuffer(),
    await image().toFormat('avif', { quality: 90, effort: 0 }).toBuffer(),
  ]
  const half = await image()
    .resize({ width: WIDTH / 2, height: HEIGHT, fit: 'fill' })
    .toFormat('gif')
    .toBuffer()
  const matched = {
    'plain.png': png(),
    'usual-gamma.png': png(gamma(45455), SRGB),
    'srgb-before-gamma.png': png(chunk('sRGB', Buffer.of(0)), gamma(100_000)),
    'srgb-codes.png': png(codes(1, 13)),
    'profile.jpg': await image().withIccProfile('p3').toFormat('jpeg').toBuffer(),
    'turned.jpg': await image().withMetadata({ orientation: 3 }).toFormat('jpeg').toBuffer(),
    'plain.gif': gif,
    'plain.avif': avif,
    'srgb-codes.avif': withCodes(avif, 1, 13),
  }
  const unmatched = {
    'without-end.jpg': jpeg.subarray(0, -2),
    'cut.png': png().subarray(0, -40),
    'cut.gif': gif.subarray(0, -40),
    'linear.png': png(gamma(100_000)),
    'wide.png': png(gamma(45455), WIDE),
    'hdr.png': png(codes(9, 16)),
    'p3.png': png(codes(12, 13)),
    'half-filled.gif': Buffer.concat([half.subarray(0, 6), Buffer.of(WIDTH), half.subarray(7)]),
    'pq.avif': withCodes(avif, 9, 16),
    'hlg.avif': withCodes(avif, 9, 18),
    'p3.avif': withCodes(avif, 12, 13),
  }
  const disputed = {
    'cmyk.jpg': await image().toColourspace('cmyk').toFormat('jpeg').toBuffer(),
    'turned.webp': await image().withMetadata({ orientation: 3 }).toFormat('webp').toBuffer(),
  }
  return { matched, unmatched, disputed }
}
