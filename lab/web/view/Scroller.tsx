import type { ComponentChildren, JSX } from 'preact'
import { useLayoutEffect, useRef } from 'preact/hooks'

/** Tables that scroll if they do not fit. It says when there is more below, because many browsers draw no scroll bar. */
export function Scroller({ children }: { readonly children: ComponentChildren }): JSX.Element {
  const box = useRef<HTMLDivElement>(null)
  const measure = () => {
    const { scrollHeight = 0, scrollTop = 0, clientHeight = 0 } = box.current ?? {}
    box.current?.classList.toggle('goes-on', scrollHeight - scrollTop - clientHeight > 2)
  }
  useLayoutEffect(() => {
    const observer = new ResizeObserver(measure)
    if (box.current !== null) observer.observe(box.current)
    return () => observer.disconnect()
  })
  return (
    <div ref={box} class="scroller" onScroll={measure}>
      {children}
    </div>
  )
}
