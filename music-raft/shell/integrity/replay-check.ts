import { join } from 'node:path'
import { readIfExists, replaceFile } from '../../../common/disk/durable-file.ts'
import type { FileSystem } from '../../../common/disk/file-system.ts'
import { writeIdentity } from '../../../common/disk/identity.ts'
import { DiskFull } from '../../../common/disk/storage-errors.ts'
import { ConfigError } from '../../../common/process/config-error.ts'
import type { Entry } from '../../raft/messages.ts'
import type { Observer } from '../observer.ts'
import type { StateMachine } from '../state-machine.ts'
import type { Disk } from '../storage/disk.ts'
import type { Identity } from '../storage/identity.ts'
import type { IdentityFile } from '../storage/identity-file.ts'

/** An operator deletes this file to accept other results. The hash is in the identity, which is saved anyway. */
const CHECK_FILE = 'check-results'
const EXPLANATION =
  'A node stops if its log gives other results than in its last run. Delete this file to accept them at the next start.\n'

/** If the operator has deleted the file, the node forgets its last results, and makes the file again. Rejects with StorageFailure. */
export async function prepareReplayCheck(disk: Disk, fileSystem?: FileSystem): Promise<void> {
  const path = join(disk.directory, CHECK_FILE)
  if ((await readIfExists(path, fileSystem)) !== null) return
  const { results, ...rest } = disk.identity
  disk.identity = rest
  try {
    if (results !== undefined) await writeIdentity(disk.directory, rest, fileSystem)
    await replaceFile(path, Buffer.from(EXPLANATION), fileSystem)
  } catch (error) {
    if (!(error instanceof DiskFull)) throw error
  }
}

/**
 * Stops a node whose log gives other results than in its last run, because a command was changed or is not deterministic.
 * The comparison with the leader (divergence.ts) misses that if the log is short, or if all nodes change alike. A node
 * that has diverged is not checked: its last results were the wrong ones.
 */
export class ReplayCheck implements Observer {
  readonly #machine: Pick<StateMachine<unknown>, 'stateHash'>
  readonly #disk: Disk
  /** Those of the last run until the replay has reached them, and then the newest. */
  #results: Identity['results']
  #isPending: boolean

  constructor(
    machine: Pick<StateMachine<unknown>, 'stateHash'>,
    disk: Disk,
    identity: IdentityFile,
  ) {
    const { results, diverged } = disk.identity
    this.#machine = machine
    this.#disk = disk
    this.#results = diverged ? undefined : results
    this.#isPending = this.#results !== undefined
    identity.track(() => ({ results: this.#results }))
  }

  /** The state may be wrong, so nothing on the disk may come from it yet. */
  get isPending(): boolean {
    const covered = this.#disk.storage.snapshot.current?.lastIncludedIndex ?? 0
    return this.#isPending && covered < (this.#results?.index ?? 0)
  }

  /** Throws ConfigError, which ends the node. */
  applied({ term, index }: Entry): void {
    const last = this.#isPending ? this.#results : undefined
    if (last !== undefined && index < last.index) return
    const hash = this.#machine.stateHash()
    if (last?.index === index && last.term === term && last.hash !== hash) {
      throw new ConfigError([
        `The log up to entry ${index} gives other results than in the last run of this node, so acknowledged writes may be missing from its state. A command, initial or load was changed, or a command depends on time or chance. Start the code of the last run again. Or, to accept the new results, delete ${join(this.#disk.directory, CHECK_FILE)} and start this code again.`,
      ])
    }
    this.#isPending = false
    this.#results = { term, index, hash }
  }
}
