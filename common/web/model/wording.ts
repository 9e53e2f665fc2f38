// Counts and lists in English sentences.
import { countText } from './time-format.ts'

type Conjunction = 'and' | 'or'

/** `1 event`, `2 events`. The words may include a verb: `1 row is`, `2 rows are`. */
export function counted(count: number, singular: string, plural = `${singular}s`): string {
  return `${countText(count)} ${count === 1 ? singular : plural}`
}

/** `a`, `a and b`, `a, b and c`. */
export function listText(names: readonly string[], last: Conjunction = 'and'): string {
  return withSeparators(names, last).join('')
}

/** The same for items that are no text, such as links. */
export function withSeparators<Item>(
  items: readonly Item[],
  last: Conjunction = 'and',
): readonly (Item | string)[] {
  return items.flatMap((item, at) =>
    at === 0 ? [item] : [at === items.length - 1 ? ` ${last} ` : ', ', item],
  )
}
