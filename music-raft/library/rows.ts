import { StateNotSaved } from '../shell/state-machine.ts'
import { textOf } from './command.ts'
import { isTooDeep, JsonCheck } from './json-check.ts'
import type { AnyMachine } from './machine.ts'
import type { Warnings } from './warnings.ts'

/**
 * The rows of a state, each as JSON text, which is made when it is asked for. Throws StateNotSaved if `save` throws or a
 * row cannot be kept.
 */
export function* rowsOf(
  machine: AnyMachine,
  state: unknown,
  warnings?: Warnings,
): Generator<string> {
  const check = new JsonCheck('row')
  let count = 0
  try {
    for (const row of iterableOf(machine, state)) {
      const text = JSON.stringify(row) ?? 'null'
      if (check.check(row).dropped !== null) {
        throw new TypeError(
          `${check.dropped}, whose content JSON would drop, in ${text.slice(0, 100)}`,
        )
      }
      count += 1
      yield text
    }
  } catch (cause) {
    const why = isTooDeep(cause) ? 'it is nested too deeply' : textOf(cause)
    throw new StateNotSaved(`save of "${machine.name}" fails at row ${count + 1}: ${why}`, {
      cause,
    })
  }
  warnings?.losses(`save of "${machine.name}"`, check)
}

/** The state that a node has after it has loaded a snapshot of this one, if it does not check the rows. */
export function reloaded(machine: AnyMachine, state: unknown): unknown {
  const copy = (row: unknown): unknown => JSON.parse(JSON.stringify(row) ?? 'null')
  return machine.load(Array.from(iterableOf(machine, state), copy))
}

function iterableOf(machine: AnyMachine, state: unknown): Iterable<unknown> {
  const rows = machine.save(state)
  // Array.from would take any other object for an empty list.
  if (typeof rows !== 'object' || rows === null || !(Symbol.iterator in rows)) {
    throw new TypeError('save must return an iterable of rows, such as an array')
  }
  return rows
}
