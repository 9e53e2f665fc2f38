// Finds out whether `sharp` would show a picture as a browser does. pictures-thumbnails.browser.ts compares the two.
import { HDR_TRANSFERS, type Headers, headersOf } from './headers.ts'
import type { Metadata } from './sharp.ts'

/** `metadata` is null if `sharp` cannot open the picture. */
export function inspect(picture: Buffer, metadata: Metadata | null): Headers {
  const headers = headersOf(picture, metadata)
  if (metadata === null) return headers
  return {
    pixels: Math.max(headers.pixels, metadata.autoOrient.width * metadata.autoOrient.height),
    unsupported: headers.unsupported ?? unsupportedIn(metadata),
  }
}

function unsupportedIn({ space, icc }: Metadata): string | null {
  if (icc === undefined) return null
  const isForGrey = icc.toString('latin1', 16, 20) === 'GRAY'
  if (space === 'grey16' || isForGrey !== (space === 'b-w')) return 'its profile for grey'
  // A profile for HDR names its transfer function in the tag `cicp`, after four zeros and the primaries.
  const tag = icc.indexOf('cicp\0\0\0\0', 0, 'latin1')
  return tag !== -1 && HDR_TRANSFERS.includes(icc[tag + 9] ?? 0) ? 'HDR' : null
}
