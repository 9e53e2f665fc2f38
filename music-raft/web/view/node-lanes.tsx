import type { Bar, Lane } from '../../../common/web/view/Lanes.tsx'
import type { NodeView } from '../model/node-views.ts'
import type { TimeAxis } from '../model/time-axis.ts'
import { ROLE_WORDS } from '../model/words.ts'
import { model, view } from '../store.ts'
import { NodeName } from './role.tsx'

/** One lane for each node. */
export function nodeLanes(): readonly Lane[] {
  return view.value.nodes.map(({ id, name }) => ({
    id: name,
    name: <NodeName id={id} />,
    height: 2.4,
  }))
}

/** A bar for each role that a node had, as long as it had it. */
export function roleBars(axis: TimeAxis): readonly Bar[] {
  return view.value.nodes.flatMap((node) =>
    model.roles.segments(node.id, axis.begin, axis.end).map(({ time, until, state, term }) => ({
      key: `${node.id} ${time} ${state}`,
      lane: node.name,
      look: state,
      from: axis.at(time),
      to: axis.at(until ?? (state === 'unheard' ? axis.end : lastKnown(node, axis))),
      height: state === 'follower' ? 0.12 : 0.7,
      words: `Node ${node.id}: ${ROLE_WORDS[state].toLowerCase()}${state === 'unheard' ? '' : ` in term ${term}`}.`,
      text: state === 'leader' ? `term ${term}` : ROLE_WORDS[state],
    })),
  )
}

/** Where the last bar of a node ends. An unresponsive node may have another role by now. */
function lastKnown({ freshness: knowledge, heardAt }: NodeView, axis: TimeAxis): number {
  return knowledge === 'live' || heardAt === null ? axis.end : model.offset.toThere(heardAt)
}
