import * as commit from '../commit/details.ts'
import { nodeWords } from '../commit/words.ts'
import { fieldsOf, stateOf } from '../raft/details.ts'
import { type Details, fact } from '../run/details.ts'
import type { Flight } from '../world/flight.ts'
import type { Name } from '../world/process.ts'
import type { Recording } from '../world/recording.ts'
import type { ReplicatedTypes } from './types.ts'

export function messageDetails(
  flight: Flight<ReplicatedTypes['message']>,
  recording: Recording<ReplicatedTypes>,
): Details {
  const { from, to, message } = flight
  if ('kind' in message) return commit.messageDetails({ ...flight, message }, recording)
  const title = `${nodeWords(from)} to ${nodeWords(to).toLowerCase()}`
  return { groups: [{ title, facts: fieldsOf(message) }], decision: null }
}

/** A coordinator is a Raft node whose log holds the records of two-phase commit. */
export function nodeDetails(
  node: Name,
  recording: Recording<ReplicatedTypes>,
  at: number,
): Details {
  const moment = recording.moment(node, at)
  if (moment?.view.kind !== 'replica') return commit.nodeDetails(node, recording, at)
  const { raft, records, isActive, phase } = moment.view
  const [disk, memory] = stateOf({ ...moment, view: raft }, 'coordinator')
  const inLog = fact('records', commit.recordsWords(records, recording), 'in that log')
  const progress = isActive ? commit.progressOf(phase, recording, at) : []
  const groups = [
    { ...disk, facts: [...disk.facts, inLog] },
    { ...memory, facts: [...memory.facts, ...progress] },
  ]
  return { groups, decision: null }
}
