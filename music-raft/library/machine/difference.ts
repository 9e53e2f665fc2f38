import { inspect, isDeepStrictEqual } from 'node:util'

/**
 * Says where two states differ first. null: they are equal. Unlike in `isDeepStrictEqual`, a property that is undefined
 * equals a missing one, and a plain object one without a prototype, because JSON does not tell them apart.
 */
export function difference(
  one: unknown,
  other: unknown,
  path = 'state',
  seen = new Map<unknown, Set<unknown>>(),
): string | null {
  if (one === other || Object.is(one, other) || seen.get(one)?.has(other)) return null
  const differs = () => `${path} is ${show(other)} in place of ${show(one)}`
  if (typeof one === 'function' && typeof other === 'function') return null
  if (!isObject(one) || !isObject(other) || classOf(one) !== classOf(other)) return differs()
  seen.set(one, (seen.get(one) ?? new Set()).add(other))
  const [parts, otherParts] = [partsOf(one), partsOf(other)]
  if (parts === null || otherParts === null) return isDeepStrictEqual(one, other) ? null : differs()
  for (const key of new Set([...parts.keys(), ...otherParts.keys()])) {
    const step = one instanceof Map ? `.get(${show(key)})` : `.${String(key)}`
    const found = difference(parts.get(key), otherParts.get(key), path + step, seen)
    if (found !== null) return found
  }
  return sizeOf(one) === sizeOf(other) ? null : differs()
}

/** null: it must be compared as a whole, like a Date, a Set, or a Map with objects as keys. */
function partsOf(value: object): ReadonlyMap<unknown, unknown> | null {
  if (value instanceof Map) return [...value.keys()].some(isObject) ? null : value
  const isRecord = Object.prototype.toString.call(value) === '[object Object]'
  return isRecord || Array.isArray(value) ? new Map(Object.entries(value)) : null
}

function sizeOf(value: object): number {
  if (value instanceof Map) return value.size
  return Array.isArray(value) ? value.length : 0
}

function classOf(value: object): unknown {
  return Object.getPrototypeOf(value) ?? Object.prototype
}

function isObject(value: unknown): value is object {
  return typeof value === 'object' && value !== null
}

function show(value: unknown): string {
  return inspect(value, { depth: 1, maxArrayLength: 5, maxStringLength: 60, breakLength: 200 })
}
