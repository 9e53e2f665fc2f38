import { createHash } from 'node:crypto'
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'

/**
 * A hash of the compiled code in this folder, without the pages. It tells builds apart that know no commit, as in an image.
 * @param {string} folder
 */
export function fingerprintOf(folder) {
  const hash = createHash('sha256')
  const names = readdirSync(folder, { recursive: true, encoding: 'utf8' })
  for (const name of names.map((each) => each.replaceAll('\\', '/')).sort()) {
    if (!name.endsWith('.js') || name.startsWith('web/')) continue
    hash.update(`${name}\0`).update(readFileSync(join(folder, name)))
  }
  return hash.digest('hex').slice(0, 12)
}
