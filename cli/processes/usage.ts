// Whether the nodes at the ports of a cluster are those of a data folder.
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { isInUse } from '../../common/disk/in-use.ts'
import { clusters, type Member } from '../clusters/clusters.ts'
import type { Directories } from '../clusters/directories.ts'
import { hasPortMap } from '../clusters/port-map.ts'
import { listens } from '../clusters/ports.ts'
import type { FoundStart } from './control.ts'

export function hasData(data: string, members: readonly Member[]): boolean {
  return members.some(({ name }) => existsSync(join(data, name)))
}

/** Whether the ports answer, although no node of this folder is running. */
export async function othersAnswer(data: string, members: readonly Member[]): Promise<boolean> {
  const locks = () => Promise.all(members.map(({ name }) => isInUse(join(data, name))))
  return (await listens(members)) && !(await locks()).includes(true)
}

/** Whether `--data` rules out the nodes of another folder. `found` is the `start` at the control port. */
export function meansOnlyOwn(
  { data, certificates, isNamed }: Directories,
  found: FoundStart | null,
): boolean {
  if (!isNamed || found?.isBarred) return false
  if (found?.folder || !(hasPortMap(data) || existsSync(certificates))) return true
  // A folder with only ports or certificates describes nodes that run in another way, as in containers.
  return Object.values(clusters(data)).some(({ members }) => hasData(data, members))
}

/** What the client does if its command names no nodes, and so goes to the ports of this folder. */
export async function clientVerdict(
  directories: Directories,
  members: readonly Member[],
  found: FoundStart | null,
): Promise<'send' | 'warn' | 'refuse'> {
  if (found?.nodes || found?.isBarred) return 'send'
  const isOther = async () => found?.folder || othersAnswer(directories.data, members)
  if (meansOnlyOwn(directories, found) && (await isOther())) return 'refuse'
  return found === null ? 'send' : 'warn'
}
