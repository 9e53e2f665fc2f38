import { constants, existsSync } from 'node:fs'
import { access, readdir } from 'node:fs/promises'
import { join } from 'node:path'
import { nodeFileSystem } from '../../common/disk/file-system.ts'
import { freeSpace, nearestExisting } from '../../common/disk/free-space.ts'
import { isLockHeld } from '../../common/disk/in-use.ts'
import { CorruptLog, errnoOf, StorageFailure } from '../../common/disk/storage-errors.ts'
import type { DataSummary } from '../../common/operator/guard.ts'
import { ConfigError } from '../../common/process/config-error.ts'
import { voterIds } from '../raft/configuration.ts'
import type { LogIndex } from '../raft/messages.ts'
import { dataFolder } from '../shell/storage/data-folder.ts'
import { readIdentity } from '../shell/storage/identity.ts'
import { readOnlyFileSystem } from '../shell/storage/read-only.ts'
import { damageOf, findDamage } from '../shell/storage/verify.ts'
import { summarizeDisk } from './data-summary.ts'
import type { NodeDescription, ReplicaFacts } from './description.ts'
import { readSurvivor, type Survivor } from './survivor.ts'

/** The hash of a state to which no client has written. */
export const NO_WRITES = /^0*$/

/** What a data directory shows without being read. It need not exist. */
export interface DirectoryState {
  /** Whether a process holds its lock. null: there is no lock file. */
  readonly isLocked: boolean | null
  readonly isReadOnly: boolean
  readonly freeBytes: number | null
  /** Whether it names a data folder. */
  readonly hasFiles: boolean
  /** As its identity says. '': unknown. */
  readonly clusterId: string
}

export async function examineDirectory(directory: string): Promise<DirectoryState> {
  const existing = nearestExisting(directory)
  const folder = await dataFolder(directory, untouched()).catch(() => existing)
  const written = [existing, join(directory, 'LOCK'), folder]
  return {
    isReadOnly: (await Promise.all(written.map(isReadOnly))).includes(true),
    freeBytes: (await freeSpace(existing).catch(() => null))?.bytes ?? null,
    hasFiles: existsSync(join(directory, 'current')) && existsSync(join(folder, 'identity.json')),
    clusterId: (await readIdentity(folder, untouched()).catch(() => null))?.cluster ?? '',
    isLocked: await isLockHeld(directory),
  }
}

function isReadOnly(path: string): Promise<boolean> {
  return access(path, constants.W_OK).then(
    () => false,
    (error: unknown) => ['EROFS', 'EACCES', 'EPERM'].includes(errnoOf(error)),
  )
}

/** Reads all of a data directory, with its checksums. Changes nothing. */
export async function examineDisk(
  directory: string,
): Promise<Pick<NodeDescription, 'disk' | 'facts'>> {
  const without = (disk: NodeDescription['disk']) => ({ disk, facts: null })
  const names: string[] = await readdir(directory).catch(() => [])
  try {
    if (names.includes('identity.json') && !names.includes('current')) {
      const isLegacy = await readIdentity(directory, untouched()).catch(() => null)
      if (isLegacy === null) return without({ kind: 'pictures' })
      const why = 'Its data have the oldest format (docs/UPGRADING.md).'
      return without({ kind: 'unusable', why })
    }
    const survivor = await readAnyNode(directory)
    if (survivor === null || survivor.clusterId === '') return without({ kind: 'empty' })
    return { disk: { kind: 'data' }, facts: factsOfDisk(survivor) }
  } catch (error) {
    if (error instanceof ConfigError) return without({ kind: 'unusable', why: error.message })
    if (!(error instanceof CorruptLog || error instanceof StorageFailure)) throw error
    return without({ kind: 'damaged', why: damageOf(error) })
  }
}

/** What a data directory holds now. null: no readable data. */
export async function readDataSummary(directory: string): Promise<DataSummary | null> {
  return summarizeDisk(await examineDisk(directory))
}

/** What is damaged in the files of a running node that has applied this entry, or ''. */
export function damageUnder(directory: string, applied: LogIndex): Promise<string> {
  return dataFolder(directory, untouched()).then(
    (folder) => findDamage(folder, () => applied),
    (error: Error) => damageOf(error),
  )
}

/** Reads a data directory, whichever node wrote it. Resolves and rejects like `readSurvivor`. */
export async function readAnyNode(directory: string): Promise<Survivor | null> {
  const folder = await dataFolder(directory, untouched())
  const identity = await readIdentity(folder, untouched())
  return readSurvivor(folder, { id: identity?.nodeId ?? 1 })
}

function untouched() {
  return readOnlyFileSystem(nodeFileSystem)
}

export function factsOfDisk(survivor: Survivor): ReplicaFacts {
  const { nodeId, clusterId, term, last, recovering, configuration, identity, machine } = survivor
  const tracks = machine.size + machine.historySize
  return {
    ...{ nodeId, clusterId, term, last, recovering, tracks },
    diskId: identity.disk,
    bytes: survivor.bytes,
    voters: voterIds(configuration),
    learners: configuration.learners.map(({ id }) => id),
    awaited: identity.awaited ?? [],
    predecessors: identity.predecessors ?? [],
    hasWrites: tracks > 0 || !NO_WRITES.test(machine.stateHash()),
    heard: identity.heard,
    lostWriteIndex: identity.lostWrite?.index ?? 0,
    forked: identity.forked === true,
    diverged: identity.diverged === true || survivor.divergence !== null,
  }
}
