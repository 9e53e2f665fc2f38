import { signal } from '@preact/signals'
import { useRef } from 'preact/hooks'
import { type HeldRow, heldRows } from '../model/held-rows.ts'

const HOLD_MS = 1000

const isHeld = signal(false)
let timer: ReturnType<typeof setTimeout> | undefined

function hold(): void {
  isHeld.value = true
  clearTimeout(timer)
  timer = setTimeout(() => {
    isHeld.value = false
  }, HOLD_MS)
}

/** For what stands above the rows and would push them: the value as it was when they were last free to move. */
export function useHeld<Value>(value: Value): Value {
  const shown = useRef(value)
  if (!isHeld.value) shown.current = value
  return shown.current
}

/**
 * Rows keep their places for a second after a pointer has moved over their list or touched it. Give `pointer` to the
 * element around them as its props. `list` names what is listed: the rows of another search are not held.
 */
export function useHeldRows<Row>(rows: readonly Row[], keyOf: (row: Row) => string, list = '') {
  const shown = useRef({ list, rows: [] as readonly HeldRow<Row>[] })
  const kept = isHeld.value && shown.current.list === list ? shown.current.rows : []
  shown.current = { list, rows: heldRows(kept, rows, keyOf) }
  const pointer = { onPointerMove: hold, onPointerDown: hold, onPointerUp: hold }
  return { rows: shown.current.rows, pointer }
}
