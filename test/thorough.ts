/**
 * The longest tests try only a sample, to keep `npm run verify` short. With `THOROUGH=1` they try
 * everything.
 */
export const isThorough = process.env['THOROUGH'] === '1'

/** The `skip` of a test that takes minutes and has no smaller sample. */
export const needsThorough = !isThorough && 'this takes minutes: THOROUGH=1 runs it'

/** Every `nth` item, from the first on; all of them in a thorough run. */
export function* sampleOf<T>(items: Iterable<T>, nth: number): Generator<T> {
  let count = 0
  for (const item of items) if (isThorough || count++ % nth === 0) yield item
}
