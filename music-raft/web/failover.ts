import { computed, signal } from '@preact/signals'
import { anySignal } from '../../common/web/model/any-signal.ts'
import { server } from '../../common/web/server.ts'
import { about, pageOf } from './about.ts'
import { chooseRoute, type Probe, type Route } from './model/node-choice.ts'

const OWN = './'
/** If no node has answered yet, the browser or its link may just be slow. */
const PROBE_TIMEOUT_MS = 15_000
/** After the first answer, the other nodes have this long, or twice as long as that answer took. */
const MIN_GRACE_MS = 1500
/** The pause between two rounds of probes. */
const REST_MS = 1000

export const route = signal<Route>({ kind: 'own' })

/** The address of the node that gets the queue's calls and sends the events. It ends with a slash. */
export const base = computed(() => {
  const chosen = route.value
  return chosen.kind === 'other' ? baseOf(pageOf(chosen.node) ?? OWN) : OWN
})

/** Only the own node takes commands for nodes. */
export const ownAnswers = computed(() => {
  const chosen = route.value
  return chosen.kind === 'own' || (chosen.kind === 'other' && chosen.ownAnswers)
})

let stay = new AbortController()
let isProbing = false

/** Aborts when the page moves to another node. A call to a node that hangs need not wait for its timeout then. */
export function untilMoved(): AbortSignal {
  return stay.signal
}

/** Call this when a node has failed the page. It probes the nodes until the page is back at its own one. */
export async function findNode(): Promise<void> {
  // The supervisor finds a node by itself.
  if (isProbing || server.peek().isSupervisor) return
  isProbing = true
  do {
    await chooseAgain()
    await new Promise((resolve) => setTimeout(resolve, REST_MS))
  } while (route.peek().kind !== 'own')
  isProbing = false
}

async function chooseAgain(): Promise<void> {
  const facts = about.peek()
  if (facts === null) return
  const own = Number(facts.id)
  // The other nodes answer only the origins in PAGES.
  const isKnown = [...facts.pages.values()].some((page) => new URL(page).origin === location.origin)
  const pages = new Map([...(isKnown ? facts.pages : []), [own, OWN]])
  const probes = await probeAll(pages)
  const [before, left] = [base.peek(), stay]
  route.value = chooseRoute(probes, own, route.peek())
  if (base.peek() === before) return
  stay = new AbortController()
  left.abort()
}

async function probeAll(pages: ReadonlyMap<number, string>): Promise<Map<number, Probe>> {
  const began = performance.now()
  const late = new AbortController()
  const signal = anySignal([late.signal, AbortSignal.timeout(PROBE_TIMEOUT_MS)])
  const probes = [...pages].map(async ([id, page]) => {
    const said = await probe(baseOf(page), signal)
    const graceMs = Math.max(MIN_GRACE_MS, 2 * (performance.now() - began))
    if (said.kind !== 'silent') setTimeout(() => late.abort(), graceMs)
    return [id, said] as const
  })
  return new Map(await Promise.all(probes))
}

/** A stale read is answered at once, also without a leader, and names the leader. */
async function probe(at: string, signal: AbortSignal): Promise<Probe> {
  try {
    const response = await fetch(`${at}api/queue/GetQueue`, {
      method: 'POST',
      headers: { 'content-type': 'application/json', 'x-node': 'page', 'x-consistency': 'stale' },
      body: JSON.stringify({ limit: 1 }),
      signal,
    })
    await response.text()
    if (!response.ok) return { kind: response.status === 401 ? 'locked' : 'silent' }
    return { kind: 'answers', leader: Number(response.headers.get('x-leader')) || null }
  } catch {
    return { kind: 'silent' }
  }
}

function baseOf(page: string): string {
  return page === OWN ? OWN : new URL('./', page).href
}
