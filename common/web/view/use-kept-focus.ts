import type { RefObject } from 'preact'
import { useLayoutEffect } from 'preact/hooks'

/**
 * A browser drops the focus when its element is moved, disabled or removed. This gives it back to an element in the box
 * that has only moved. Otherwise the part of the box that `heir` selects gets it, or the box, which needs a `tabIndex` then.
 */
export function useKeptFocus(box: RefObject<HTMLElement | null>, heir?: string): void {
  const focused = document.activeElement
  const wasInside = box.current?.contains(focused) === true
  useLayoutEffect(() => {
    if (!wasInside || !(focused instanceof HTMLElement)) return
    if (document.activeElement !== document.body && document.activeElement !== focused) return
    const isUsable = focused.isConnected && !focused.matches(':disabled')
    const other = heir === undefined ? box.current : box.current?.querySelector<HTMLElement>(heir)
    ;(isUsable ? focused : other)?.focus({ preventScroll: true })
  })
}
