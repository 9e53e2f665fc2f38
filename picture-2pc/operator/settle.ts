import { escapeControls } from '../../common/escape-controls.ts'
import { RUN_DOCTOR } from '../../common/run-doctor.ts'
import type { Participants } from '../coordinator/participants.ts'
import type { Decision, NodeName, TransactionId } from '../protocol/messages.ts'
import { reasonOf } from '../shell/reason.ts'

const CALL_MS = 5000

/** What the operator has asked for. */
export interface SettleOptions {
  /** `all`: decides all transactions that are in doubt. Null: only shows them. */
  readonly transactionId: TransactionId | 'all' | null
  readonly decision: Decision | null
  /** If false, nothing is changed. */
  readonly understood: boolean
  readonly coordinatorRuns?: boolean
}

/** What one participant knows about a transaction. */
interface ParticipantReport {
  readonly node: NodeName
  readonly state: string
  /** Its record of the transaction, or why it did not answer. */
  readonly record: string
  /** Whether it knows that the coordinator can still decide. */
  readonly awaited: boolean
}

/**
 * Shows what every participant knows about the transactions in doubt. Makes a heuristic decision on one or all of
 * them if the options say so. Returns false if something was refused or failed.
 */
export async function settle(
  participants: Participants,
  options: SettleOptions,
  out: (text: string) => void,
): Promise<boolean> {
  await participants.ready(CALL_MS)
  const { answers, unreachable } = await participants.askAll((client) =>
    client.unary('Status', {}, { deadlineMs: CALL_MS }),
  )
  for (const node of unreachable)
    out(`${node} does not answer, so this list does not show what it knows.\n`)
  const inDoubt = new Set(
    answers.flatMap(([, status]) => status.inDoubt.map(({ transactionId }) => transactionId)),
  )
  const { transactionId, decision } = options
  const all = transactionId === null || transactionId === 'all'
  if (all && inDoubt.size === 0) out('No participant is in doubt about a transaction.\n')
  for (const id of all ? inDoubt : [transactionId]) {
    const reports = await askAll(participants, id)
    if (reports.every(({ state }) => state === 'unknown' || state === 'unreachable')) {
      out(`No participant that answers knows ${id}.\n`)
      return false
    }
    out(report(id, reports, options.coordinatorRuns === true))
    if (decision === null) continue
    if (reports.some(({ awaited }) => awaited)) {
      out(all ? 'It is left out.\n' : 'Refused.\n')
      if (all) continue
      return false
    }
    const wanted = (all ? proof(reports).decision : null) ?? decision
    if (!(await decide(participants, { ...options, decision: wanted, reports, id }, out)))
      return false
  }
  return true
}

function askAll(participants: Participants, id: TransactionId): Promise<ParticipantReport[]> {
  return Promise.all(participants.names.map((node) => ask(participants, node, id)))
}

/** Asks a participant what it knows about a transaction. If it is in doubt, it first does what `decision` says, if given. */
async function ask(
  participants: Participants,
  node: NodeName,
  transactionId: TransactionId,
  decision: Decision | '' = '',
): Promise<ParticipantReport> {
  const request = { transactionId, decision, coordinatorId: participants.node }
  try {
    const client = participants.named(node)
    const { state, record, awaited } = await client.unary('Settle', request, {
      deadlineMs: CALL_MS,
    })
    return { node, state, record, awaited }
  } catch (error) {
    return { node, state: 'unreachable', record: reasonOf(error), awaited: false }
  }
}

function lineOf({ node, state, record }: ParticipantReport): string {
  return escapeControls(`  ${node}  ${state}  ${record}`.trimEnd())
}

function report(
  id: TransactionId,
  reports: readonly ParticipantReport[],
  coordinatorRuns: boolean,
): string {
  const { why } = proof(reports, coordinatorRuns)
  return [`\nTransaction ${id}`, ...reports.map(lineOf), `  ${why}`, ''].join('\n')
}

/** Which decision the records prove, and why. Null: none. */
function proof(
  reports: readonly ParticipantReport[],
  coordinatorRuns = false,
): {
  readonly decision: Decision | null
  why: string
} {
  const committed = reports.find(({ state }) => state === 'committed')
  if (committed !== undefined) {
    return { decision: 'commit', why: `Proven: commit. ${committed.node} has committed it.` }
  }
  const aborted = reports.find(({ state }) => state === 'aborted')
  if (aborted !== undefined) {
    return { decision: 'abort', why: `Proven: abort. ${aborted.node} has aborted it.` }
  }
  if (reports.some(({ awaited }) => awaited)) {
    const why = coordinatorRuns
      ? `Not lost so far: the coordinator runs, but it decides only when all participants have accepted it. If this stays so, something is wrong. ${RUN_DOCTOR}`
      : 'Not lost: the coordinator has the decision on its disk. Start it. If that disk is gone for good, start it with an empty one first.'
    return { decision: null, why }
  }
  const without = reports.find(({ state }) => state === 'unknown')
  if (without !== undefined) {
    const why = `Not proven, but probably abort: ${without.node} has no record of it. So it never voted yes, unless its disk was replaced.`
    return { decision: null, why }
  }
  const why =
    'Not proven: all participants that answer voted yes. The coordinator may have decided either way, and told its client.'
  return { decision: null, why }
}

async function decide(
  participants: Participants,
  {
    id,
    decision,
    reports,
    understood,
  }: SettleOptions & {
    readonly id: TransactionId
    readonly decision: Decision
    readonly reports: readonly ParticipantReport[]
  },
  out: (text: string) => void,
): Promise<boolean> {
  const proven = proof(reports).decision
  if (proven !== null && proven !== decision) {
    out(`Refused: the records prove the opposite of ${decision}.\n`)
    return false
  }
  const missing = reports.filter(({ state }) => state === 'unreachable').map(({ node }) => node)
  if (proven === null && missing.length > 0) {
    out(`Refused: ${missing.join(', ')} may know the decision. Start it first.\n`)
    return false
  }
  // Participants that have the same decision already are told as well. They record it as heuristic, and report
  // heuristic damage if the coordinator later says the opposite.
  const told = reports
    .filter(({ state }) => state !== 'unreachable' && (state !== 'unknown' || decision === 'abort'))
    .map(({ node }) => node)
  if (!understood) {
    const risk =
      proven === null
        ? ' The coordinator may have decided the opposite. Then the client was told that other decision, and the picture may differ between the participants.'
        : ''
    out(
      `Nothing was changed. Add --i-understand to ${decision} it on ${told.join(', ')}. That cannot be undone.${risk} If the coordinator comes back and says the opposite, the participants log an error.\n`,
    )
    return true
  }
  const wanted = decision === 'commit' ? 'committed' : 'aborted'
  // One after the other, always in the same order: if two operators decide at the same time, the first participant
  // follows one of them, and the other operator stops here.
  const failed: NodeName[] = []
  for (const node of told) {
    const answer = await ask(participants, node, id, decision)
    out(`${lineOf(answer)}\n`)
    if (answer.state === wanted) continue
    failed.push(node)
    if (answer.state !== 'unreachable') break
  }
  if (failed.length === 0) return true
  out(
    `Stopped, because ${failed.join(', ')} has not ${wanted} it. When it runs again, repeat this command for ${id}.\n`,
  )
  return false
}
