import { createHash, type Hash } from 'node:crypto'
import { type DiskOptions, writeNewCluster } from '../../operator/new-cluster.ts'
import type { Member, NodeId } from '../../raft/messages.ts'
import { dataFolder, switchDataFolder, unusedDataFolder } from '../../shell/storage/data-folder.ts'
import { readIdentity } from '../../shell/storage/identity.ts'
import { restoredDiskId } from '../checks/second-cluster-guard.ts'
import type { AnyMachine } from '../machine/machine.ts'
import { Replica } from '../replica/replica.ts'

/** Checks that the machine can load a backup. The result fills the empty data directory of one node from it. */
export async function prepareRestore(
  read: () => AsyncIterable<Uint8Array>,
  machine: AnyMachine,
  nodeId: NodeId,
  voters: readonly Member[],
): Promise<(directory: string, disk?: DiskOptions) => Promise<void>> {
  const replica = new Replica(machine)
  // The ids of the cluster and of the disks come from the backup, so the nodes agree on them without talking.
  const hash = createHash('sha256').update(voters.map(({ id }) => id).join())
  await replica.restore(hashed(read(), hash))
  const cluster = hash.digest('hex').slice(0, 32)
  const identity = () => ({ cluster, disk: restoredDiskId(cluster, nodeId) })

  return async (directory, disk = {}) => {
    const { fileSystem } = disk
    if ((await readIdentity(await dataFolder(directory, fileSystem), fileSystem)) !== null) {
      throw new Error(`${directory} holds the data of a node, and must be empty.`)
    }
    const folder = await unusedDataFolder(directory, fileSystem)
    const origin = { term: 1, last: { term: 1, index: 1 }, state: read() }
    await writeNewCluster(folder, origin, { nodeId, voters, identity, machine: replica.name }, disk)
    await switchDataFolder(folder, fileSystem)
  }
}

async function* hashed(chunks: AsyncIterable<Uint8Array>, hash: Hash): AsyncGenerator<Uint8Array> {
  for await (const chunk of chunks) {
    hash.update(chunk)
    yield chunk
  }
}
