// The options that refusals and warnings offer for the columns. People follow the first, so it must do no harm.
import { areNames, areSongClocks, areSongNumbers, clockSeconds, most } from './content.ts'
import { type Advice, type Column, FIELDS, type Field, type ListOptions } from './decision.ts'
import { areTimesOfPlaying, isDuration, mayBeMinutes } from './duration.ts'
import { hintsAt, isAboutOther, matchOf } from './headings.ts'
import { columnName, columnOption, type Indexes, type Sample, unused } from './sample.ts'

/** A warning names at most this many columns. */
const MAX_SUGGESTED = 3
/** The usual length of the songs of a list, in seconds. Tempos, ratings and the numbers of tracks are smaller. */
const USUAL_LENGTH = [140, 600] as const

/** The unused columns that could hold the field, the likeliest first. */
function possible(field: Field, sample: Sample, indexes: Indexes): number[] {
  const scoreOf = (at: number): number => {
    const [heading = '', values = []] = [sample.headings[at], sample.values[at]]
    const namesOther = (other: Field) => other !== field && matchOf(heading, other)?.kind === 'name'
    if (isAboutOther(heading) || FIELDS.some(namesOther)) return 0
    const hint = hintsAt(heading, field) ? 2 : 0
    if (field === 'id') return hint
    const areIds = hint === 0 && values.every((value) => /^\S*\d$/.test(value))
    if (field !== 'duration') return areNames(values) && !areIds ? 1 + hint : 0
    if (areConsecutive(values)) return 0
    if (most(values, (value) => clockSeconds(value) >= 0)) return 3 + hint
    if (areSongNumbers(values, 1000) || areSongNumbers(values, 1)) return 1 + hint
    return most(values, isDuration) ? hint : 0
  }
  return unused(sample, indexes)
    .map((at) => ({ at, score: scoreOf(at) }))
    .filter(({ score }) => score > 0)
    .sort((a, b) => b.score - a.score)
    .map(({ at }) => at)
}

/** A song without a duration is better than one with a wrong duration. So a column must look like nothing else. */
function isSafe(field: Field, at: number, sample: Sample): boolean {
  if (field !== 'duration') return true
  const [heading = '', values = []] = [sample.headings[at], sample.values[at]]
  if (areSongClocks(values.filter((value) => value.includes(':')))) return true
  if (hintsAt(heading, field)) return !areTimesOfPlaying(values) && !mayBeMinutes(values)
  // Numbers that stand first, or that are sorted, are ids or ranks.
  const numbers = values.map(Number)
  const rises = (each: readonly number[]) => each.every((one, n) => one > (each[n - 1] ?? -1))
  const isSorted = numbers.length > 3 && (rises(numbers) || rises(numbers.toReversed()))
  if (at === 0 || isSorted) return false
  return [1, 1000].some((perSecond) => areSongNumbers(values, perSecond, USUAL_LENGTH))
}

function areConsecutive(values: readonly string[]): boolean {
  const steps = values.slice(1).map((value, at) => Math.abs(Number(value) - Number(values[at])))
  return most(steps, (step) => step === 1)
}

/** Options for a field: the columns that are safe, then none, and then those that are only possible. */
export function fixesFor(field: Field, sample: Sample, indexes: Indexes): ListOptions[] {
  const columns = suggested(field, sample, indexes)
  const options = (safe: boolean) =>
    columns.filter((at) => isSafe(field, at, sample) === safe).map((at) => columnOption(at, sample))
  const none = field === 'title' ? [] : [0]
  return [...options(true), ...none, ...options(false)].map((column) => ({ [field]: column }))
}

function suggested(field: Field, sample: Sample, indexes: Indexes): number[] {
  const unsafe = (at: number) => Number(!isSafe(field, at, sample))
  return possible(field, sample, indexes)
    .sort((a, b) => unsafe(a) - unsafe(b))
    .slice(0, MAX_SUGGESTED)
}

/** Options that name the likeliest column for each field that has none. Empty if no column looks like titles. */
export function guessedOptions(sample: Sample, found: Indexes): ListOptions[] {
  const guessed: Indexes = {}
  for (const field of ['title', 'artist', 'duration'] as const) {
    if (found[field] !== undefined) continue
    const [at] = suggested(field, sample, { ...found, ...guessed })
    if (at !== undefined && isSafe(field, at, sample)) guessed[field] = at
  }
  const { title, artist } = guessed
  if (title === undefined) return []
  const isTurned = artist !== undefined && seemTurned(title, artist, sample)
  const columns = Object.entries(isTurned ? { ...guessed, title: artist, artist: title } : guessed)
  const options: [string, Column][] = columns.map(([field, at]) => [
    field,
    columnOption(at, sample),
  ])
  return [Object.fromEntries(options)]
}

/** Artists come again far more often than titles do. A heading that hints at its field counts more. */
function seemTurned(title: number, artist: number, { headings, values }: Sample): boolean {
  if (hintsAt(headings[title] ?? '', 'title') || hintsAt(headings[artist] ?? '', 'artist'))
    return false
  const repeats = (at: number) => (values[at]?.length ?? 0) - new Set(values[at]).size
  return repeats(title) >= 3 * Math.max(1, repeats(artist))
}

/** Warns of artists and durations that no column was found for, while columns are left. */
export function missingColumns(sample: Sample, indexes: Indexes, options: ListOptions): Advice[] {
  if (unused(sample, indexes).length === 0) return []
  return (['artist', 'duration'] as const)
    .filter((field) => indexes[field] === undefined && options[field] === undefined)
    .map((field) => {
      const names = suggested(field, sample, indexes).map((at) => columnName(at, sample))
      const guess =
        names.length === 0 ? 'No other column looks like it' : `It may be ${names.join(' or ')}`
      return {
        reason: `no column was found for the ${field}, so the songs have none. ${guess}`,
        fixes: fixesFor(field, sample, indexes),
      }
    })
}
