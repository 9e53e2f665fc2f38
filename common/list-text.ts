// Lists in English sentences. The oldest browsers that the pages support have no Intl.ListFormat.

type Conjunction = 'and' | 'or'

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
