// Lists in English sentences. The oldest browsers that the pages support have no Intl.ListFormat.

type Conjunction = 'and' | 'or'

/** `a`, `a and b`, `a, b and c`. */
export function listText(names: readonly string[], last: Conjunction = 'and'): string {
  return withSeparators(names, last).join('')
}

/** Like `listText`, for items that are no text, such as links. */
export function withSeparators<Item>(
  items: readonly Item[],
  last: Conjunction = 'and',
): readonly (Item | string)[] {
  return items.flatMap((item, at) =>
    at === 0 ? [item] : [at === items.length - 1 ? ` ${last} ` : ', ', item],
  )
}

/** A list of nodes, in the order of their names. So the text does not depend on which node has answered first. */
export function nodeListText(names: readonly string[]): string {
  return listText(sortedNames(names))
}

/** `node2` comes before `node10`. */
export function sortedNames(names: readonly string[]): string[] {
  return [...names].sort((a, b) => a.localeCompare(b, 'en', { numeric: true }))
}
