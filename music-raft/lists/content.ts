// What the values of a column say about it. Empty values are left out before.

/** Whether four in five pass the test. */
export function most<T>(values: readonly T[], test: (value: T) => boolean): boolean {
  return values.length > 0 && values.filter(test).length >= values.length * 0.8
}

export function median(numbers: readonly number[]): number {
  return numbers.toSorted((a, b) => a - b)[Math.floor((numbers.length - 1) / 2)] ?? 0
}

/** An empty cell, as databases, statistics programs and players write it. */
export function isMissing(value: string): boolean {
  return /^(?:|[(<]?(?:null|nil|none|undefined|unknown|#?n\/?a|nan|nat)[)>]?|\\N|[-–—?]+(?::[-?]+)*)$/i.test(
    value,
  )
}

/** Whether the values number the rows from 0 or 1. A few may be left out, and a list that was appended begins anew. */
export function areRowNumbers(values: readonly string[]): boolean {
  const numbers = values.filter((value) => /^\d+$/.test(value)).map(Number)
  const count = ([first = 2, ...rest]: readonly number[]) => {
    const steps = rest.map((number, at) => {
      const before = rest[at - 1] ?? first
      return number === first && before > first ? 1 : number - before
    })
    const gaps = steps.filter((step) => step !== 1)
    return first <= 1 && gaps.every((step) => step > 0) && gaps.length * 5 <= steps.length
  }
  if (numbers.length * 2 <= values.length) return false
  return count(numbers) || count(numbers.toSorted((a, b) => a - b))
}

/** A number, a time or a date. */
export function isNumeric(value: string): boolean {
  return /^-?\d[\d:.,/ -]*$/.test(value)
}

/** Words, as titles and artists are: no numbers, dates, addresses, keys or flags. */
export function areNames(values: readonly string[]): boolean {
  const isCode = /^(?:[a-z]+:\S+|true|false|\d{4}-\d\d-\d\d.*|(?=.*\d)[\w-]{11,})$/i
  const names = values.filter((value) => /\p{L}/u.test(value) && !isCode.test(value))
  return names.length * 2 > values.length
}

/** The seconds of `3:45` or `1:02:03`. NaN for another text. */
export function clockSeconds(value: string): number {
  if (!/^\d{1,3}(?::[0-5]\d){1,2}$/.test(value)) return Number.NaN
  return value.split(':').reduce((sum, part) => sum * 60 + Number(part), 0)
}

/** All are like `3:45`, and they are neither times of day nor the places in a mix, which only grow. */
export function areSongClocks(values: readonly string[]): boolean {
  const seconds = values.map(clockSeconds)
  if (seconds.length === 0 || seconds.some(Number.isNaN) || seconds[0] === 0) return false
  const grows = seconds.every((value, at) => at === 0 || value > (seconds[at - 1] ?? 0))
  const usual = median(seconds)
  return usual >= 30 && usual < 7 * 60 && !(grows && seconds.length > 3)
}

/** Whether the values are numbers, and the usual one lies in this range of seconds when it is read in this unit. */
export function areSongNumbers(
  values: readonly string[],
  perSecond: number,
  [shortest, longest]: readonly [number, number] = [10, 1200],
): boolean {
  if (!most(values, (value) => /^\d+(?:[.,]\d+)*$/.test(value))) return false
  const digits = values.map((value) => value.replace(/[.,](?=\d{3}\b)/g, ''))
  const usual = median(digits.map((value) => Number.parseFloat(value) || 0)) / perSecond
  return usual >= shortest && usual <= longest
}
