import type { Row, Sequence } from '../../common/sequence/sequence.ts'
import type { Run } from '../search/run.ts'
import { duration } from '../simulation/goal.ts'
import type { Node } from '../simulation/node.ts'
import { rowsOf } from './rows.ts'

/** So many rows of the wait for progress are drawn at its beginning, and as many at its end. */
const ROWS_OF_LAST_WAIT = 11
const ROWS_OF_EARLIER_WAIT = 5
const MAX_TIMERS = 8

/** Draws a run that has a trace. */
export function diagramOf({ world, setup }: Run): Sequence {
  const { failure, judge, nodes, ids } = world
  const trace = world.trace ?? []
  const kind = failure?.rule.kind
  const isStuck = kind === 'progress' || kind === 'advice'
  const rows = rowsOf(trace, { showsTimers: kind === 'advice' })
  if (isStuck) foldWaits(rows)
  const remarks = [
    'A message is drawn where it arrives, and was sent in the step before unless it says otherwise.',
  ]
  if (kind !== 'progress')
    remarks.push('Messages that are not drawn were lost or are still on their way.')
  if (judge.hasLog)
    remarks.push('In a log, c1/2 is the command c1 in an entry of term 2, and null/2 is a no-op.')
  for (const node of nodes) {
    const facts = judge.describe ? [`is ${judge.describe(node)}`] : []
    if (isStuck) facts.push(pendingTimersOf(node))
    if (facts.length > 0) remarks.push(`At the end, ${node.id} ${facts.join(', and ')}.`)
  }
  for (const number of world.nulledNumbers ?? []) {
    remarks.push(`${number} became null, because JSON cannot hold it.`)
  }
  if (failure !== null) {
    const { name, explanation } = failure.rule
    const lane = trace.at(-1)?.node ?? ids[0] ?? ''
    const time = rows.at(-1)?.time ?? 0
    rows.push({ kind: 'note', lane, text: failure.text, tone: 'bad', time, count: 1 })
    remarks.push(`${name}: ${explanation}`)
    if (explanation.includes('§')) remarks.push(`The paper: ${setup.exercise.paper}.`)
  }
  return {
    title: failure === null ? 'This run breaks no rule.' : `${failure.rule.name}: ${failure.text}`,
    lanes: ids.map((id) => ({ id, name: id })),
    rows,
    remarks,
    clock: 'steps',
  }
}

/** Leaves out the middle of each long stretch that follows a change of the network. */
function foldWaits(rows: Row[]): void {
  let end = rows.length
  let kept = ROWS_OF_LAST_WAIT
  for (let at = end - 1; at >= 0; at -= 1) {
    const notice = rows[at]
    if (notice?.kind !== 'note' || notice.tone !== 'main') continue
    const first = at + 1 + kept
    const hidden = end - kept - first
    if (hidden > kept) {
      const time = rows[first]?.time ?? 0
      rows.splice(first, hidden, { ...notice, text: `${hidden} more rows`, tone: 'unknown', time })
    }
    end = at
    kept = ROWS_OF_EARLIER_WAIT
  }
}

function pendingTimersOf({ timers, clock, condition }: Node): string {
  if (condition === 'paused') return 'is off'
  if (timers.size === 0) return 'has no pending timer'
  const pending = [...timers].map(([name, due]) => `${name} in ${duration(due - clock)}`)
  if (pending.length > MAX_TIMERS) pending.splice(MAX_TIMERS, pending.length, '…')
  return `has pending timers: ${pending.join(', ')}`
}
