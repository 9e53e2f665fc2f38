// Root may repair or restore a cluster that runs as a user. The nodes could not open the files that root has written.
import { lchown, lstat, readdir, realpath, stat } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import type { Finding, InventoryNode } from '../../common/operator/maintenance.ts'
import { quoted } from '../../common/quoted.ts'
import { dataDirectories } from './deployment.ts'

interface Owner {
  readonly uid: number
  readonly gid: number
}

/** The user whose cluster this is: the owner of this folder, of another node's, or of the one above. Null: root. */
async function ownerOf(directory: string, nodes: readonly InventoryNode[]): Promise<Owner | null> {
  for (const path of [directory, ...dataDirectories(nodes), dirname(directory)]) {
    const found = await stat(path).catch(() => null)
    if (found !== null && found.uid !== 0) return found
  }
  return null
}

/** The files and folders of root, down to this depth. No link below `path` is followed. */
async function* ownedByRoot(path: string, depth: number): AsyncGenerator<string> {
  const found = await lstat(path).catch(() => null)
  if (found?.uid === 0) yield path
  if (!found?.isDirectory() || depth === 0) return
  for (const name of await readdir(path).catch(() => [])) {
    if (name !== 'lost+found')
      yield* ownedByRoot(join(path, name), name === 'pictures' && depth < Infinity ? 0 : depth - 1)
  }
}

/** If root runs this, it gives its files on the disks of these nodes to the user whose cluster it is. */
export async function restoreOwnership(
  nodes: readonly InventoryNode[],
  names: readonly string[],
): Promise<void> {
  if (process.getuid?.() !== 0) return
  for (const directory of dataDirectories(nodes.filter(({ name }) => names.includes(name)))) {
    const owner = await ownerOf(directory, nodes)
    if (owner === null) continue
    const real = await realpath(directory).catch(() => directory)
    for await (const path of ownedByRoot(real, Infinity)) {
      // A running node may have removed it, and some file systems have no owners. `doctor` reports what is left.
      await lchown(path, owner.uid, owner.gid).catch(() => undefined)
    }
  }
}

/** Of the nodes that have a fault and do not run, those with files of root. An interrupted command may have left them. */
export async function filesOfRoot(
  nodes: readonly InventoryNode[],
  findings: readonly Finding[],
): Promise<Finding[]> {
  const faulty = findings.flatMap((each) => (each.severity === 'fault' ? each.nodes : []))
  const found: Finding[] = []
  for (const { name, env, hasProcess } of nodes) {
    const directory = env?.['DATA_DIR']
    if (directory === undefined || hasProcess || !faulty.includes(name)) continue
    const owner = await ownerOf(directory, nodes)
    const { value: path } = await ownedByRoot(
      await realpath(directory).catch(() => directory),
      2,
    ).next()
    if (owner === null || path === undefined) continue
    const text = `${path} belongs to root, so ${name} cannot open it when it runs as user ${owner.uid}.`
    const step = `Run this as root: chown -R ${owner.uid}:${owner.gid} ${quoted(`${directory}/`)}`
    found.push({
      severity: 'fault',
      code: 'wrong-owner',
      nodes: [name],
      text,
      next: [{ do: 'manual', text: step }],
    })
  }
  return found
}
