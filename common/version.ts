import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'

/** The version of this program, and the commit that it was built from. Outside a clone, a hash of the build instead. */
export function version(build = join(import.meta.dirname, '..')): string {
  const { version } = JSON.parse(readFileSync(join(build, '../package.json'), 'utf8'))
  const [commit, fingerprint] = [join(build, 'commit'), join(build, 'fingerprint')].map((file) =>
    existsSync(file) ? readFileSync(file, 'utf8').trim() : '',
  )
  if (commit) return `${version} (commit ${commit})`
  return fingerprint ? `${version} (build ${fingerprint})` : version
}
