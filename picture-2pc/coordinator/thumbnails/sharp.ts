// `sharp` is an optional dependency, and the project must also build without it. So the part of its interface that is used
// is declared here.

export interface Image {
  metadata(): Promise<Metadata>
  resize(options: Dimensions & { readonly fit: 'fill' }): Image
  raw(): Image
  webp(options: { readonly quality: number; readonly effort?: number }): Image
  toBuffer(options: { readonly resolveWithObject: true }): Promise<{ data: Buffer; info: Raw }>
  toBuffer(): Promise<Buffer>
}

export interface Dimensions {
  readonly width: number
  readonly height: number
}

export interface Metadata {
  readonly format?: string
  /** Such as `srgb`, `b-w`, `grey16` or `cmyk`. */
  readonly space: string
  /** The size after the picture is turned upright. */
  readonly autoOrient: Dimensions
  readonly bitsPerSample?: number
  readonly icc?: Buffer
  /** That of EXIF; 1 is upright. */
  readonly orientation?: number
  /** How long each frame of an animation is shown. */
  readonly delay?: readonly number[]
}

interface Raw extends Dimensions {
  readonly channels: number
}

export interface InputOptions {
  readonly animated?: boolean
  readonly autoOrient?: boolean
  readonly failOn?: 'truncated' | 'none'
  readonly limitInputPixels?: number
  readonly raw?: Raw
}

export interface Sharp<I = Image> {
  (input: Uint8Array, options?: InputOptions): I
  block(options: { readonly operation: readonly string[] }): void
  unblock(options: { readonly operation: readonly string[] }): void
  cache(isOn: boolean): void
  concurrency(threads: number): void
}

/** Rejects if the package is not installed, or has no binary for this machine. */
export async function loadSharp<I = Image>(): Promise<Sharp<I>> {
  const { default: sharp } = await import('sharp')
  return sharp as Sharp<I>
}
