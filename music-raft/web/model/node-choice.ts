/** What a node said when the page asked whether it is alive. `locked`: it wants the API_TOKEN. */
export type Probe =
  | { readonly kind: 'answers'; readonly leader: number | null }
  | { readonly kind: 'locked' | 'silent' }

/** Where the page sends its calls, and why. "Own" is the node that served the page. */
export type Route =
  | { readonly kind: 'own' }
  /** If the own node answers, it has lost contact with the leader. */
  | { readonly kind: 'other'; readonly node: number; readonly ownAnswers: boolean }
  /** No node answers this page. The nodes in `alive` would answer their own pages. */
  | { readonly kind: 'none'; readonly alive: readonly number[] }

/**
 * Chooses a node that is in contact with a living leader, or else any node that answers. Among these the own node comes
 * first, and then the present one, so that the page moves only for a reason.
 */
export function chooseRoute(
  probes: ReadonlyMap<number, Probe>,
  own: number,
  present: Route,
): Route {
  const leaderOf = new Map<number | null, number | null>()
  const answering: number[] = []
  for (const [id, probe] of probes) {
    if (probe.kind !== 'answers') continue
    answering.push(id)
    leaderOf.set(id, probe.leader)
  }
  const served = answering.filter((id) => {
    const leader = leaderOf.get(id) ?? null
    return leaderOf.get(leader) === leader
  })
  const candidates = served.length > 0 ? served : answering
  if (candidates.includes(own)) return { kind: 'own' }
  const node =
    candidates.find((id) => present.kind === 'other' && id === present.node) ?? candidates[0]
  if (node !== undefined) return { kind: 'other', node, ownAnswers: answering.includes(own) }
  const alive = [...probes.keys()].filter((id) => id !== own && probes.get(id)?.kind === 'locked')
  return { kind: 'none', alive }
}
