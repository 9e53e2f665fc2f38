const MAX_KEYS = 6
const MAX_KEY_LENGTH = 40
const MAX_DEPTH = 3

type Fields = Readonly<Record<string, unknown>>

/** What differs between two disks, given as JSON: `term, log`, `t1.state`, or `[2]` of an array. A plain value is shown itself. */
export function changedKeys(before: string, after: string): string {
  const paths = changedPaths(fieldsOf(JSON.parse(before)), JSON.parse(after), 1)
  const names = (paths.length === 0 ? [after] : paths).map((name) =>
    name.length > MAX_KEY_LENGTH ? `${name.slice(0, MAX_KEY_LENGTH)}…` : name,
  )
  if (names.length > MAX_KEYS) names.splice(MAX_KEYS, names.length, '…')
  return names.join(', ')
}

function changedPaths(before: Fields, value: unknown, depth: number): readonly string[] {
  if (typeof value !== 'object' || value === null) return []
  const after = fieldsOf(value)
  return Object.keys({ ...after, ...before }).flatMap((key) => {
    const [was, is] = [before[key], after[key]]
    if (JSON.stringify(was) === JSON.stringify(is)) return []
    const name = Array.isArray(value) ? `[${key}]` : key
    if (depth === MAX_DEPTH || !isRecord(was) || !isRecord(is)) return name
    return changedPaths(was, is, depth + 1).map((inner) => `${name}.${inner}`)
  })
}

function fieldsOf(value: unknown): Fields {
  return typeof value === 'object' ? { ...value } : {}
}

function isRecord(value: unknown): value is Fields {
  return typeof value === 'object' && value !== null && !Array.isArray(value)
}
