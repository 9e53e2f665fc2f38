// What the tests of a library's users do to the clock.

const RealDate = Date
const YEAR_MS = 365 * 86_400_000

/** Replaces `Date` by a subclass whose time stands still, as fake timers do. Returns a function that undoes this. */
export function freezeDate(time: number): () => void {
  class FrozenDate extends RealDate {
    constructor(...given: unknown[]) {
      super(...((given.length === 0 ? [time] : given) as [number]))
    }
    static override now = () => time
  }
  globalThis.Date = FrozenDate as DateConstructor
  return () => {
    globalThis.Date = RealDate
  }
}

function freezeNow(time: number): () => void {
  const { now } = Date
  Date.now = () => time
  return () => {
    Date.now = now
  }
}

/** Each returns a function that undoes it. */
export const REPLACED_DATES: Readonly<Record<string, () => () => void>> = {
  'Date.now is fixed in the past': () => freezeNow(Date.now() - YEAR_MS),
  'Date.now is fixed in the future': () => freezeNow(Date.now() + YEAR_MS),
  'Date is frozen': () => freezeDate(Date.now() - YEAR_MS),
}
