// What the footer of `start` says about the nodes.
import type { NodeProcess } from '../processes/node-process.ts'
import type { LogView } from '../terminal/log-view.ts'
import type { Footer } from '../terminal/screen.ts'

/** A node, and the key that kills and starts it. */
export interface KeyedNode {
  readonly key: string
  readonly process: Pick<NodeProcess, 'name' | 'state' | 'ledTerm' | 'belongs'>
}

const STATES = { starting: 'starts', running: 'runs', paused: 'paused', dead: 'dead' } as const

/** `hasKeys`: whether keys are read. They are not in the background. */
export function statusOf(
  nodes: readonly KeyedNode[],
  { counts, showsAll }: Pick<LogView, 'counts' | 'showsAll'>,
  hasKeys: boolean,
  typeErrors = 0,
): Pick<Footer, 'heading' | 'cells'> {
  const leader = leaderAmong(nodes.map(({ process }) => process))
  const leads =
    leader === undefined ? 'no leader' : `${leader.name} leads in term ${leader.ledTerm}`
  const hasRaft = nodes.some(({ process }) => process.name.startsWith('raft-'))
  const heartbeats = hasRaft ? `${counts.heartbeat} heartbeats, ` : ''
  const does = !hasKeys ? 'hidden:' : showsAll ? 'h hides' : 'h shows'
  return {
    heading: [
      ...(typeErrors === 0 ? [] : [`${typeErrors} type error${typeErrors === 1 ? '' : 's'}`]),
      ...(hasRaft ? [leads] : []),
      `${does} ${heartbeats}${counts.housekeeping} housekeeping`,
      ...(hasKeys ? ['digits kill, start'] : []),
    ],
    cells: nodes.map(({ key, process }) => {
      const state = process === leader ? 'leads' : STATES[process.state]
      return `${hasKeys ? `${key}:` : ''}${process.name} ${process.belongs ? state : 'can join'}`
    }),
  }
}

/** A leader that is cut off does not know at once that a later term has begun. */
function leaderAmong(nodes: readonly KeyedNode['process'][]): KeyedNode['process'] | undefined {
  return nodes
    .filter(({ ledTerm, state }) => ledTerm !== null && state !== 'paused')
    .sort((a, b) => (b.ledTerm ?? 0) - (a.ledTerm ?? 0))[0]
}
