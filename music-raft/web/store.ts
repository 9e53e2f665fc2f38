import { computed, signal } from '@preact/signals'
import { EventClient } from '../../common/web/event-source.ts'
import { processes } from '../../common/web/server.ts'
import { throttled } from '../../common/web/throttled.ts'
import { now } from '../../common/web/view/use-now.ts'
import { base, findNode } from './failover.ts'
import { ClusterModel } from './model/cluster-model.ts'
import { clusterView } from './model/node-views.ts'

// Holds what the page knows, and decides when the page shows it. It changes only a few times a second,
// because people cannot read faster.
const REDRAW_MS = 150

export const model = new ClusterModel({ kind: 'connecting', before: null })

/** Grows when there is something new to show. */
export const version = signal(0)
export const connection = signal(model.connection)
const redraw = throttled(REDRAW_MS, () => {
  version.value += 1
})

const EVENTS = 'events?cluster=1'

const client = new EventClient({
  url: base.peek() + EVENTS,
  take: (events, heardAt) => {
    model.take(events, heardAt)
    redraw()
  },
  connection: (state) => {
    model.connected(state)
    connection.value = state
    if (state.kind === 'lost') void findNode()
    redraw()
  },
})

/** The nodes that the supervisor runs. They have a card even if none of them was ever heard. */
const supervised = computed(() => [...(processes.value?.keys() ?? [])].map(Number))

/** Everything that the page now says about the cluster. */
export const view = computed(() => {
  // This reads the signal, so that the view is made anew whenever the signal changes.
  void version.value
  return clusterView(model, Math.max(now.value, model.heardAt), supervised.value)
})

/** Call once. */
export function startListening(): void {
  base.subscribe((at) => client.moveTo(at + EVENTS))
  void client.run()
}
