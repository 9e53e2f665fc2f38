export const VIEWS = [
  { id: 'protocol', label: 'Protocol' },
  { id: 'gallery', label: 'Gallery' },
  { id: 'experiments', label: 'Experiments' },
] as const

/** A guest has come for the gallery. */
export const GUEST_VIEWS = [VIEWS[1], VIEWS[0]] as const

/** What the page shows. It is kept in the fragment of the address: `#gallery`, or `#gallery/NAME`. */
export interface Route {
  readonly view: (typeof VIEWS)[number]['id']
  /** The picture that is open in the viewer. */
  readonly picture: string | null
}

export const HOME: Route = { view: 'protocol', picture: null }

/** Null if the fragment names no view, as that of the skip link. */
export function routeOf(
  hash: string,
  views: typeof VIEWS | typeof GUEST_VIEWS = VIEWS,
): Route | null {
  if (hash === '') return { view: views[0].id, picture: null }
  const [, name, encoded = ''] = /^#([^/]*)(?:\/(.*))?$/.exec(hash) ?? []
  const view = views.find(({ id }) => id === name)?.id
  if (view === undefined) return null
  try {
    return { view, picture: encoded === '' ? null : decodeURIComponent(encoded) }
  } catch {
    return { view, picture: encoded } // typed by hand, with a bare %
  }
}

export function hashOf({ view, picture }: Route): string {
  return picture === null ? `#${view}` : `#${view}/${encodeURIComponent(picture)}`
}
