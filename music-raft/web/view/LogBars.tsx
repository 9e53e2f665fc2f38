import { signal } from '@preact/signals'
import { countText } from '../../../common/web/model/time-format.ts'
import { counted } from '../../../common/web/model/wording.ts'
import { FoldingCard } from '../../../common/web/view/FoldingCard.tsx'
import type { IconName } from '../../../common/web/view/Icon.tsx'
import { type Bar, Lanes, type Mark } from '../../../common/web/view/Lanes.tsx'
import { Badge, Button, type Tone } from '../../../common/web/view/parts.tsx'
import {
  compareWithLeader,
  type LogAxis,
  type LogComparison,
  type LogRange,
  type LogZoom,
  logAxis,
  logRanges,
  positionOn,
} from '../model/log-axis.ts'
import type { NodeView } from '../model/node-views.ts'
import { view } from '../store.ts'
import { NodeName } from './role.tsx'

const open = signal(false)
const zoom = signal<LogZoom>('tail')

const PARTS: Readonly<Record<LogRange['kind'], string>> = {
  snapshot: 'in the snapshot',
  applied: 'applied',
  committed: 'committed',
  saved: 'on disk, not committed',
  unsaved: 'in memory',
}

/** Shows the logs of all nodes on one axis. So the viewer sees which node is behind or has different entries. */
export function LogBars() {
  return (
    <FoldingCard title="Logs" hint="which node has which entries" open={open} testId="logs">
      {content}
    </FoldingCard>
  )
}

function content() {
  const { nodes, leadership } = view.value
  const axis = logAxis(nodes, zoom.value)
  const leader =
    nodes.find(({ id }) => leadership.kind === 'leader' && leadership.id === id) ?? null
  const tools = (
    <>
      <Button pressed={zoom.value === 'tail'} onClick={() => setZoom('tail')}>
        Newest entries
      </Button>
      <Button pressed={zoom.value === 'whole'} onClick={() => setZoom('whole')}>
        Whole log
      </Button>
    </>
  )
  const last = Math.max(0, ...nodes.map(({ state }) => state?.lastIndex ?? 0))
  const note = last === 0 ? 'no entries' : entriesText(axis.begin, last)
  const body = (
    <>
      <Lanes
        label="The log of each node"
        lanes={nodes.map((node) => ({
          id: node.name,
          name: <LaneName node={node} leader={leader} />,
          height: 3.1,
        }))}
        bars={nodes.flatMap((node) => partBars(node, axis))}
        marks={nodes.flatMap((node) => sameMark(node, axis))}
        ticks={ticksOf(axis)}
        below="A bar is a part of a log. The number in it is the term of its entries."
      />
      <ul class="legend">
        {Object.entries(PARTS).map(([kind, words]) => (
          <li key={kind}>
            <span class={`swatch ${kind}`} /> {words}
          </li>
        ))}
        <li>
          <span class="swatch match" /> the leader knows that the log up to here is the same as its
          own
        </li>
      </ul>
    </>
  )
  return { note, tools, body }
}

function setZoom(value: LogZoom): void {
  zoom.value = value
}

interface LaneNameProps {
  readonly node: NodeView
  readonly leader: NodeView | null
}

/** The name of the node, and how its log compares with that of the leader. */
function LaneName({ node, leader }: LaneNameProps) {
  const standing = compareWithLeader(node, leader)
  const [tone, icon, words] =
    node.freshness === 'live'
      ? standingWords(standing)
      : (['off', 'clock', node.state === null ? 'Not known' : 'As last heard'] as const)
  return (
    <span class="log-name" data-testid={`log-${node.id}`} data-standing={standing.kind}>
      <NodeName id={node.id} />
      <Badge tone={tone} icon={icon}>
        {words}
      </Badge>
    </span>
  )
}

function standingWords(standing: LogComparison): [Tone, IconName, string] {
  switch (standing.kind) {
    case 'leads':
      return ['accent', 'star', 'Leads']
    case 'same':
      return ['good', 'check', 'Same as the leader’s']
    case 'behind': {
      const { entries } = standing
      return ['off', 'clock', `${counted(entries, 'entry', 'entries')} behind`]
    }
    case 'conflict':
      return ['bad', 'warning', `Differs from entry ${countText(standing.index)} on`]
    case 'diverged':
      return ['bad', 'warning', 'Same log, another state']
    case 'notCompared':
      return ['off', 'question', 'Not compared yet']
    case 'unknown':
      return ['off', 'question', 'No leader to compare']
    default:
      return standing satisfies never
  }
}

/** The entries after `from`, up to `to`. */
function entriesText(from: number, to: number): string {
  return to === from + 1
    ? `entry ${countText(to)}`
    : `entries ${countText(from + 1)} to ${countText(to)}`
}

function partBars(node: NodeView, axis: LogAxis): readonly Bar[] {
  return logRanges(node).map(({ kind, from, to, term }) => {
    return {
      key: `${node.id} ${kind} ${from}`,
      lane: node.name,
      look: `${kind} ${node.freshness}`,
      from: positionOn(axis, from),
      to: positionOn(axis, to),
      height: 0.5,
      words: `Node ${node.id}, ${entriesText(from, to)}: ${PARTS[kind]}${term === null ? '' : `, of term ${term}`}.`,
      ...(term === null ? {} : { text: String(term) }),
    }
  })
}

function sameMark({ id, name, matchIndex }: NodeView, axis: LogAxis): readonly Mark[] {
  if (matchIndex === null) return []
  return [
    {
      key: `${id} same`,
      lane: name,
      look: 'same',
      at: positionOn(axis, matchIndex),
      sign: <path d="M-4-13H4L0-8ZM0-8V10" />,
      words: `The leader knows that node ${id} has the same log up to entry ${countText(matchIndex)}.`,
    },
  ]
}

function ticksOf(axis: LogAxis) {
  const { begin, end, step } = axis
  return Array.from({ length: (end - begin) / step + 1 }, (_, place) => {
    const index = begin + place * step
    return { at: positionOn(axis, index), text: countText(index) }
  })
}
