// Decides which column holds what: by the user's word, then by the headings, then by the values.
import { MAX_DURATION } from '../queue/validate.ts'
import { areNames, areSongClocks, areSongNumbers } from './content.ts'
import {
  type Advice,
  type Column,
  FIELDS,
  type Field,
  type ListOptions,
  ListRefused,
} from './decision.ts'
import { areTimesOfPlaying, isDuration, mayBeMinutes } from './duration.ts'
import { fixesFor } from './guesses.ts'
import { isAboutOther, type Match, matchOf, mentionsSong, plainName, unitIn } from './headings.ts'
import {
  columnName,
  columnOption,
  columnsText,
  type Indexes,
  type Sample,
  unused,
  valuesAt,
} from './sample.ts'

interface Choice {
  readonly at: number
  /** What else the list may mean: another column, or null for none. Missing if there is no doubt. */
  readonly rival?: number | null
}

/** Throws ListRefused if the options name no column of the list, or two columns claim a field. */
export function chooseColumns(
  sample: Sample,
  options: ListOptions,
): { indexes: Indexes; doubts: Advice[] } {
  const indexes: Indexes = {}
  const doubts: Advice[] = []
  for (const field of FIELDS) {
    const said = options[field]
    if (said !== undefined && said !== 0) indexes[field] = indexOf(said, field, sample)
  }
  for (const field of FIELDS.filter((each) => options[each] === undefined)) {
    const free = unused(sample, indexes)
    const choice =
      byHeading(field, free, sample) ?? (field === 'duration' ? byValues(free, sample) : undefined)
    if (choice === undefined) continue
    indexes[field] = choice.at
    if (choice.rival !== undefined) doubts.push(doubtAbout(field, choice.at, choice.rival, sample))
  }
  return { indexes, doubts }
}

function doubtAbout(field: Field, at: number, rival: number | null, sample: Sample): Advice {
  const why = rival === null ? 'that is a guess' : `it may be ${columnName(rival, sample)}`
  const columns = [columnOption(at, sample), rival === null ? 0 : columnOption(rival, sample)]
  return {
    reason: `the ${field} is read from ${columnName(at, sample)}, but ${why}`,
    fixes: columns.map((column) => ({ [field]: column })),
  }
}

/** Where the heading is among the headings. An exact one comes first. -1: nowhere. */
export function findHeading(headings: readonly string[], heading: string): number {
  if (headings.includes(heading)) return headings.indexOf(heading)
  const name = plainName(heading)
  return name === '' ? -1 : headings.map(plainName).indexOf(name)
}

function indexOf(said: Column, field: Field, sample: Sample): number {
  const { headings } = sample
  const at = typeof said === 'number' ? said - 1 : findHeading(headings, said)
  if (headings[at] !== undefined) return at
  throw new ListRefused(
    `the list has no column ${JSON.stringify(said)}. It has ${columnsText(sample)}`,
    fixesFor(field, sample, {}),
    headings,
  )
}

function byHeading(field: Field, free: readonly number[], sample: Sample): Choice | undefined {
  const matches = free
    .flatMap((at) => {
      const heading = sample.headings[at] ?? ''
      const match = matchOf(heading, field)
      if (match === null) return []
      const isSure = match.kind === 'name' || (match.kind === 'vague' && field !== 'duration')
      if (!isSure && !fits(field, valuesAt(sample, at), match.kind === 'words')) return []
      return [{ at, name: plainName(heading), ...match }]
    })
    .sort((a, b) => a.rank - b.rank)
  const similar = matches.find(({ kind }) => kind === 'words')
  // Serato has both `length` and `playtime`, and may leave the first empty.
  const sure = field === 'duration' ? matches.filter(({ kind }) => kind === 'name') : []
  const filled = (at: number) => valuesAt(sample, at).filter(isDuration).length
  const isSparse = (at: number) =>
    sure.some((other) => filled(other.at) > 2 * valuesAt(sample, at).length)
  const [best, next] = matches.filter(
    (match) =>
      !isSparse(match.at) &&
      (similar === undefined || !isDisproved(field, match, valuesAt(sample, match.at))),
  )
  if (best === undefined) return undefined
  // `Duration` beside `Duration (ms)` says the same twice, but `Min` beside `Sec` is only a part.
  const isPart = best.kind === 'unit' && next?.kind === 'unit'
  if (next !== undefined && (isPart || best.name === next.name)) {
    const columns = [...(isPart ? [0] : []), best.at + 1, next.at + 1]
    throw new ListRefused(
      `two columns are named "${field}", or mean it`,
      columns.map((column) => ({ [field]: column })),
      sample.headings,
    )
  }
  if (best === similar && field === 'duration') return asDuration(best.at, sample)
  const isOpen = similar !== undefined && (best.kind === 'vague' || best.kind === 'unit')
  if (isOpen) return { at: best.at, rival: similar.at }
  const wish = field === 'title' && best.kind === 'vague' ? songWishIn(free, sample) : undefined
  return wish === undefined ? { at: best.at } : { at: best.at, rival: wish }
}

/** In the answers to a form, `Name` is the person, and a column such as `Song request` has the titles. */
function songWishIn(free: readonly number[], sample: Sample): number | undefined {
  return free.find((at) => {
    const heading = sample.headings[at] ?? ''
    const namesField = FIELDS.some((field) => matchOf(heading, field) !== null)
    return !namesField && mentionsSong(heading) && areNames(valuesAt(sample, at))
  })
}

/** A heading that is only similar, such as `Len`, needs a unit, or values that bear it out. */
function asDuration(at: number, sample: Sample): Choice | undefined {
  const values = valuesAt(sample, at)
  if (unitIn(sample.headings[at] ?? '') !== null) return { at }
  if (mayBeMinutes(values) || areTimesOfPlaying(values)) return undefined
  return areSongNumbers(values, 1, [0, 60]) ? { at, rival: null } : { at }
}

/** A heading with several meanings gives way to a similar one only if its values show that it means something else. */
function isDisproved(field: Field, { kind }: Match, values: readonly string[]): boolean {
  if (kind === 'name' || kind === 'words') return false
  if (field === 'duration') return !fits(field, values, true) || areTimesOfPlaying(values)
  // `Track` can head the numbers of the tracks.
  return values.every((value) => field === 'title' && /^\d{1,3}$/.test(value))
}

/** Whether the values bear out a heading that could mean something else. */
function fits(field: Field, values: readonly string[], needsMost: boolean): boolean {
  if (values.length === 0) return !needsMost
  if (field !== 'duration') return areNames(values)
  return values.filter(isDuration).length > (needsMost ? values.length / 2 : 0)
}

/** The only column of `3:45`, or of milliseconds under a heading in any language. */
function byValues(free: readonly number[], { headings, values }: Sample): Choice | undefined {
  const found = free.filter((at) => {
    const [heading = '', column = []] = [headings[at], values[at]]
    if (isAboutOther(heading)) return false
    if (unitIn(heading) === 'milliseconds') return areSongNumbers(column, 1000, [10, MAX_DURATION])
    return areSongClocks(column)
  })
  const [at] = found
  return at !== undefined && found.length === 1 ? { at, rival: null } : undefined
}
