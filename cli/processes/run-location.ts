import { stat } from 'node:fs/promises'
import type { IncomingHttpHeaders } from 'node:http'

/**
 * A copy of a data folder has the secret of the original, and a renamed one keeps it. So the secret does not prove that a
 * `start` runs on this folder. Nor can paths be compared, because of links, bind mounts and containers. Instead, `start`
 * describes the secret's file at its own path, and a command compares that with the file in its folder: no copy has the
 * change time of its original.
 */
export interface RunLocation {
  /** The data folder that `start` was given. */
  readonly folder: string
  readonly secretFile: FileStamp
}

/** Both are '' if there is no file. */
export interface FileStamp {
  readonly device: string
  readonly changedAt: string
}

const HEADER = 'x-run-location'

export async function stampOf(path: string): Promise<FileStamp> {
  const found = await stat(path, { bigint: true }).catch(() => null)
  return { device: String(found?.dev ?? ''), changedAt: String(found?.ctimeNs ?? '') }
}

export function locationHeader({ folder, secretFile }: RunLocation): Record<string, string> {
  return { [HEADER]: String(new URLSearchParams({ folder, ...secretFile })) }
}

/** Null: another program has answered. */
export function locationIn(headers: IncomingHttpHeaders): RunLocation | null {
  const value = headers[HEADER]
  if (typeof value !== 'string') return null
  const {
    folder = '',
    device = '',
    changedAt = '',
  } = Object.fromEntries(new URLSearchParams(value))
  return { folder, secretFile: { device, changedAt } }
}
