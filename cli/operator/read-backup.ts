import { openBackup } from '../../common/operator/backup-file.ts'
import { type DeployedCluster, enter } from './deployment.ts'
import { megabytes } from './sizes.ts'
import type { Terminal } from './terminal.ts'

/** Reads the parts of a file that belong to these clusters, checks them, and says what they hold. */
export async function verifyBackup(
  file: AsyncIterable<Buffer>,
  clusters: readonly DeployedCluster[],
  terminal: Terminal,
): Promise<string> {
  const contents: string[] = []
  const { parts } = await openBackup(withProgress(file, 'checked', terminal))
  for await (const { kind, content } of parts) {
    const cluster = clusters.find((each) => each.kind === kind)
    if (cluster !== undefined)
      contents.push(await (await enter(cluster, terminal)).maintenance.verify(content))
  }
  return contents.join('; ')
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
