/** For each node that is heard, by its name: the nodes from which it was told to cut itself off. */
export type Cuts = ReadonlyMap<string, readonly string[]>

/** The nodes with which this one exchanges no messages. One end of a cut drops them both ways. */
export function cutOffFrom(cuts: Cuts, node: string): readonly string[] {
  const others = [...cuts].filter(([, from]) => from.includes(node)).map(([name]) => name)
  return [...new Set([...(cuts.get(node) ?? []), ...others])]
    .filter((name) => name !== node)
    .sort((a, b) => a.localeCompare(b, 'en', { numeric: true }))
}

/** What to tell which nodes, so that this one is cut off from exactly these. */
export function cutsToSet(cuts: Cuts, node: string, from: readonly string[]): Cuts {
  const toJoin = [...cuts].filter(([name, its]) => its.includes(node) && !from.includes(name))
  const without = toJoin.map(([name, its]) => [name, its.filter((each) => each !== node)] as const)
  return new Map([...without, [node, from]])
}
