import { createReadStream, createWriteStream, existsSync, rmSync } from 'node:fs'
import { mkdtemp, open, rename, rm, stat } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { dirname, join, resolve } from 'node:path'
import { PassThrough } from 'node:stream'
import { pipeline } from 'node:stream/promises'
import { syncDirectory } from '../../common/disk/durable-file.ts'
import { messageOf } from '../../common/errors.ts'
import { FILE_NAMES, packBoth, unpackedBackup } from '../../common/operator/backup-file.ts'
import { AdvisedError, advised, asAdvice } from './advice.ts'
import { CLUSTER_NAMES, type DeployedCluster, type Deployment, enter } from './deployment.ts'
import { megabytes, verifyBackup } from './read-backup.ts'
import type { Terminal } from './terminal.ts'

/** Saves the clusters that are in use. The file gets its name only when it is complete and verified. */
export async function backup(
  deployment: Deployment,
  terminal: Terminal,
  given: string | undefined,
): Promise<number> {
  const used = deployment.clusters.filter(({ usage }) => usage !== 'unused')
  const [first] = used
  if (first === undefined)
    throw new Error('No cluster runs or has data here, so there is nothing to save.')
  const isOutput = given === '-' || (given === undefined && deployment.isContainer)
  if (isOutput && terminal.stdout.isTTY) {
    throw new Error(
      'A backup cannot go to a terminal: add "> FILE", and give docker the option -T.',
    )
  }
  for (const { kind, usage } of deployment.clusters) {
    if (usage === 'unused') terminal.warn(`Not in the backup: the ${kind}, which has no data here.`)
  }
  if (isOutput && used.length === 1) {
    terminal.warn(`The backup is verified. It holds ${await toOutput(first, terminal)}.`)
    return 0
  }
  const time = new Date().toISOString().slice(0, 19).replaceAll(':', '-')
  const name =
    used.length === 1 ? FILE_NAMES[first.kind].replace('.', `-${time}.`) : `votelab-${time}.tar`
  const target = isOutput ? null : resolve(deployment.cwd, given ?? name)
  if (target !== null && existsSync(target)) {
    throw new Error(`${target} exists, and a backup replaces no file: choose another name.`)
  }
  if (target !== null && !existsSync(dirname(target)))
    throw new Error(`There is no folder ${dirname(target)}.`)
  const folder = await mkdtemp(`${target ?? join(tmpdir(), name)}.partial-`)
  for (const signal of ['SIGINT', 'SIGTERM'] as const) {
    process.once(signal, () => {
      rmSync(folder, { recursive: true, force: true })
      process.kill(process.pid, signal)
    })
  }
  try {
    const file = await toFolder(used, terminal, folder)
    const contents = await verifyBackup(file, used, terminal)
    const { size } = await stat(file)
    if (target === null) await pipeline(createReadStream(file), terminal.stdout, { end: false })
    else await publish(file, target)
    const summary = `${target ?? 'The backup'} (${megabytes(size)}) is verified. It holds ${contents}.`
    if (target === null) terminal.warn(summary)
    else terminal.say(summary)
    return 0
  } finally {
    await rm(folder, { recursive: true, force: true })
  }
}

/** Resolves with the path of the backup. */
async function toFolder(
  clusters: readonly DeployedCluster[],
  terminal: Terminal,
  folder: string,
): Promise<string> {
  let path = ''
  for (const cluster of clusters) {
    path = join(folder, FILE_NAMES[cluster.kind])
    try {
      await pipeline(download(cluster, terminal), createWriteStream(path, { mode: 0o600 }))
    } catch (error) {
      throw failed(
        cluster,
        error,
        clusters.find((each) => each !== cluster),
      )
    }
  }
  if (clusters.length === 1) return path
  const both = join(folder, 'both.tar')
  await pipeline(
    packBoth((kind) => join(folder, FILE_NAMES[kind])),
    createWriteStream(both, { mode: 0o600 }),
  )
  return both
}

async function publish(file: string, target: string): Promise<void> {
  await using handle = await open(file, 'r+')
  await handle.sync()
  await handle.close()
  await rename(file, target)
  await syncDirectory(dirname(target))
}

/**
 * A container has no space for a copy, so the backup is verified as it passes. Its last bytes are held back until then,
 * so that a file that has failed is visibly cut off.
 */
async function toOutput(cluster: DeployedCluster, terminal: Terminal): Promise<string> {
  const output = new PassThrough()
  const written = pipeline(output, terminal.stdout, { end: false })
  let last: Buffer = Buffer.alloc(0)
  async function* passing() {
    for await (const chunk of download(cluster, terminal)) {
      const before = last
      await new Promise((resolve) => output.write(before, resolve))
      last = chunk
      yield chunk
    }
  }
  const verified = async () => {
    const { maintenance } = await enter(cluster, terminal)
    const contents = await maintenance.verify(await unpackedBackup(passing(), cluster.kind))
    output.end(last)
    return contents
  }
  const [contents] = await Promise.all([verified(), written]).catch((error: unknown) => {
    throw failed(cluster, error)
  })
  return contents
}

async function* download(cluster: DeployedCluster, terminal: Terminal): AsyncGenerator<Buffer> {
  const { maintenance, inventory } = await enter(cluster, terminal)
  let bytes = 0
  for await (const chunk of await maintenance.backup(inventory)) {
    bytes += chunk.length
    inventory.progress(`saved ${megabytes(bytes)}`)
    yield chunk
  }
}

function failed(cluster: DeployedCluster, error: unknown, other?: DeployedCluster): AdvisedError {
  const { advice } = advised(cluster, error, asAdvice(cluster.commands({ do: 'wait' })))
  const alone =
    other === undefined
      ? []
      : [
          { text: `Or save only the ${other.kind}:` },
          ...asAdvice(other.again(`backup --cluster ${CLUSTER_NAMES[other.kind]}`)),
        ]
  const message = `No backup was made, because the ${cluster.kind} could not be saved: ${messageOf(error)}`
  return new AdvisedError(message, [...advice, ...alone])
}
