import { signal, useSignal } from '@preact/signals'
import { useEffect, useLayoutEffect, useRef } from 'preact/hooks'
import { countText } from '../../../common/web/model/time-format.ts'
import { server } from '../../../common/web/server.ts'
import { Icon } from '../../../common/web/view/Icon.tsx'
import { Button, UserText } from '../../../common/web/view/parts.tsx'
import { pictureUrl, thumbnailUrl } from '../api.ts'
import { listed } from '../gallery.ts'
import type { Picture } from '../model/shelf.ts'
import { closePicture, showPicture } from '../navigation.ts'
import { requests } from '../requests.ts'
import { Changes } from './Changes.tsx'
import { toDelete } from './dialogs.ts'
import { focusTile } from './Grid.tsx'
import { PictureInfo } from './PictureInfo.tsx'
import { NotShown, useImage } from './Thumbnail.tsx'
import { like, PictureTools } from './Tile.tsx'
import { isZoomed, useSwipe } from './use-swipe.ts'
import { useViewed } from './use-viewed.ts'

const showsInfo = signal(false)

/** The id of the last request that the viewer does not show, so that old news does not cover the picture. */
const hiddenUpTo = signal(0)

function hideChanges(): void {
  hiddenUpTo.value = requests.value[0]?.id ?? 0
}

function toggleInfo(): void {
  showsInfo.value = !showsInfo.value
}

/** One picture, as large as the window allows. */
export function Viewer({ name }: { readonly name: string }) {
  const { pictures, complete } = listed.value
  const { picture, index } = useViewed(name)
  const [previous, next] = index < 0 ? [] : [pictures[index - 1], pictures[index + 1]]
  const isFound = typeof picture !== 'string'
  const dialog = useModal(name)
  useLayoutEffect(hideChanges, [])
  const swipe = useSwipe((direction) => {
    if (direction === 'down') closePicture()
    else go(direction === 'left' ? next : previous)
  })
  useKeys(dialog, {
    ArrowLeft: () => go(previous),
    ArrowRight: () => go(next),
    Home: () => go(pictures[0]),
    End: () => go(pictures.at(-1)),
    i: toggleInfo,
    l: () => isFound && like(picture),
    Delete: () => {
      if (isFound && !server.value.isGuest) toDelete.value = { picture, node: null }
    },
  })
  // Its removal causes a `close` event too, but later. By then another viewer may be open.
  const closed = () => {
    if (dialog.current !== null) closePicture()
  }
  return (
    <dialog
      ref={dialog}
      class="viewer always-dark"
      aria-label={name}
      data-testid="viewer"
      onClose={closed}
    >
      <div class="viewer-bar">
        <Button kind="quiet" icon="cross" label="Close" onClick={closePicture} />
        <div class="viewer-title" aria-live="polite">
          <h2 class="one-line">
            <UserText text={name} oneLine />
          </h2>
          {index >= 0 && (
            <p>{`${countText(index + 1)} of ${countText(pictures.length)}${complete ? '' : '+'}`}</p>
          )}
        </div>
        {isFound && <PictureTools picture={picture} isTabStop />}
        <Button
          kind="quiet"
          icon="info"
          label="About this picture"
          pressed={showsInfo.value}
          onClick={toggleInfo}
        />
      </div>
      <div class={isZoomed.value ? 'stage zoomed' : 'stage'} data-testid="stage" {...swipe}>
        {isFound && <Photo key={pictureUrl(picture)} picture={picture} next={next} />}
        {picture === 'missing' && (
          <p class="no-image">No node that answers has a picture of this name.</p>
        )}
        <Step label="Previous picture" side="previous" to={previous} />
        <Step label="Next picture" side="next" to={next} />
      </div>
      {isFound && showsInfo.value && <PictureInfo picture={picture} />}
      <Changes after={hiddenUpTo.value} />
    </dialog>
  )
}

function go(picture: Picture | undefined): void {
  if (picture === undefined) return
  const shown = requests.value.filter(({ id }) => id > hiddenUpTo.value)
  if (shown.every(({ state }) => state.kind === 'committed')) hideChanges()
  showPicture(picture.name)
}

interface StepProps {
  readonly label: string
  readonly side: 'previous' | 'next'
  readonly to: Picture | undefined
}

/** At the end of the list it is not `disabled`, because it would lose the focus. */
function Step({ label, side, to }: StepProps) {
  return (
    <button
      type="button"
      class={`step ${side}`}
      aria-label={label}
      aria-disabled={to === undefined}
      onClick={() => go(to)}
    >
      <Icon name="hand" />
    </button>
  )
}

/** The thumbnail stands in until the original has come. Then the next original is fetched ahead. */
function Photo({
  picture,
  next,
}: {
  readonly picture: Picture
  readonly next: Picture | undefined
}) {
  const { state, failure, attributes } = useImage(pictureUrl(picture))
  const hasPreview = useSignal(true)
  const box = useRef<HTMLDivElement>(null)
  const nextUrl = state === 'loaded' && next !== undefined ? pictureUrl(next) : null
  useEffect(() => {
    if (nextUrl !== null) new Image().src = nextUrl
  }, [nextUrl])
  // Somebody who holds an arrow key down must not leave a download behind for each picture.
  useLayoutEffect(
    () => () => {
      for (const image of box.current?.querySelectorAll('img') ?? []) image.removeAttribute('src')
    },
    [],
  )
  return (
    <div ref={box} class="photo">
      {failure !== null && <NotShown failure={failure} />}
      {state === 'loading' && hasPreview.value && (
        <img
          class="preview"
          alt=""
          src={thumbnailUrl(picture)}
          onError={() => {
            hasPreview.value = false
          }}
        />
      )}
      {failure === null && (
        <img key="original" alt={picture.name} data-testid="photo" {...attributes} />
      )}
    </div>
  )
}

/** Keeps a dialog open while it is rendered. Afterwards the tile of the picture that was seen last has the focus. */
function useModal(name: string) {
  const dialog = useRef<HTMLDialogElement>(null)
  const seenLast = useRef(name)
  seenLast.current = name
  useLayoutEffect(() => {
    const element = dialog.current
    element?.showModal()
    return () => {
      element?.close()
      focusTile(seenLast.current)
    }
  }, [])
  return dialog
}

/** Keys work wherever the focus is, unless another dialog lies above this one. */
function useKeys(
  dialog: { readonly current: Element | null },
  actions: Readonly<Record<string, () => void>>,
): void {
  useLayoutEffect(() => {
    const listener = (event: KeyboardEvent) => {
      const { key, altKey, ctrlKey, metaKey, repeat } = event
      const isCovered = [...document.querySelectorAll('dialog[open]')].some(
        (each) => each !== dialog.current,
      )
      const action = actions[key]
      if (action === undefined || isCovered || altKey || ctrlKey || metaKey) return
      event.preventDefault()
      if (!repeat || key.startsWith('Arrow')) action()
    }
    addEventListener('keydown', listener)
    return () => removeEventListener('keydown', listener)
  })
}
