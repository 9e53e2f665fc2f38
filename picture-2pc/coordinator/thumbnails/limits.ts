export interface ThumbnailLimits {
  /** Previews are made in place of thumbnails: large, and animated where that is possible. */
  readonly makesPreviews?: boolean
  /** With two, a picture that takes long does not hold up the others. */
  readonly decoders: number
  /** The cameras of phones make up to 16,320 by 12,240. */
  readonly maxPixels: number
  /** A picture without a thumbnail is shown itself, up to this size. Each pixel takes four bytes in every tab that shows it. */
  readonly maxOriginalPixels: number
  readonly maxPictureBytes: number
  /** The resident memory of one decoder. */
  readonly maxDecoderBytes: number
  /** How long a decoder may take to start, to accept a chunk, or to decode. */
  readonly decodeMs: number
  /** How long the participants may take to send a picture. */
  readonly readMs: number
  /** A decoder ends after this time without work. */
  readonly idleMs: number
  /** After this time, a picture that has failed or a decoder that did not start is tried again. */
  readonly retryMs: number
  /** How many pictures may wait for a decoder, and how long. */
  readonly maxWaiting: number
  readonly maxWaitMs: number
  readonly cacheBytes: number
}

const MiB = 1024 ** 2

export const LIMITS: ThumbnailLimits = {
  decoders: 2,
  maxPixels: 200_000_000,
  maxOriginalPixels: 50_000_000,
  maxPictureBytes: 128 * MiB,
  maxDecoderBytes: 512 * MiB,
  decodeMs: 20_000,
  readMs: 60_000,
  idleMs: 30_000,
  retryMs: 60_000,
  maxWaiting: 1024,
  maxWaitMs: 60_000,
  cacheBytes: 32 * MiB,
}

/** A preview stands in for its original, so there is never a redirect to that. */
export const PREVIEW_LIMITS: ThumbnailLimits = {
  ...LIMITS,
  makesPreviews: true,
  maxOriginalPixels: 0,
  cacheBytes: 96 * MiB,
}
