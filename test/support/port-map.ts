import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { usualPorts } from '../../cli/clusters/clusters.ts'
import { freePort } from './ports.ts'

/** Writes a `ports.json` into this data folder, with a free port in place of each one that `npm start` may use. */
export async function writeFreePortMap(data: string): Promise<Readonly<Record<number, number>>> {
  const ports: Record<number, number> = {}
  for (const usual of usualPorts()) ports[usual] = await freePort()
  await writeFile(join(data, 'ports.json'), JSON.stringify(ports))
  return ports
}
