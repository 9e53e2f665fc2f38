import assert from 'node:assert/strict'
import { assertMayTruncate } from './invariants.ts'
import type { Entry, LogIndex, NodeId } from './messages.ts'
import { type LeaderRole, noteConfiguration, type State } from './state.ts'

/** Appends, and puts any configuration among the entries into effect (§4.1). */
export function appendEntries(state: State, entries: readonly Entry[]): boolean {
  state.log.append(entries)
  let reconfigured = false
  for (const entry of entries) {
    if (noteConfiguration(state, entry.index)) reconfigured = true
  }
  return reconfigured
}

/** Truncates `from` and all later entries. If one held a configuration, the one before is in effect again. */
export function truncateLog(state: State, from: LogIndex): void {
  assertMayTruncate(state, from)
  state.log.truncateFrom(from)
  state.saves.truncated(from)
  state.output.events.push({ kind: 'truncated', from })
  if (!state.configurations.truncateFrom(from)) return
  const { index, current: configuration } = state.configurations
  const committed = index <= state.commitIndex
  state.output.events.push({ kind: 'configChanged', index, configuration, committed })
}

/** Adds an entry of this leader. It is encoded here and nowhere else. */
export function appendAsLeader(
  state: State,
  leader: LeaderRole,
  command: string,
  data: Uint8Array,
): Entry {
  const term = state.currentTerm
  const index = state.log.lastIndex + 1
  const encoded = state.options.encodeEntry({ term, index, command, data })
  const entry: Entry = {
    term,
    index,
    command,
    data: state.options.dataOf?.(encoded) ?? data,
    encoded,
  }
  leader.uncommittedBytes += encoded.length
  appendEntries(state, [entry])
  return entry
}

/** Commits all entries up to `index` (§3.5). A leader names the majority that it has counted. */
export function commitTo(state: State, index: LogIndex, storedOn?: readonly NodeId[]): void {
  if (index <= state.commitIndex) return
  const { log, role, configurations, output } = state
  const term = log.term(index)
  assert(term !== null, `commit ${index} beyond the log, which ends at ${log.lastIndex}`)
  if (role.kind === 'leader') {
    for (let i = state.commitIndex + 1; i <= index; i += 1) {
      role.uncommittedBytes -= log.entry(i)?.encoded.length ?? 0
    }
    role.commitNoticeDue = true
  }
  const configIndex = configurations.index
  const configCommitted = configIndex > state.commitIndex && configIndex <= index
  state.commitIndex = index
  output.events.push({ kind: 'committed', index, term, ...(storedOn && { storedOn }) })
  if (!configCommitted) return
  const configuration = configurations.current
  output.events.push({ kind: 'configChanged', index: configIndex, configuration, committed: true })
}
