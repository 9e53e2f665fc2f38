import type { CoordinatorRecord } from '../../picture-2pc/protocol/coordinator-io.ts'
import type { Decision, Operation, TransactionId } from '../../picture-2pc/protocol/messages.ts'
import type { ParticipantRecord } from '../../picture-2pc/protocol/participant-records.ts'
import type { Name } from '../world/process.ts'
import type { Recording } from '../world/recording.ts'
import type { Watched } from './queries.ts'
import type { CommitEvent, CommitHost, ShownRecord } from './types.ts'

/** What the events of a run tell about one transaction. */
export interface Transaction {
  readonly id: TransactionId
  /** `T1`, `T2` and so on, in the order of their first events. */
  readonly label: string
  readonly at: number
  readonly filename: string
  /** Null if the part of the coordinator does not have its beginning. */
  readonly operation: Operation['kind'] | null
  /** The first decision of any node. */
  decided: { readonly at: number; readonly decision: Decision } | null
  /** The coordinator that has decided to abort it. Only its memory has that. */
  abortedBy?: { readonly at: number; readonly node: Name }
}

const indexes = new WeakMap<object, { read: number; readonly all: Map<string, Transaction> }>()

/** The transactions of a run so far, oldest first. Each event is read only once. */
export function transactionsOf(recording: Recording<Watched>): ReadonlyMap<string, Transaction> {
  const index = indexes.get(recording) ?? { read: 0, all: new Map<string, Transaction>() }
  indexes.set(recording, index)
  for (const timed of recording.events.slice(index.read)) {
    const [at, event] = [timed.at, timed.event as CommitEvent]
    if (!('transactionId' in event)) continue
    const id = event.transactionId
    if (!index.all.has(id) && 'filename' in event) {
      const operation = event.kind === 'began' ? event.operation : null
      const label = `T${index.all.size + 1}`
      index.all.set(id, { id, label, at, filename: event.filename, operation, decided: null })
    }
    const transaction = index.all.get(id)
    if (transaction !== undefined && event.kind === 'decided') {
      transaction.decided ??= { at, decision: event.decision }
      if (event.decision === 'abort' && !('by' in event))
        transaction.abortedBy = { at, node: timed.node }
    }
  }
  index.read = recording.events.length
  return index.all
}

/** A transaction that is older than the recording has the start of its id as its label. */
export function labelOf(recording: Recording<Watched>, id: TransactionId): string {
  return transactionsOf(recording).get(id)?.label ?? id.slice(0, 4)
}

/** The page shows only the last records, and a real log has thousands. */
const MAX_RECORDS = 12

type AnyRecord = CoordinatorRecord | ParticipantRecord

/** Null: the record belongs to no transaction. */
function transactionOf(record: AnyRecord): TransactionId | null {
  const owner = record.type === 'prepare' ? record.transaction : record
  return 'transactionId' in owner ? owner.transactionId : null
}

/** The last records of a log that belong to transactions. `durable`: how many records of the log are durable. */
export function shownRecords(
  records: readonly AnyRecord[],
  durable = records.length,
): readonly ShownRecord[] {
  const first = Math.max(0, records.length - 10 * MAX_RECORDS)
  const shown = records.slice(first).flatMap((record, index) => {
    const transactionId = transactionOf(record)
    const isDurable = first + index < durable
    return transactionId === null ? [] : { type: record.type, transactionId, isDurable }
  })
  return shown.slice(-MAX_RECORDS)
}

export function tellLogged(host: CommitHost, record: AnyRecord, isForced: boolean): void {
  const transactionId = transactionOf(record)
  if (transactionId === null) return
  host.emit({ kind: 'logged', transactionId, type: record.type, isForced })
}
