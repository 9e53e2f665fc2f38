import { StateNotSaved } from '../../shell/state-machine.ts'
import { textOf } from './command.ts'
import { isTooDeep, JsonCheck, type Opaque } from './json-check.ts'
import type { AnyMachine } from './machine.ts'
import { type LossyRow, RebuiltRows } from './rebuilt-rows.ts'
import type { Warnings } from './warnings.ts'

const COST =
  'So every snapshot and backup also loads its rows to see that the value comes back, which blocks the event loop and needs memory for a second state. Leave derived fields out of the rows'

/**
 * The rows of a state, each as JSON text, which is made when it is asked for. If JSON drops a part of them, the steps of
 * `checkRebuilt` follow. Throws StateNotSaved if `save` throws or a row cannot be kept.
 */
export function* rowsOf(
  machine: AnyMachine,
  state: unknown,
  warnings?: Warnings,
): Generator<string | null> {
  const subject = `save of "${machine.name}"`
  const check = new JsonCheck('row')
  check.opaque = []
  const lossy: LossyRow[] = []
  let at = 0
  try {
    for (const row of iterableOf(machine, state)) {
      const text = jsonOf(row)
      check.check(row)
      if (check.opaque.length > 0) lossy.push({ at, text, opaque: check.opaque.splice(0) })
      at += 1
      yield text
    }
  } catch (cause) {
    const why = isTooDeep(cause) ? 'it is nested too deeply' : textOf(cause)
    throw new StateNotSaved(`${subject} fails at row ${at + 1}: ${why}`, { cause })
  }
  if (lossy.length > 0) {
    yield* checkRebuilt(machine, state, lossy)
    warnings?.once(
      `A row of "${machine.name}"`,
      `relies on load to rebuild a value: ${check.dropped}. ${COST}`,
    )
  }
  warnings?.losses(subject, { dropped: null, nulled: check.nulled })
}

/** Loads the rows and saves them again, a row in each step. Throws StateNotSaved unless all dropped values are back. */
function* checkRebuilt(
  machine: AnyMachine,
  state: unknown,
  lossy: readonly LossyRow[],
): Generator<null> {
  const failure = (row: LossyRow | undefined, lost: Opaque | undefined, why: string): string =>
    `save of "${machine.name}" fails at row ${(row?.at ?? 0) + 1}: ${lost?.finding}, whose content JSON would drop, in ${row?.text.slice(0, 100)}, and ${why}`
  try {
    const rows: unknown[] = []
    for (const row of iterableOf(machine, state)) {
      rows.push(JSON.parse(jsonOf(row)))
      yield null
    }
    const rebuilt = new RebuiltRows()
    for (const row of iterableOf(machine, machine.load(rows))) {
      rebuilt.add(row, jsonOf(row))
      yield null
    }
    for (const row of lossy) {
      const lost = rebuilt.findLost(row)
      if (lost !== undefined)
        throw new StateNotSaved(failure(row, lost, 'load does not rebuild it'))
      yield null
    }
  } catch (cause) {
    if (cause instanceof StateNotSaved) throw cause
    const why = `loading and saving the rows again throws: ${textOf(cause)}`
    throw new StateNotSaved(failure(lossy[0], lossy[0]?.opaque[0], why), { cause })
  }
}

/** The state that a node has after it has loaded a snapshot of this one, if it does not check the rows. */
export function reloaded(machine: AnyMachine, state: unknown): unknown {
  const copy = (row: unknown): unknown => JSON.parse(jsonOf(row))
  return machine.load(Array.from(iterableOf(machine, state), copy))
}

function jsonOf(row: unknown): string {
  return JSON.stringify(row) ?? 'null'
}

function iterableOf(machine: AnyMachine, state: unknown): Iterable<unknown> {
  const rows = machine.save(state)
  // Array.from would take any other object for an empty list.
  if (typeof rows !== 'object' || rows === null || !(Symbol.iterator in rows)) {
    throw new TypeError('save must return an iterable of rows, such as an array')
  }
  return rows
}
