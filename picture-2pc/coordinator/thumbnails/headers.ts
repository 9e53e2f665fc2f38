// Reads what the headers of a picture say, where `sharp` does not tell it. The picture may end anywhere.

import type { Metadata } from './sharp.ts'

export interface Headers {
  /** The largest size that they name. 0: they name none. */
  readonly pixels: number
  /** What a browser follows and `sharp` does not. Null: nothing. */
  readonly unsupported: string | null
}

/** White, red, green and blue, as `cHRM` has them. */
const SRGB_CHROMATICITIES = [31270, 32900, 64000, 33000, 30000, 60000, 15000, 6000]
const SRGB_GAMMA = 45455
/** Code points of ITU-T H.273. */
const BT709 = 1
const UNSPECIFIED = 2
const BT601 = 6
const SRGB = 13
export const HDR_TRANSFERS: readonly number[] = [16, 18]

export function headersOf(picture: Buffer, metadata: Metadata | null): Headers {
  // `sharp` follows an ICC profile, if it finds a valid one.
  const hasProfile = metadata?.icc !== undefined
  if (text(picture, 1, 3) === 'PNG') return ofPng(picture, hasProfile)
  if (text(picture, 0, 3) === 'GIF') return ofGif(picture)
  if (text(picture, 8, 4) === 'WEBP') return { pixels: pixelsOfWebp(picture), unsupported: null }
  if (text(picture, 4, 4) === 'ftyp') return ofAvif(picture, hasProfile, metadata?.bitsPerSample)
  return { pixels: 0, unsupported: null }
}

function ofPng(picture: Buffer, hasProfile: boolean): Headers {
  const chunks = new Map<string, Buffer>()
  for (let at = 8; at < picture.length; at += 12 + number(picture, at, 4)) {
    const type = text(picture, at + 4, 4)
    if (type === 'IDAT') break
    if (!/^(?:IHDR|iCCP|cICP|sRGB|gAMA|cHRM|acTL|fcTL)$/.test(type) || chunks.has(type)) continue
    chunks.set(type, picture.subarray(at + 8, at + 8 + number(picture, at, 4)))
  }
  const [size, cicp] = [chunks.get('IHDR'), chunks.get('cICP')]
  const pixels = size === undefined ? 0 : number(size, 0, 4) * number(size, 4, 4)
  const differs = (type: string, usual: readonly number[]) => {
    const chunk = chunks.get(type)
    return (
      chunk !== undefined &&
      usual.some((each, at) => Math.abs(number(chunk, 4 * at, 4) - each) > 500)
    )
  }
  if (chunks.has('acTL') && !chunks.has('fcTL')) {
    return { pixels, unsupported: 'an animation that does not begin with the still picture' }
  }
  if (chunks.has('iCCP') && !hasProfile) return { pixels, unsupported: 'its profile' }
  // cICP overrides a profile, and a profile or sRGB overrides gAMA and cHRM.
  const isSrgb =
    cicp === undefined
      ? hasProfile ||
        chunks.has('sRGB') ||
        !(differs('gAMA', [SRGB_GAMMA]) || differs('cHRM', SRGB_CHROMATICITIES))
      : !hasProfile && cicp[0] === BT709 && cicp[1] === SRGB
  return { pixels, unsupported: isSrgb ? null : 'its colour space' }
}

function ofGif(picture: Buffer): Headers {
  const flags = picture[10] ?? 0
  let at = 13 + (flags & 0x80 ? 3 << ((flags & 7) + 1) : 0)
  // Extensions stand before the first frame. Each is a row of blocks that begin with their length.
  while (picture[at] === 0x21) {
    at += 2
    while (picture[at]) at += 1 + (picture[at] ?? 0)
    at += 1
  }
  if (picture[at] !== 0x2c || at + 9 > picture.length) return { pixels: 0, unsupported: null }
  const places = [6, 8, at + 1, at + 3, at + 5, at + 7]
  const [width = 0, height = 0, left = 0, top = 0, frameWidth = 0, frameHeight = 0] = places.map(
    (place) => picture.readUInt16LE(place),
  )
  const pixels = Math.max(width, left + frameWidth) * Math.max(height, top + frameHeight)
  const isFilled = pixels === frameWidth * frameHeight
  return { pixels, unsupported: isFilled ? null : 'a first frame that does not fill the picture' }
}

