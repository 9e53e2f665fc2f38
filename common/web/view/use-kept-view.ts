import type { RefObject } from 'preact'
import { useLayoutEffect, useRef } from 'preact/hooks'

/**
 * When rows change their `order`, the view follows only a button that somebody sees and uses by keyboard. Chromium
 * scrolls to any button that is moved while it has the focus. So others lose it, and `useKeptFocus`, which must be
 * called first, gives it back.
 */
export function useKeptView(box: RefObject<HTMLElement | null>, order: string): void {
  const drawn = useRef(order)
  const focused = drawn.current === order ? null : box.current?.querySelector('button:focus')
  drawn.current = order
  const isFollowed = focused?.matches(':focus-visible') === true && isInSight(focused)
  if (!isFollowed && focused instanceof HTMLElement) focused.blur()
  useLayoutEffect(() => {
    if (isFollowed) focused?.scrollIntoView({ block: 'nearest' })
  })
}

function isInSight(element: Element): boolean {
  const { x, y, width, height } = element.getBoundingClientRect()
  return element.contains(document.elementFromPoint(x + width / 2, y + height / 2))
}
