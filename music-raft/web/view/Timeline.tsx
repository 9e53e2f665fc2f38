import { signal } from '@preact/signals'
import { describeFault } from '../../../common/sequence/trace.ts'
import { clockText } from '../../../common/web/model/time-format.ts'
import { type Bar, Lanes, type Mark } from '../../../common/web/view/Lanes.tsx'
import { Button, Card } from '../../../common/web/view/parts.tsx'
import { now } from '../../../common/web/view/use-now.ts'
import { type Fault, keyOf, partitionsOf } from '../model/faults.ts'
import { TimeAxis } from '../model/time-axis.ts'
import { model, version } from '../store.ts'
import { showDiagram } from './Diagram.tsx'
import { nodeLanes, roleBars } from './node-lanes.tsx'

const SPANS = [
  { label: '1 min', ms: 60_000 },
  { label: '10 min', ms: 600_000 },
  { label: '1 h', ms: 3_600_000 },
] as const

const span = signal<number>(60_000)
/** The time at the right edge, by the nodes' clocks. Null means the present. */
const edge = signal<number | null>(null)

/** Shows the elections, the faults and the role of each node over time, as far back as events are known. */
export function Timeline({ faults }: { readonly faults: readonly Fault[] }) {
  void version.value
  const present = model.offset.toThere(now.value)
  const begin = Math.min(model.roles.begin ?? present, present - span.value)
  const end = edge.value ?? present
  const oldest = begin + span.value
  const axis = new TimeAxis(end - span.value, end)
  const tools = (
    <>
      {SPANS.map(({ label, ms }) => (
        <Button
          key={label}
          pressed={span.value === ms}
          onClick={() => {
            span.value = ms
          }}
        >
          {label}
        </Button>
      ))}
      <Button disabled={edge.value === null} icon="next" onClick={() => setEdge(null)}>
        Now
      </Button>
    </>
  )
  return (
    <Card title="Elections and roles" tools={tools} testId="timeline">
      <Lanes
        label="Roles of the nodes over time"
        lanes={nodeLanes()}
        bars={[...blindBars(axis), ...partitionBars(faults, axis), ...roleBars(axis)]}
        marks={[...faultMarks(faults, axis), ...elections(axis)]}
        ticks={axis.ticks(model.offset.ms, clockText)}
        below="A bolt is a fault. A star is an election: click it to see its diagram."
      />
      <input
        class="scrub"
        type="range"
        aria-label="Scroll back in time"
        aria-valuetext={edge.value === null ? 'now' : clockText(model.offset.toHere(end))}
        disabled={oldest >= present}
        min={Math.min(oldest, present - 1)}
        max={present}
        step={span.value / 60}
        value={end}
        onInput={(event) => {
          const value = event.currentTarget.valueAsNumber
          setEdge(value >= present - span.value / 60 ? null : value)
        }}
      />
    </Card>
  )
}

function setEdge(time: number | null): void {
  edge.value = time
}

/** Marks when this page had no connection. Events of that time came later, or not at all. */
function blindBars(axis: TimeAxis): readonly Bar[] {
  return [...model.blind].map(({ from, until }) => ({
    key: `blind ${from}`,
    lane: null,
    look: 'blind',
    from: axis.at(from),
    to: axis.at(until ?? axis.end),
    height: 1,
    text: 'no connection',
  }))
}

function faultWords(fault: Fault): string {
  return `Node ${fault.node} ${describeFault(fault, (id) => `node ${id}`)}.`
}

function partitionBars(faults: readonly Fault[], axis: TimeAxis): readonly Bar[] {
  return partitionsOf(faults)
    .filter(({ cut, until }) => cut.time <= axis.end && (until ?? axis.end) >= axis.begin)
    .map(({ cut, until }) => ({
      key: keyOf(cut),
      lane: cut.node,
      look: 'cut-off',
      from: axis.at(cut.time),
      to: axis.at(until ?? axis.end),
      height: 0.92,
      words: faultWords(cut),
    }))
}

const BOLT = <path d="M3-9-6 1.5H-1L-3 9 6-2H1Z" />
/** These end a fault, or are none. */
const UNMARKED: readonly Fault['fault'][] = ['start', 'resume']

function faultMarks(faults: readonly Fault[], axis: TimeAxis): readonly Mark[] {
  return faults
    .filter(
      ({ time, fault, from }) => axis.has(time) && !UNMARKED.includes(fault) && from?.length !== 0,
    )
    .map((fault) => ({
      key: keyOf(fault),
      lane: fault.node,
      look: 'fault',
      at: axis.at(fault.time),
      sign: BOLT,
      words: faultWords(fault),
    }))
}

const STAR = (
  <path d="M0-8 2.4-2.7 8.1-2.1 3.8 1.8 5.1 7.5 0 4.6-5.1 7.5-3.8 1.8-8.1-2.1-2.4-2.7Z" />
)

function elections(axis: TimeAxis): readonly Mark[] {
  return model.history.list
    .filter(({ event, time }) => event.kind === 'becameLeader' && axis.has(time))
    .map(({ key, node, time, event }) => ({
      key,
      lane: node,
      look: 'election',
      at: axis.at(time),
      sign: STAR,
      words: `Node ${node} won the election of term ${event['term']}. Click to see its diagram.`,
      open: () => showDiagram('election', Number(event['term'])),
    }))
}
