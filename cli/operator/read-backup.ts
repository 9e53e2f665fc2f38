import { type Backup, openBackup } from '../../common/operator/backup-file.ts'
import { type DeployedCluster, dataDirectories, enter } from './deployment.ts'
import type { Need } from './room.ts'
import { megabytes } from './sizes.ts'
import type { Terminal } from './terminal.ts'

/** Opens a backup, and shows how much of it has been checked. */
export function openChecked(file: AsyncIterable<Buffer>, terminal: Terminal): Promise<Backup> {
  return openBackup(withProgress(file, 'checked', terminal))
}

/** Reads the parts that belong to these clusters and checks them. Says what they hold, and the room that they need. */
export async function verifyBackup(
  { parts }: Backup,
  clusters: readonly DeployedCluster[],
  terminal: Terminal,
): Promise<{ readonly contents: string; readonly needs: readonly Need[] }> {
  const contents: string[] = []
  const needs: Need[] = []
  for await (const { kind, content } of parts) {
    const cluster = clusters.find((each) => each.kind === kind)
    if (cluster === undefined) continue
    const { maintenance, inventory } = await enter(cluster, terminal)
    const verified = await maintenance.verify(content)
    contents.push(verified.contents)
    for (const node of inventory.nodes) {
      for (const directory of dataDirectories([node]))
        needs.push({ directory, bytes: verified.bytesOn(node) })
    }
  }
  return { contents: contents.join('; '), needs }
}

async function* withProgress(
  chunks: AsyncIterable<Buffer>,
  verb: string,
  terminal: Terminal,
): AsyncGenerator<Buffer> {
  let bytes = 0
  for await (const chunk of chunks) {
    bytes += chunk.length
    terminal.progress(`${verb} ${megabytes(bytes)}`)
    yield chunk
  }
}
