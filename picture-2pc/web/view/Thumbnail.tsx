import { signal, useSignal } from '@preact/signals'
import { useEffect, useRef } from 'preact/hooks'
import { Icon } from '../../../common/web/view/Icon.tsx'
import { type ImageFailure, whyNotShown } from '../api.ts'
import { LoadQueue } from '../model/load-queue.ts'

/** Of the browser's six connections, the events need one, an upload one, and the other requests one. */
const queue = new LoadQueue(3)

/** A picture that could not be read is tried again after this many milliseconds. */
const AGAIN_MS = 5000

/** The addresses that have turned out to have no image. */
export const imageless = signal<ReadonlySet<string>>(new Set())

/** Loads a thumbnail while it is in sight. If it is scrolled past before it has come, the request is cancelled. */
export function Thumbnail({ url }: { readonly url: string }) {
  const box = useRef<HTMLSpanElement>(null)
  const isInSight = useInSight(box)
  const hasPermit = useSignal(false)
  const image = useImage(url)
  const isWanted = isInSight && image.state === 'loading'
  useEffect(() => {
    if (!isWanted) return undefined
    const release = queue.enter(() => {
      hasPermit.value = true
    })
    return () => {
      // Removing the element alone would not end its request.
      const element = box.current?.querySelector('img')
      if (element?.complete === false) element.removeAttribute('src')
      hasPermit.value = false
      release()
    }
  }, [isWanted, hasPermit])
  return (
    <span ref={box} class="thumbnail-box">
      {image.failure !== null ? (
        <NotShown failure={image.failure} />
      ) : (
        (hasPermit.value || image.state === 'loaded') && <img alt="" {...image.attributes} />
      )}
    </span>
  )
}

/** The state of an <img> that has these attributes. The component must be keyed by the address. */
export function useImage(url: string) {
  const state = useSignal<'loading' | 'loaded' | ImageFailure>('loading')
  const { value } = state
  useEffect(() => {
    if (value !== 'notNow') return undefined
    const timer = setTimeout(() => {
      state.value = 'loading'
    }, AGAIN_MS)
    return () => clearTimeout(timer)
  }, [state, value])
  const attributes = {
    src: url,
    class: value,
    draggable: false,
    onLoad: () => {
      state.value = 'loaded'
    },
    onError: async () => {
      state.value = await whyNotShown(url)
      if (state.value !== 'notNow') imageless.value = new Set(imageless.value).add(url)
    },
  }
  return {
    state: value,
    failure: value === 'loading' || value === 'loaded' ? null : value,
    attributes,
  }
}

const FAILURES: Readonly<Record<ImageFailure, string>> = {
  noImage: 'cannot be shown',
  noThumbnail: 'no preview',
  notNow: 'cannot be loaded now',
}

export function NotShown({ failure }: { readonly failure: ImageFailure }) {
  return (
    <span class="no-image">
      <Icon name="pictures" />
      {FAILURES[failure]}
    </span>
  )
}

const watchers = new WeakMap<Element, { value: boolean }>()
const observer = new IntersectionObserver((entries) => {
  for (const { target, isIntersecting } of entries) {
    const isInSight = watchers.get(target)
    if (isInSight !== undefined) isInSight.value = isIntersecting
  }
})

function useInSight(box: { readonly current: Element | null }): boolean {
  const isInSight = useSignal(false)
  useEffect(() => {
    const element = box.current
    if (element === null) return undefined
    watchers.set(element, isInSight)
    observer.observe(element)
    return () => observer.unobserve(element)
  }, [box, isInSight])
  return isInSight.value
}
