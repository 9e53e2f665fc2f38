import { createHash, type Hash } from 'node:crypto'
import { openDataDirectory } from '../../common/disk/data-directory.ts'
import { writeNewCluster } from '../operator/new-cluster.ts'
import { restoredDiskId } from '../shell/founding.ts'
import { dataFolder, switchDataFolder, unusedDataFolder } from '../shell/storage/data-folder.ts'
import { readIdentity } from '../shell/storage/identity.ts'
import { readBackup } from './backup-file.ts'
import { RaftError } from './error.ts'
import { explain } from './explain.ts'
import { type AnyMachine, type Commands, defineMachine, type Machine } from './machine.ts'
import { checkOptions, checkText, type RaftOptions } from './options.ts'
import { Replica } from './replica.ts'

/**
 * Fills the empty `dataDir` of one node of a new cluster from a file of `backup`. Call it for every node in `peers`, with
 * the same file and the options that `openRaft` then gets. Rejects with RaftError.
 */
export async function restoreBackup<State, C extends Commands<State>, Row>(
  file: string,
  options: RaftOptions<Machine<State, C, Row>>,
): Promise<void> {
  checkText('file', file)
  const voters = checkOptions(options)
  const machine = defineMachine(options.machine) as unknown as AnyMachine
  const { id: nodeId, dataDir } = options
  try {
    const replica = new Replica(machine)
    // The ids of the cluster and of the disks come from the backup, so the nodes agree on them without talking.
    const hash = createHash('sha256').update(voters.map(({ id }) => id).join())
    await replica.restore(hashed(readBackup(file), hash))
    const cluster = hash.digest('hex').slice(0, 32)
    const identity = () => ({ cluster, disk: restoredDiskId(cluster, nodeId) })

    await using data = await openDataDirectory(dataDir, `the restore of node ${nodeId}`)
    if ((await readIdentity(await dataFolder(data.path))) !== null) {
      throw new Error(`${data.path} holds the data of a node, and must be empty.`)
    }
    const folder = await unusedDataFolder(data.path)
    const origin = { term: 1, last: { term: 1, index: 1 }, state: readBackup(file) }
    await writeNewCluster(folder, origin, { nodeId, voters, identity, machine: replica.name })
    await switchDataFolder(folder)
  } catch (cause) {
    throw new RaftError('NO_EFFECT', `${file} was not restored: ${explain(cause)}`, { cause })
  }
}

async function* hashed(chunks: AsyncIterable<Uint8Array>, hash: Hash): AsyncGenerator<Uint8Array> {
  for await (const chunk of chunks) {
    hash.update(chunk)
    yield chunk
  }
}
