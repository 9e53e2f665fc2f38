import type { ClusterView } from './node-views.ts'

/** Who can start a node: the viewer, the viewer in a terminal only, or another person. */
export type Starter = 'viewer' | 'terminal' | 'another'

/** If no majority answers, says what is wrong and what to do. '' if a majority answers, or may answer. */
export function remedyOf(
  { nodes, voters }: Pick<ClusterView, 'nodes' | 'voters'>,
  starter: Starter = 'viewer',
): string {
  // If this page receives nothing at all, it is the node of this page that is down.
  if (!nodes.some(({ freshness: knowledge }) => knowledge === 'live')) return ''
  const silent = nodes.filter((node) => node.silent && node.member?.voter === true)
  const needed = Math.floor(voters / 2) + 1
  const answer = voters - silent.length
  if (silent.length === 0 || answer >= needed) return ''
  const count = `${answer} of ${voters} nodes ${answer === 1 ? 'answers' : 'answer'}`
  const ids = silent.map(({ id }) => String(id))
  const trouble = `${count}, ${needed} are needed. Nothing can be written.`
  if (starter === 'another') return `${trouble} Your changes wait until enough nodes are back.`
  const where = starter === 'terminal' ? ' in a terminal' : ''
  return `${trouble} Start ${choice(ids, needed - answer)}${where}.`
}

function choice(ids: readonly string[], wanted: number): string {
  if (wanted === ids.length) return nodesText(ids)
  if (wanted === 1) return `node ${listed(ids, 'or')}`
  return `${wanted} of the nodes ${listed(ids, 'and')}`
}

export function nodesText(ids: readonly string[]): string {
  return `${ids.length === 1 ? 'node' : 'nodes'} ${listed(ids, 'and')}`
}

function listed(words: readonly string[], last: 'and' | 'or'): string {
  return words.length === 1
    ? `${words[0]}`
    : `${words.slice(0, -1).join(', ')} ${last} ${words.at(-1)}`
}
