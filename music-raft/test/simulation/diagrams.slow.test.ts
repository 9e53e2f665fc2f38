import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { Clock } from '../../../common/clock.ts'
import type { Sequence } from '../../../common/sequence/sequence.ts'
import { shareRows } from '../../../common/sequence/share.ts'
import { assertCausal } from '../../../common/sequence/test/causality.ts'
import { toText } from '../../../common/sequence/text.ts'
import type { Kept, Subject, Trace } from '../../../common/sequence/trace.ts'
import { labelOf } from '../../../common/sequence/words.ts'
import type { RaftTraceEvent } from '../../diagram/events.ts'
import { findRaftTrace } from '../../diagram/find.ts'
import { raftSequence } from '../../diagram/sequence.ts'
import { Tracers } from '../../server/traces/tracers.ts'
import { describeMessage } from '../../shell/message-words.ts'
import { Truth } from './diagram-truth.ts'
import { planOf } from './plan.ts'
import { queueWorkload } from './queue-workload.ts'
import { World } from './world.ts'

const SEEDS = Number(process.env['SEEDS'] ?? 12)
/** The nodes are asked for their traces after so many calls of clients. */
const CALLS_BETWEEN = 100

/** Each node's clock is an hour behind that of the node before it. */
const aheadMsOf = (node: string) => -3_600_000 * Number(node)

/** Runs a seed with the shipped tracers. Returns what the nodes kept at some moments, and what they really sent. */
async function run(seed: number) {
  const running = new Map<string, Tracers>()
  const byClock = new Map<Clock, Tracers>()
  const sent = new Set<string>()
  const truth = new Truth()
  const moments: [Subject, Kept<RaftTraceEvent>][] = []
  let [events, calls] = [0, 0]
  const look = () => {
    const nodes = [...running.keys()].map((node) => ({
      node,
      absence: null,
      startedAt: 0,
      aheadMs: aheadMsOf(node),
    }))
    for (const subject of ['election', 'write'] as const) {
      const parts = [...running.values()].map(({ store }) => store.read(subject))
      const records = parts.flatMap((part) => part.records)
      const memberChanges = parts.flatMap((part) => part.memberChanges ?? [])
      moments.push([subject, { nodes, records, memberChanges, faults: [] }])
    }
  }
  const workload: typeof queueWorkload = {
    ...queueWorkload,
    tracer(id, clock) {
      const node = String(id)
      const wallTime = () => {
        events += 1
        return 1e8 + aheadMsOf(node) + Math.floor(world.scheduler.now) + events * 1e-7
      }
      const tracers = new Tracers({ node, wallTime, monotonicTime: wallTime })
      running.set(node, tracers)
      byClock.set(clock, tracers)
      return tracers.calls
    },
    start(node, machine, platform) {
      const tracers = byClock.get(platform.clock)
      assert.ok(tracers !== undefined)
      node.observe(...tracers.observers, truth.observer(tracers.store.node), {
        sent: (message) =>
          void sent.add(`${message.from} ${message.to} ${describeMessage(message)}`),
      })
      const traced = tracers.calls.around(truth.around(node.write))
      const write: typeof traced = (...request) => {
        calls += 1
        if (calls % CALLS_BETWEEN === 0) look()
        return traced(...request)
      }
      return queueWorkload.start({ ...node, write }, machine, platform)
    },
  }
  const world: World = new World(planOf(seed), false, workload)
  await world.run()
  assert.equal(world.failure, null)
  look()
  return { moments, sent, truth }
}

function check(trace: Trace<RaftTraceEvent>, sent: ReadonlySet<string>): readonly string[] {
  // The order must not depend on knowing how wrong the clocks are.
  const sequence = raftSequence({
    ...trace,
    nodes: trace.nodes.map((each) => ({ ...each, aheadMs: 0 })),
  })
  for (const row of sequence.rows) {
    if (row.kind !== 'arrow' || !/^(RequestVote|AppendEntries|TimeoutNow)/.test(row.name)) continue
    const message = `${row.from} ${row.to} ${row.fields.split(':')[0]}`
    assert.ok(sent.has(message), `${sequence.title}: nobody has sent ${message}`)
  }
  assertCausal(
    sequence,
    trace.events.map((event) => {
      if (event.kind === 'forwarded') {
        const id = `${event.call} ${event.attempt} ${event.code}`
        return { ...event, end: { direction: event.direction, id } }
      }
      if (event.kind !== 'message') return event
      const id = `${event.type} ${event.from} ${event.to} ${event.number} ${describeMessage(event)}`
      return { ...event, end: { direction: event.direction, id } }
    }),
  )
  // These follow from heartbeats, which are not drawn.
  const labels = sequence.rows.map(labelOf)
  const first = (pattern: RegExp) => labels.findIndex((label) => pattern.test(label))
  const follows = first(new RegExp(`^follows Node \\d+ in term ${trace.which}$`))
  if (trace.subject === 'election' && follows >= 0)
    assert.ok(first(/^wins/) < follows, sequence.title)
  const isOfOneLeader = sequence.lanes.some(({ role }) => role === 'leader')
  if (isOfOneLeader && first(/^applies/) >= 0)
    assert.ok(first(/^commits/) < first(/^applies/), sequence.title)
  return labels
}

/** A node that applies below an answer in the text does so in the SVG. */
function assertAppliesStayBelowAnswers(sequence: Sequence): void {
  const drawn = shareRows(sequence).flat()
  for (const [place, answer] of sequence.rows.entries()) {
    if (answer.kind !== 'arrow' || answer.fields !== 'OK') continue
    for (const row of sequence.rows.slice(place)) {
      if (!labelOf(row).startsWith('applies')) continue
      assert.ok(drawn.indexOf(row) > drawn.indexOf(answer), toText(sequence))
    }
  }
}

test('in simulated clusters whose clocks are hours apart, every drawn arrow was sent, notes and answers are true, and no effect stands above its cause', async (t) => {
  const labels = new Set<string>()
  let diagrams = 0
  for (let seed = 1; seed <= SEEDS; seed += 1) {
    const { moments, sent, truth } = await run(seed)
    for (const [subject, kept] of moments.slice(-12)) {
      const numbers = new Set(kept.records.flatMap(({ key }) => /^\d+(?= |$)/.exec(key) ?? []))
      for (const which of ['', ...[...numbers].slice(-20)]) {
        const found = findRaftTrace(kept, subject, which)
        if ('missing' in found) continue
        for (const label of check(found, sent)) labels.add(label)
        truth.check(raftSequence(found), found, kept)
        assertAppliesStayBelowAnswers(raftSequence(found))
        diagrams += 1
      }
    }
  }
  t.diagnostic(`${diagrams} diagrams`)
  const drawn = [...labels].join('\n')
  for (const words of [
    /vote refused.*: §/,
    /forwarded/,
    /steps down/,
    /too few pre-votes/,
    /Answer · (?!OK)/,
    /rejected/,
    /arrival unknown/,
    /sending unknown/,
    /times\)/,
  ]) {
    assert.match(drawn, words)
  }
})
