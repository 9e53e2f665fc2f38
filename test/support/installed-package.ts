import { execFile } from 'node:child_process'
import { join } from 'node:path'
import { promisify } from 'node:util'
import type { OrdinaryUser } from './ordinary-user.ts'

const run = promisify(execFile)

/** Packing writes into `dist` of that folder. So only one test file may pack the project's own folder. */
export async function packed(
  user: OrdinaryUser,
  folder: string,
  ...words: readonly string[]
): Promise<string> {
  const { stdout } = await run('npm', ['pack', '--pack-destination', user.folder, ...words], {
    cwd: folder,
  })
  return join(user.folder, stdout.trim().split('\n').at(-1) ?? '')
}

export function install(user: OrdinaryUser, ...packages: readonly string[]): Promise<string> {
  return user.run('npm', 'install', '--prefer-offline', '--no-audit', '--no-fund', ...packages)
}
