import { existsSync } from 'node:fs'
import { readdir } from 'node:fs/promises'
import { join } from 'node:path'
import { CorruptLog, TooManyOpenFiles, toStorageError } from '../../common/disk/storage-errors.ts'
import { type LocalNode, RESTORE_MARKER } from '../../common/operator/maintenance.ts'
import { ConfigError } from '../../common/process/config-error.ts'
import type { CoordinatorSnapshot } from '../coordinator/driver.ts'
import { COORDINATOR_RECORDS, type CoordinatorRecord } from '../protocol/coordinator-io.ts'
import { PARTICIPANT_RECORDS, type ParticipantRecord } from '../protocol/participant-records.ts'
import { type ParticipantSnapshot, ParticipantState } from '../protocol/participant-state.ts'
import { checkContent, readOwner } from '../shell/storage/disk.ts'
import { damageOf, roomIn } from '../shell/storage/disk-check.ts'
import { migrateDecisionLog, migrateVoteLog } from '../shell/storage/legacy-format.ts'
import { interruptionIn } from '../shell/storage/replacement.ts'
import { readSavedState } from '../shell/storage/saved-state.ts'
import { readWal, type WalContent } from '../shell/storage/write-ahead-log.ts'
import type { DiskCondition, DiskDescription } from './description.ts'
import { recover } from './handshake.ts'

/** What is on the disk of a node that does not answer. */
export interface LocalDisk<State> {
  readonly disk: DiskDescription
  /** Null if it cannot be read. */
  readonly state: State | null
}

type Reader<State> = (identity: { hasBegun: boolean; disk: string }) => Promise<State | null>

export function directoryOf({ env }: LocalNode): string {
  return env['DATA_DIR'] ?? ''
}

/** Changes nothing. The disk of one of the `participants` is read too, because it may be the last with the pictures. */
export function readParticipantDisk(
  name: string,
  directory: string,
  participants: readonly string[],
): Promise<LocalDisk<ParticipantSnapshot>> {
  return readDisk(name, directory, participants, async ({ hasBegun }) => {
    const log = migrateVoteLog(await readWal<ParticipantRecord, ParticipantSnapshot>(directory))
    checkContent(directory, hasBegun, PARTICIPANT_RECORDS, log)
    if (isEmpty(log)) {
      const files = await readdir(join(directory, 'pictures')).catch(() => [])
      if (files.length > 0) throw new CorruptLog(directory, null, 'it has pictures but no log')
      return null
    }
    const state = new ParticipantState(log.snapshot)
    for (const record of log.records) state.apply(record)
    return state.snapshot()
  })
}

/** Changes nothing. */
export function readCoordinatorDisk(
  name: string,
  directory: string,
  participants: readonly string[],
): Promise<LocalDisk<CoordinatorSnapshot>> {
  return readDisk(name, directory, [name], async ({ hasBegun, disk }) => {
    const read = await readWal<CoordinatorRecord, CoordinatorSnapshot>(directory)
    const log = migrateDecisionLog(read, disk)
    checkContent(directory, hasBegun, COORDINATOR_RECORDS, log)
    if (isEmpty(log)) return null
    const core = recover(name, participants, log.snapshot?.core ?? null, log.records).snapshot()
    return { core, requests: log.snapshot?.requests ?? [] }
  })
}

function isEmpty({ snapshot, records }: WalContent<unknown, unknown>): boolean {
  return snapshot === null && records.length === 0
}

async function readDisk<State>(
  name: string,
  directory: string,
  readable: readonly string[],
  read: Reader<State>,
): Promise<LocalDisk<State>> {
  const room = await roomIn(directory)
  const found = (condition: DiskCondition, detail = '', state: State | null = null) => ({
    disk: { ...room, condition, detail },
    state,
  })
  if (!existsSync(directory)) return found('empty')
  if (existsSync(join(directory, RESTORE_MARKER))) return found('restoring')
  try {
    const interruption = await interruptionIn(directory)
    if (interruption === 'resumable') return found('resumable')
    const saved = await readSavedState<State>(directory)
    if (saved !== null) return found('saved', '', saved)
    if (interruption !== null) return found('damaged', 'a repair was interrupted')
    const identity = await readOwner(directory)
    if (identity !== null && identity.name !== name) {
      return found(
        'foreign',
        identity.name,
        readable.includes(identity.name) ? await read(identity) : null,
      )
    }
    const state = await read(identity ?? { hasBegun: false, disk: '' })
    return state === null ? found('empty') : found('sound', '', state)
  } catch (thrown) {
    const error = toStorageError(thrown, `reading ${directory}`)
    if (error instanceof TooManyOpenFiles) throw error
    if (!(error instanceof ConfigError)) return found('damaged', damageOf(error))
    if (error.message.includes('DATA_DIR belongs to')) return found('foreign', 'a music node')
    return found('unusable', error.message.replace(/\.$/, ''))
  }
}
