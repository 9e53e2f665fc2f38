import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { clusters, gatewayPort, possibleMembers } from '../cli/clusters/clusters.ts'
import { freePort } from './ports.ts'

/** Writes a `ports.json` into this data folder, with a free port in place of each one that `npm start` may use. */
export async function writeFreePortMap(data: string): Promise<Readonly<Record<number, number>>> {
  const ofClusters = Object.values(clusters('')).flatMap((cluster) => [
    cluster.control.port,
    ...possibleMembers(cluster).flatMap(({ ports }) => Object.values(ports)),
  ])
  const ports: Record<number, number> = {}
  for (const usual of [...ofClusters, gatewayPort('')]) ports[usual] = await freePort()
  await writeFile(join(data, 'ports.json'), JSON.stringify(ports))
  return ports
}
