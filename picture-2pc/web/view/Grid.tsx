import { signal } from '@preact/signals'
import type { ComponentChildren, VNode } from 'preact'
import { useEffect, useLayoutEffect, useRef } from 'preact/hooks'
import { Scroll } from '../../../common/web/view/Scroll.tsx'
import { useKeptFocus } from '../../../common/web/view/use-kept-focus.ts'
import { more, rewinds } from '../gallery.ts'
import { nearest, type Picture } from '../model/shelf.ts'
import { Tile } from './Tile.tsx'

/** When the end of the list is this near, in pixels, more pictures are fetched. */
const AHEAD_PX = 1000

/** The picture that had the focus last. The Tab key stops only at this one, and the arrow keys lead to the others. */
const current = signal('')

interface GridProps {
  readonly pictures: readonly Picture[]
  /** Shown if there are no pictures. */
  readonly empty: ComponentChildren
}

/** The pictures that have been fetched. Scrolling fetches more. */
export function Grid({ pictures, empty }: GridProps) {
  const box = useRef<HTMLDivElement>(null)
  // If the picture that had the focus is removed, the next one gets the focus, or else the gallery itself.
  useKeptFocus(box, pictures.length > 0 ? '.thumbnail[tabindex="0"]' : '.long-list')
  const readOn = () => {
    const list = box.current?.firstElementChild
    if (list == null) return
    const below = list.scrollHeight - list.scrollTop - list.clientHeight
    const beside = list.scrollWidth - list.scrollLeft - list.clientWidth
    if (Math.max(below, beside) < AHEAD_PX) void more()
  }
  useEffect(readOn, [pictures])
  useLayoutEffect(() => box.current?.firstElementChild?.scrollTo(0, 0), [rewinds.value])
  const tabStop = nearest(pictures, current.value)
  return (
    <div ref={box} class="gallery" onFocusIn={noteFocus}>
      <Scroll class="long-list" label="Gallery" onScroll={readOn}>
        {pictures.length === 0 && <div class="empty">{empty}</div>}
        <ul onKeyDown={moveFocus}>{pictures.map((each) => tileOf(each, each === tabStop))}</ul>
      </Scroll>
    </div>
  )
}

/** Gives the focus to the tile of this picture, which also scrolls to it. */
export function focusTile(name: string): void {
  document
    .querySelector<HTMLElement>(`.picture[data-name="${CSS.escape(name)}"] .thumbnail`)
    ?.focus()
}

function moveFocus(event: KeyboardEvent): void {
  const { currentTarget: list, target, key, altKey, ctrlKey, metaKey } = event
  if (!(list instanceof HTMLElement && target instanceof Node) || altKey || ctrlKey || metaKey)
    return
  const tiles = [...list.children]
  const index = tiles.findIndex((tile) => tile.contains(target))
  const columns = getComputedStyle(list).gridTemplateColumns.split(' ').length
  const next = {
    ArrowLeft: index - 1,
    ArrowRight: index + 1,
    ArrowUp: index - columns,
    ArrowDown: Math.min(index + columns, tiles.length - 1),
    Home: 0,
    End: tiles.length - 1,
  }[key]
  if (next === undefined) return
  event.preventDefault()
  tiles[next]?.querySelector<HTMLElement>('.thumbnail')?.focus()
}

const tiles = new WeakMap<Picture, VNode>()

/** A tile is made again only when its picture has changed. */
function tileOf(picture: Picture, isTabStop: boolean): VNode {
  if (isTabStop) return <Tile key={picture.name} picture={picture} isTabStop />
  const tile = tiles.get(picture) ?? <Tile key={picture.name} picture={picture} isTabStop={false} />
  tiles.set(picture, tile)
  return tile
}

function noteFocus({ target }: FocusEvent): void {
  const name = target instanceof Element && target.closest('.picture')?.getAttribute('data-name')
  if (typeof name === 'string') current.value = name
}
