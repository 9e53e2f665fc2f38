import { computed, effect, signal } from '@preact/signals'
import { server } from '../../common/web/server.ts'
import { GUEST_VIEWS, HOME, hashOf, type Route, routeOf, VIEWS } from './model/route.ts'

export const views = computed(() => (server.value.isGuest ? GUEST_VIEWS : VIEWS))
export const route = signal<Route>(HOME)

/** The state of a history entry that this page added for the viewer. Closing the viewer goes back from it. */
const OPENED_HERE = 'viewer'

/** Follows the address. Call it once. */
export function followAddress(): void {
  effect(() => {
    route.value = routeOf(location.hash, views.value) ?? { ...HOME, view: views.value[0].id }
  })
  addEventListener('hashchange', () => {
    route.value = routeOf(location.hash, views.value) ?? route.value
  })
}

export function showView(view: string): void {
  const next = routeOf(`#${view}`) ?? HOME
  if (next.view !== route.value.view) history.pushState(null, '', hashOf(next))
  route.value = next
  scrollTo({ top: 0 })
}

/** Opens the viewer, or shows another picture in it. All its pictures share one entry of the history. */
export function showPicture(picture: string): void {
  const next = { ...route.value, picture }
  if (route.value.picture === null) history.pushState(OPENED_HERE, '', hashOf(next))
  else history.replaceState(history.state, '', hashOf(next))
  route.value = next
}

export function closePicture(): void {
  if (route.value.picture === null) return
  route.value = { ...route.value, picture: null }
  if (history.state === OPENED_HERE) history.back()
  else history.replaceState(null, '', hashOf(route.value))
}
