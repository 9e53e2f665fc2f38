import * as z from 'zod'

/** `GET /backup?omissions=true` ends with this HTTP trailer. It says what the backup lacks. */
export const OMISSIONS_TRAILER = 'x-omissions'
/** So many of the longest names fit into each list of a trailer. The coordinator logs all of them. */
export const MAX_NAMED_PICTURES = 10

const omissions = z.object({
  /** The participants that did not answer, or whose disks are old or foreign. */
  nodes: z.array(z.string()),
  /** The first of the pictures of which no participant that was read has a sound copy, or no copy that most nodes have. */
  pictures: z.array(z.string()),
  pictureCount: z.int().min(0),
  /** The first of the pictures that are saved as most nodes have them, while others have other bytes. */
  disputed: z.array(z.string()),
  disputedCount: z.int().min(0),
})

export type Omissions = z.infer<typeof omissions>

export function encodeOmissions(value: Omissions): string {
  return Buffer.from(JSON.stringify(value)).toString('base64url')
}

export function decodeOmissions(text: string): Omissions {
  return omissions.parse(JSON.parse(Buffer.from(text, 'base64url').toString('utf8')))
}