/** The first chunk names the size: that of a lossy picture, of a lossless one, or of the extended format. */
function pixelsOfWebp(picture: Buffer): number {
  const type = picture.length < 30 ? '' : text(picture, 12, 4)
  if (type === 'VP8 ')
    return (picture.readUInt16LE(26) & 0x3fff) * (picture.readUInt16LE(28) & 0x3fff)
  if (type === 'VP8X') return (picture.readUIntLE(24, 3) + 1) * (picture.readUIntLE(27, 3) + 1)
  if (type !== 'VP8L') return 0
  const bits = picture.readUInt32LE(21)
  return ((bits & 0x3fff) + 1) * (((bits >>> 14) & 0x3fff) + 1)
}

function ofAvif(picture: Buffer, hasProfile: boolean, bitsPerSample = 8): Headers {
  const found = (...path: readonly string[]) => [...boxesAt(picture, path)]
  const property = (type: string) => found('meta', 'iprp', 'ipco', type)
  const sizes = [
    ...property('ispe').map((box) => number(box, 4, 4) * number(box, 8, 4)),
    // The header of a track ends with its width and height, which have 16 bits after the point.
    ...found('moov', 'trak', 'tkhd').map(
      (box) => number(box, box.length - 8, 2) * number(box, box.length - 4, 2),
    ),
  ]
  const pixels = sizes.reduce((most, size) => Math.max(most, size), 0)
  if (property('clap').length > 0) return { pixels, unsupported: 'its cropping' }
  if (found('meta', 'iref', 'prem').length > 0)
    return { pixels, unsupported: 'premultiplied alpha' }
  const codes = property('colr').filter((box) => text(box, 0, 4) === 'nclx')
  const isSrgb = (box: Buffer) =>
    [BT709, UNSPECIFIED].includes(number(box, 4, 2)) &&
    [BT709, UNSPECIFIED, BT601, SRGB].includes(number(box, 6, 2))
  // Encoders leave out the codes of sRGB. But with more than 8 bits, the compressed data may name HDR.
  const isKnown = hasProfile
    ? !codes.some((box) => HDR_TRANSFERS.includes(number(box, 6, 2)))
    : (codes.length > 0 || bitsPerSample <= 8) && codes.every(isSrgb)
  return { pixels, unsupported: isKnown ? null : 'its colour space' }
}

/** The contents of the boxes that these types lead to. */
function* boxesAt(data: Buffer, [wanted, ...deeper]: readonly string[]): Generator<Buffer> {
  if (wanted === undefined) return yield data
  for (let at = 0; at + 8 <= data.length; ) {
    // A size of 1 is followed by one of 64 bits. A size of 0 reaches to the end.
    const isLarge = number(data, at, 4) === 1
    const size = isLarge ? number(data, at + 10, 6) : number(data, at, 4) || data.length
    if (size < 8) return
    // These two begin with a version and flags.
    const head = (isLarge ? 16 : 8) + (wanted === 'meta' || wanted === 'iref' ? 4 : 0)
    if (text(data, at + 4, 4) === wanted)
      yield* boxesAt(data.subarray(at + head, at + size), deeper)
    at += size
  }
}

function text(data: Buffer, at: number, length: number): string {
  return data.toString('latin1', at, at + length)
}

/** Big-endian. 0 if the data end before it. */
function number(data: Buffer, at: number, length: number): number {
  return at >= 0 && at + length <= data.length ? data.readUIntBE(at, length) : 0
}
