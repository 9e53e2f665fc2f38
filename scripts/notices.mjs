// The licences of bundled packages want their notice in every copy.
import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { root } from '../cli/ready.mjs'

/** The folder of a package, its name, and the path in it. */
export const IN_PACKAGE = /^(.*node_modules\/((?:@[^/]+\/)?[^/]+))(.*)$/

/**
 * The notices of the packages to which these files belong.
 * @param {readonly string[]} files
 */
export function noticesOf(files) {
  const folders = files.flatMap((path) => IN_PACKAGE.exec(path)?.[1] ?? [])
  const absolute = folders.map((folder) => resolve(root, folder))
  // As root, pnpm puts TMPDIR into node_modules, and the build compiles some of our own files there.
  const packages = [...new Set(absolute)].filter((folder) =>
    existsSync(join(folder, 'package.json')),
  )
  return packages.sort().map(noticeOf).join('\n\n')
}

/** @param {string} folder of a package */
function noticeOf(folder) {
  /** @param {string} file */
  const read = (file) => readFileSync(join(folder, file), 'utf8')
  const { name, version, license } = JSON.parse(read('package.json'))
  const files = readdirSync(folder)
  const notices = files.filter((file) => /^(licen[cs]e|notice|copying)/i.test(file))
  // Some packages have their licence at the end of the README.
  const texts = notices.length > 0 ? notices : files.filter((file) => /^readme/i.test(file))
  return [`== ${name} ${version} (${license})`, ...texts.map(read)].join('\n\n')
}
