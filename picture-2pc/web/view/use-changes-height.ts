import type { RefObject } from 'preact'
import { useLayoutEffect } from 'preact/hooks'

/** Gives the style sheets the height of the box of changes, as `--changes-height`, while the box can cover the page. */
export function useChangesHeight(box: RefObject<HTMLElement | null>, canCover: boolean): void {
  useLayoutEffect(() => {
    const element = box.current
    if (!canCover || element === null) return
    const { style } = document.documentElement
    const observer = new ResizeObserver(() =>
      style.setProperty('--changes-height', `${element.offsetHeight}px`),
    )
    observer.observe(element)
    return () => {
      observer.disconnect()
      style.removeProperty('--changes-height')
    }
  }, [box, canCover])
}
