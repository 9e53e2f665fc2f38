import { homedir } from 'node:os'
import { isAbsolute, join, resolve } from 'node:path'

/** The folders that this program writes to. */
export interface Directories {
  readonly data: string
  readonly certificates: string
  /** `--data` has named the folder, so a cluster on other data is not meant. */
  readonly isNamed?: boolean
}

/**
 * In a checkout, both are in its own folder, where the compose files look for the certificates. Elsewhere every user
 * has one folder. `--data` names another one.
 */
export function directories(
  given: string | undefined,
  checkout: string | null,
  environment: NodeJS.ProcessEnv,
): Directories {
  if (given === undefined && checkout !== null) {
    return { data: join(checkout, 'data'), certificates: join(checkout, 'certificates') }
  }
  const data = given === undefined ? join(userFolder(environment), 'votelab') : resolve(given)
  return { data, certificates: join(data, 'certificates'), isNamed: given !== undefined }
}

/** Where the programs of a user keep their data. */
function userFolder({ XDG_DATA_HOME = '', LOCALAPPDATA }: NodeJS.ProcessEnv): string {
  if (isAbsolute(XDG_DATA_HOME)) return XDG_DATA_HOME
  if (process.platform === 'win32') return LOCALAPPDATA || join(homedir(), 'AppData', 'Local')
  if (process.platform === 'darwin') return join(homedir(), 'Library', 'Application Support')
  return join(homedir(), '.local', 'share')
}
