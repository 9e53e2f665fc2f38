import { useSignal } from '@preact/signals'
import { useRef } from 'preact/hooks'
import { type HeldRow, heldRows } from '../model/held-rows.ts'

const HOLD_MS = 1000

/**
 * Rows keep their places for a second after a pointer has moved over their list or touched it. Give `pointer` to the
 * element around them as its props. `list` names what is listed: the rows of another search are not held.
 */
export function useHeldRows<Row>(rows: readonly Row[], keyOf: (row: Row) => string, list = '') {
  const isHeld = useSignal(false)
  const timer = useRef<ReturnType<typeof setTimeout>>(undefined)
  const shown = useRef({ list, rows: [] as readonly HeldRow<Row>[] })
  const kept = isHeld.value && shown.current.list === list ? shown.current.rows : []
  shown.current = { list, rows: heldRows(kept, rows, keyOf) }
  const hold = () => {
    isHeld.value = true
    clearTimeout(timer.current)
    timer.current = setTimeout(() => {
      isHeld.value = false
    }, HOLD_MS)
  }
  const pointer = { onPointerMove: hold, onPointerDown: hold, onPointerUp: hold }
  return { rows: shown.current.rows, pointer }
}
