import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { messageOf } from '../../common/errors.ts'

/** Gives the port that is used in place of a usual one. */
export type PortMap = (usual: number) => number

const FILE = 'ports.json'

export function hasPortMap(dataFolder: string): boolean {
  return dataFolder !== '' && existsSync(join(dataFolder, FILE))
}

/** Reads `ports.json` of a data folder, such as `{"5001": 6001}`. So every command with these data finds the same nodes. */
export function readPortMap(dataFolder: string): PortMap {
  if (!hasPortMap(dataFolder)) return (usual) => usual
  const path = join(dataFolder, FILE)
  try {
    const ports = new Map(Object.entries<number>(JSON.parse(textOf(readFileSync(path)))))
    for (const [usual, port] of ports) {
      if (!Number.isInteger(port) || port < 1 || port > 65535)
        throw new Error(`${usual} has no port`)
    }
    return (usual) => ports.get(String(usual)) ?? usual
  } catch (error) {
    throw new Error(`${path} must look like {"5001": 6001} (${messageOf(error)}).`)
  }
}

/** Windows PowerShell writes a byte order mark, and with `>` UTF-16. */
function textOf(bytes: Buffer): string {
  return new TextDecoder(bytes[0] === 0xff ? 'utf-16le' : 'utf-8').decode(bytes)
}
