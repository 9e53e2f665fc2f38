import { useSignal } from '@preact/signals'
import { useEffect, useRef } from 'preact/hooks'
import { search } from '../api.ts'
import { listed, more } from '../gallery.ts'
import { nearest, type Picture } from '../model/shelf.ts'
import { closePicture, showPicture } from '../navigation.ts'

/** The next page of the list is fetched when the viewer is this near to the end. */
const AHEAD = 10
/** To find the neighbours of a picture that a link names, the list is read up to this length. */
const MAX_READ_FOR_LINK = 5000

export interface Viewed {
  /** `missing`: no node has a picture of this name. */
  readonly picture: Picture | 'unknown' | 'missing'
  /** Its index in the list. -1 if the list does not have it. */
  readonly index: number
}

/** Finds the picture of the viewer. When it is deleted, the viewer goes on to its neighbour. */
export function useViewed(name: string): Viewed {
  const list = listed.value
  const { pictures, complete, asked } = list
  const index = pictures.findIndex((each) => each.name === name)
  const isListed = index >= 0
  const lastListed = useRef<string | null>(null)
  const alone = useSignal<{ readonly name: string; readonly picture: Viewed['picture'] } | null>(
    null,
  )
  useEffect(() => {
    if (isListed) {
      lastListed.current = name
      if (index >= pictures.length - AHEAD) void more()
    } else if (lastListed.current === name) {
      const neighbour = nearest(pictures, name)
      if (neighbour === undefined) closePicture()
      else showPicture(neighbour.name)
    } else if (asked) {
      const isAhead = !complete && name > (pictures.at(-1)?.name ?? '')
      if (isAhead && pictures.length < MAX_READ_FOR_LINK) void more()
      search(name).then(
        (found) => {
          alone.value = { name, picture: found.picture ?? 'missing' }
        },
        () => {
          alone.value = { name, picture: 'missing' }
        },
      )
    }
  }, [name, list])
  return {
    index,
    picture: pictures[index] ?? (alone.value?.name === name ? alone.value.picture : 'unknown'),
  }
}
