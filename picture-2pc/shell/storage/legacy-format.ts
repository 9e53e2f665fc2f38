import type {
  CommitRecord,
  CoordinatorRecord,
  CoordinatorState,
} from '../../protocol/coordinator-io.ts'
import type { NodeName, Origin } from '../../protocol/messages.ts'
import type { ParticipantRecord, Prepared } from '../../protocol/participant-records.ts'
import type { ParticipantSnapshot } from '../../protocol/participant-state.ts'
import type { WalContent } from './write-ahead-log.ts'

/**
 * Commit 520a455 had no incarnations: a coordinator numbered its transactions by `epoch`, the time of its start, and
 * used its disk id as log id. These functions migrate this legacy format to the current one, in which the same log
 * continues.
 */
interface LegacyTransaction {
  readonly transactionId: string
  readonly coordinatorDisk: string
  readonly order?: { readonly epoch: number; readonly number: number } | null
  readonly participants?: readonly NodeName[]
  /** Only of a transaction that is over. */
  readonly decision?: string
}

function originOf({ order, coordinatorDisk: log }: LegacyTransaction): Origin | null {
  return order == null ? null : { log, incarnation: String(order.epoch), number: order.number }
}

function preparedOf(legacy: LegacyTransaction): Prepared {
  const participants = (legacy.participants ?? []).map((name) => ({ name, incarnation: '' }))
  return { ...(legacy as unknown as Prepared), origin: originOf(legacy), participants }
}

/** The vote log of a participant. */
export function migrateVoteLog<W extends WalContent<ParticipantRecord, ParticipantSnapshot>>(
  opened: W,
): W {
  const { snapshot, records } = opened
  const { prepared = [], tombstones = null } = (snapshot ?? {}) as {
    readonly prepared?: readonly LegacyTransaction[]
    readonly tombstones?: readonly LegacyTransaction[]
  }
  const open = new Set(prepared.map(({ transactionId }) => transactionId))
  const migrate = (record: ParticipantRecord): readonly ParticipantRecord[] => {
    if (record.type === 'prepare' && 'order' in record.transaction) {
      open.add(record.transaction.transactionId)
      return [
        {
          type: 'prepare',
          transaction: preparedOf(record.transaction as unknown as LegacyTransaction),
        },
      ]
    }
    if (record.type === 'commit') return [{ ...record, position: record.position ?? 0 }]
    if (record.type !== 'abort' || !('tombstone' in record)) return [record]
    // An abort was also recorded if the participant had voted no.
    const { transactionId } = record.tombstone as LegacyTransaction
    return open.has(transactionId) ? [{ type: 'abort', transactionId }] : []
  }
  const migrated = { ...opened, records: records.flatMap(migrate) }
  if (snapshot === null || tombstones === null) return migrated
  const committed = tombstones.filter(({ decision }) => decision === 'commit')
  const state = {
    lineage: { log: '', position: 0, incarnations: [] },
    pictures: snapshot.pictures,
    prepared: prepared.map(preparedOf),
    committed: committed.map((each) => [each.transactionId, originOf(each)] as const),
    ...{ coordinators: [], heuristicDecisions: [], lacksPictures: false },
  }
  return { ...migrated, snapshot: state }
}

interface Decisions {
  readonly core: CoordinatorState
  readonly requests: readonly CoordinatorRecord[]
}

/** The decision log of a coordinator. `disk` is its disk id. */
export function migrateDecisionLog<W extends WalContent<CoordinatorRecord, Decisions>>(
  opened: W,
  disk: string,
): Omit<W, 'snapshot' | 'records'> & WalContent<CoordinatorRecord, Decisions> {
  const migrate = (record: CoordinatorRecord): CoordinatorRecord => {
    if (record.type === 'end') return { ...record, positions: record.positions ?? [] }
    if (record.type !== 'commit' || record.origin !== undefined) return record
    const origin = originOf({ ...(record as CommitRecord), coordinatorDisk: disk }) as Origin
    return { ...(record as CommitRecord), positions: [], origin }
  }
  const records = opened.records.map(migrate)
  const { snapshot } = opened
  const isLegacy = snapshot === null && records.length > 0 && records[0]?.type !== 'start'
  if (isLegacy) return { ...opened, records: [{ type: 'start', incarnation: disk }, ...records] }
  if (snapshot === null || snapshot.core !== undefined) return { ...opened, records }
  const { unfinished, requests } = snapshot as unknown as Decisions & CoordinatorState
  const lineage = { log: disk, position: 0, incarnations: [[disk, 0] as const] }
  const commits = unfinished.map(migrate) as CommitRecord[]
  const core = { lineage, lastCommits: [], unfinished: commits }
  return { ...opened, records, snapshot: { core, requests: requests.map(migrate) } }
}
