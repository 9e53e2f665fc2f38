/** From the coordinator to a decoder. A picture is decoded when all its bytes have come. */
export type DecoderRequest =
  | { readonly kind: 'begin'; readonly size: number }
  | { readonly kind: 'chunk'; readonly data: Uint8Array }

/** From a decoder: one reply when it has started, and one for each picture, after `measured`. */
export type DecoderReply =
  | { readonly kind: 'ready' }
  /** The size of the picture, before anything can go wrong with its pixels. 0: it is not known. */
  | { readonly kind: 'measured'; readonly pixels: number }
  /** Its thumbnail would not look as the picture does in a browser. */
  | { readonly kind: 'declined'; readonly reason: string; readonly residentBytes: number }
  /** A smaller preview or a still. It is used if the decoder ends before it has made a better one. */
  | { readonly kind: 'fallback'; readonly webp: Uint8Array }
  | { readonly kind: 'made'; readonly webp: Uint8Array; readonly residentBytes: number }
  | { readonly kind: 'failed'; readonly reason: string }
