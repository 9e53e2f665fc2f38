/**
 * The longest tests try only a sample, to keep `npm run verify` short. With `THOROUGH=1` they try
 * everything.
 */
export const isThorough = process.env['THOROUGH'] === '1'

/** The `skip` of a test that takes minutes and has no smaller sample. */
export const needsThorough = !isThorough && 'this takes minutes: THOROUGH=1 runs it'

/** `npm run verify` draws and prints one, so that all cases run in the course of time. */
const SAMPLE_SEED = Number(process.env['SAMPLE_SEED'] ?? 0)

/** Every `nth` item, from the one that the seed chooses; all of them in a thorough run. */
export function* sampleOf<T>(items: Iterable<T>, nth: number, seed = SAMPLE_SEED): Generator<T> {
  if (!Number.isSafeInteger(seed) || seed < 0) throw new Error('SAMPLE_SEED must be a whole number')
  // A short list must not get an empty sample.
  const first = seed % (Array.isArray(items) ? Math.min(nth, items.length) : nth)
  let count = 0
  for (const item of items) if (isThorough || count++ % nth === first) yield item
}
