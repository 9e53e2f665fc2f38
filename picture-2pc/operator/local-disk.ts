import { existsSync } from 'node:fs'
import { readdir } from 'node:fs/promises'
import { join } from 'node:path'
import { CorruptLog, toStorageError } from '../../common/disk/storage-errors.ts'
import { type LocalNode, RESTORE_MARKER } from '../../common/operator/maintenance.ts'
import { ConfigError } from '../../common/process/config-error.ts'
import type { CoordinatorSnapshot } from '../coordinator/driver.ts'
import { COORDINATOR_RECORDS, type CoordinatorRecord } from '../protocol/coordinator-io.ts'
import { PARTICIPANT_RECORDS, type ParticipantRecord } from '../protocol/participant-records.ts'
import { type ParticipantSnapshot, ParticipantState } from '../protocol/participant-state.ts'
import { checkContent, readOwner } from '../shell/storage/disk.ts'
import { migrateDecisionLog, migrateVoteLog } from '../shell/storage/legacy-format.ts'
import { interruptionIn } from '../shell/storage/replacement.ts'
import { readWal, type WalContent } from '../shell/storage/write-ahead-log.ts'

/** What is on the disk of a stopped node. */
export interface LocalDisk<Content> {
  /** `resumable`: a repair was killed when the new content was complete. `unusable`: no repair would help. */
  readonly condition:
    | 'sound'
    | 'empty'
    | 'damaged'
    | 'foreign'
    | 'resumable'
    | 'restoring'
    | 'unusable'
  /** The end of a sentence that begins with "its disk". */
  readonly why: string
  /** Null if it cannot be read. */
  readonly content: Content | null
}

export type DecisionLog = WalContent<CoordinatorRecord, CoordinatorSnapshot>

export function directoryOf({ env }: LocalNode): string {
  return env['DATA_DIR'] ?? ''
}

/** Changes nothing. The disk of one of the `participants` is read too, because it may be the last with the pictures. */
export function readParticipantDisk(
  node: LocalNode,
  participants: readonly string[],
): Promise<LocalDisk<ParticipantState>> {
  return readDisk(node, participants, async (directory, { hasBegun }) => {
    const log = migrateVoteLog(await readWal<ParticipantRecord, ParticipantSnapshot>(directory))
    checkContent(directory, hasBegun, PARTICIPANT_RECORDS, log)
    if (isEmpty(log)) {
      const files = await readdir(join(directory, 'pictures')).catch(() => [])
      if (files.length > 0) throw new CorruptLog(directory, null, 'it has pictures but no log')
      return null
    }
    const state = new ParticipantState(log.snapshot)
    for (const record of log.records) state.apply(record)
    return state
  })
}

/** Changes nothing. */
export function readCoordinatorDisk(node: LocalNode): Promise<LocalDisk<DecisionLog>> {
  return readDisk(node, [node.name], async (directory, { hasBegun, disk }) => {
    const read = await readWal<CoordinatorRecord, CoordinatorSnapshot>(directory)
    const log = migrateDecisionLog(read, disk)
    checkContent(directory, hasBegun, COORDINATOR_RECORDS, log)
    return isEmpty(log) ? null : log
  })
}

function isEmpty({ snapshot, records }: WalContent<unknown, unknown>): boolean {
  return snapshot === null && records.length === 0
}

async function readDisk<Content>(
  node: LocalNode,
  readable: readonly string[],
  read: (
    directory: string,
    identity: { hasBegun: boolean; disk: string },
  ) => Promise<Content | null>,
): Promise<LocalDisk<Content>> {
  const directory = directoryOf(node)
  const found = (
    condition: LocalDisk<Content>['condition'],
    why: string,
    content: Content | null = null,
  ) => ({ condition, why, content })
  if (!existsSync(directory)) return found('empty', 'is empty')
  if (existsSync(join(directory, RESTORE_MARKER))) {
    return found('restoring', 'holds a restore that is not finished')
  }
  try {
    const interruption = await interruptionIn(directory)
    if (interruption !== null) {
      const condition = interruption === 'resumable' ? 'resumable' : 'damaged'
      return found(condition, 'holds a repair that was interrupted')
    }
    const identity = await readOwner(directory)
    if (identity !== null && identity.name !== node.name) {
      const { name } = identity
      const content = readable.includes(name) ? await read(directory, identity) : null
      return found('foreign', `belongs to ${name}`, content)
    }
    const content = await read(directory, identity ?? { hasBegun: false, disk: '' })
    return content === null ? found('empty', 'is empty') : found('sound', 'is sound', content)
  } catch (thrown) {
    const error = toStorageError(thrown, `reading ${directory}`)
    if (!(error instanceof ConfigError)) {
      return found(
        'damaged',
        `cannot be read (${error.message.replace(/; the log was not.*/, '')})`,
      )
    }
    if (error.message.includes('DATA_DIR belongs to'))
      return found('foreign', 'belongs to a music node')
    return found('unusable', `cannot be used: ${error.message.replace(/\.$/, '')}`)
  }
}
