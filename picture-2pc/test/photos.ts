import { type Dimensions, type Image, loadSharp } from '../coordinator/thumbnails/sharp.ts'

type Format = 'jpeg' | 'png' | 'gif' | 'webp' | 'avif' | 'tiff'

/** What tests need of `sharp` besides. */
interface TestImage extends Image {
  resize(options: Dimensions & { readonly fit: 'fill' }): TestImage
  rotate(degrees: number): TestImage
  withMetadata(options: { readonly orientation: number }): TestImage
  withIccProfile(name: 'p3'): TestImage
  toColourspace(name: 'cmyk'): TestImage
  toFormat(format: Format, options?: object): TestImage
}

const installed = await loadSharp<TestImage>().catch(() => null)

/** The options of a test that makes photos or thumbnails. */
export const NEEDS_SHARP = { skip: installed === null && 'needs the optional package sharp' }

export function sharp(...input: Parameters<NonNullable<typeof installed>>): TestImage {
  if (installed === null) throw new Error('the optional package sharp is not installed')
  return installed(...input)
}

export interface PhotoOptions extends Partial<Dimensions> {
  /** Stores the pixels on their side, with the EXIF orientation that turns them back, as a camera held upright does. */
  readonly isRotated?: boolean
  readonly format?: Format
}

/**
 * A photo, by default of 12 million pixels. Seen the right way up, it has this width and height, a blue upper half and a green
 * lower half. It has coarse and fine grain, so that it and its thumbnail compress as badly as foliage.
 */
export async function photo(options: PhotoOptions = {}): Promise<Buffer> {
  const { width = 4000, height = 3000, isRotated = false, format = 'jpeg' } = options
  const raw = { width: Math.ceil(width / 4), height: Math.ceil(height / 4), channels: 3 }
  const pixels = Buffer.alloc(raw.width * raw.height * 3)
  for (let y = 0; y < raw.height; y += 1) {
    const colour = y < raw.height / 2 ? [40, 70, 150] : [40, 130, 30]
    for (let x = 0; x < raw.width; x += 1) {
      const grain = noise(x, y) + noise(x >> 2, y >> 2)
      for (let at = 0; at < 3; at += 1)
        pixels[(y * raw.width + x) * 3 + at] = (colour[at] ?? 0) + grain
    }
  }
  const image = sharp(pixels, { raw })
  const stored = isRotated
    ? image
        .rotate(270)
        .resize({ width: height, height: width, fit: 'fill' })
        .withMetadata({ orientation: 6 })
    : image.resize({ width, height, fit: 'fill' })
  return stored.toFormat(format, format === 'jpeg' ? { quality: 90 } : {}).toBuffer()
}

/** From 0 to 49, always the same for the same place. */
function noise(x: number, y: number): number {
  const mixed = Math.imul(x, 374761393) + Math.imul(y, 668265263)
  return (Math.imul(mixed ^ (mixed >>> 13), 1274126177) >>> 16) % 50
}

/** The same photo with another hash. Decoders ignore what follows the end of a JPEG. */
export function variant(jpeg: Buffer, index: number): Buffer {
  return Buffer.concat([jpeg, Buffer.from(String(index))])
}
