import assert from 'node:assert/strict'
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'

/** A list of what the releases have, one thing a line. Lines are only added, by `record-lists.ts`. */
export type List = 'protos.txt' | 'fields.txt'

const pathOf = (list: List): string => join(import.meta.dirname, '../../../test/released', list)

function read(list: List): string[] {
  return existsSync(pathOf(list)) ? readFileSync(pathOf(list), 'utf8').trimEnd().split('\n') : []
}

export function addTo(list: List, lines: Iterable<string>): void {
  writeFileSync(pathOf(list), `${[...new Set([...read(list), ...lines])].sort().join('\n')}\n`)
}

/** Fails with the released lines that are not among `lines`. */
export function assertKept(list: List, lines: Iterable<string>): void {
  const [released, present] = [read(list), new Set(lines)]
  assert(released.length > 0, `${list} is missing`)
  const lost = released.filter((line) => !present.has(line))
  assert(lost.length === 0, `These are released, and must not change:\n  ${lost.join('\n  ')}`)
}
