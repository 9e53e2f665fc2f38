// The options that refusals and warnings offer for the columns. They offer only what the file shows.
import { areNames, areSongClocks, most } from './content.ts'
import { type Advice, FIELDS, type Field, type ListOptions } from './decision.ts'
import { areTimesOfPlaying, isDuration, mayBeMinutes } from './duration.ts'
import { hintsAt, isAboutOther, matchOf } from './headings.ts'
import { columnOption, columnsText, type Indexes, type Sample, unused } from './sample.ts'

/** A warning offers at most this many columns. */
const MAX_SUGGESTED = 3

/** The unused columns that the file shows to fit the field, the likeliest first. */
function fitting(field: Field, sample: Sample, indexes: Indexes): number[] {
  const scoreOf = (at: number): number => {
    const [heading = '', values = []] = [sample.headings[at], sample.values[at]]
    const namesOther = (other: Field) => other !== field && matchOf(heading, other)?.kind === 'name'
    if (isAboutOther(heading) || FIELDS.some(namesOther)) return 0
    const hint = hintsAt(heading, field) ? 2 : 0
    if (field === 'id') return hint
    if (field === 'duration') return durationScore(values, hint)
    const areIds = hint === 0 && values.every((value) => /^\S*\d$/.test(value))
    return areNames(values) && !areIds ? 1 + hint : 0
  }
  return unused(sample, indexes)
    .map((at) => ({ at, score: scoreOf(at) }))
    .filter(({ score }) => score > 0)
    .sort((a, b) => b.score - a.score)
    .map(({ at }) => at)
    .slice(0, MAX_SUGGESTED)
}

/** Plain numbers prove nothing, however well they would fit: they may be ids, ranks or tempos. They need a heading. */
function durationScore(values: readonly string[], hint: number): number {
  if (!most(values, isDuration)) return 0
  if (areSongClocks(values.filter((value) => value.includes(':')))) return 3 + hint
  return areTimesOfPlaying(values) || mayBeMinutes(values) ? 0 : hint
}

/** Options for a field: the columns that fit, and then none. */
export function fixesFor(field: Field, sample: Sample, indexes: Indexes): ListOptions[] {
  const columns = fitting(field, sample, indexes).map((at) => columnOption(at, sample))
  return [...columns, ...(field === 'title' ? [] : [0])].map((column) => ({ [field]: column }))
}

/**
 * Options that name a column for each field that has none. There are two if the file does not show which column has the
 * titles and which the artists, and none if no column looks like titles.
 */
export function guessedOptions(sample: Sample, found: Indexes): ListOptions[] {
  const guessed: Indexes = {}
  for (const field of ['title', 'artist', 'duration'] as const) {
    const [at] = found[field] === undefined ? fitting(field, sample, { ...found, ...guessed }) : []
    if (at !== undefined) guessed[field] = at
  }
  const { title, artist } = guessed
  if (title === undefined) return []
  const optionsOf = (indexes: Indexes): ListOptions =>
    Object.fromEntries(
      Object.entries(indexes).map(([field, at]) => [field, columnOption(at, sample)]),
    )
  if (artist === undefined) return [optionsOf(guessed)]
  const [plain, turned] = [guessed, { ...guessed, title: artist, artist: title }]
  const { headings, values } = sample
  if (hintsAt(headings[title] ?? '', 'title') || hintsAt(headings[artist] ?? '', 'artist')) {
    return [optionsOf(plain)]
  }
  // Artists come again far more often than titles do. But covers repeat their titles, so this is no proof.
  const repeats = (at: number) => (values[at]?.length ?? 0) - new Set(values[at]).size
  const seemTurned = repeats(title) >= 3 * Math.max(1, repeats(artist))
  return (seemTurned ? [turned, plain] : [plain, turned]).map(optionsOf)
}

/**
 * Warns of artists and durations that no column was found for, while columns are left. An order takes artists from the
 * titles. `withArtist` is the share of the songs that have got one so, from 0 to 1.
 */
export function missingColumns(
  sample: Sample,
  indexes: Indexes,
  options: ListOptions,
  withArtist: number,
): Advice[] {
  const left = unused(sample, indexes)
  if (left.length === 0) return []
  const shares = { artist: withArtist, duration: 0 }
  return (['artist', 'duration'] as const)
    .filter((field) => indexes[field] === undefined && options[field] === undefined)
    .filter((field) => shares[field] < 0.5)
    .map((field) => ({
      reason: `no column was found for the ${field}, so ${shares[field] === 0 ? 'the' : 'most'} songs have none. Left out: ${columnsText(sample, left)}`,
      fixes: fixesFor(field, sample, indexes),
    }))
}
