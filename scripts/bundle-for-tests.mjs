// Replaces the programs of the test build with their bundles. Those are what ships, and they start with half the CPU time.
// What the compiler wrote stays beside each, for test/unbundled.ts.
import { copyFileSync, existsSync, readFileSync, utimesSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { root } from '../cli/ready.mjs'
import { bundleOne, PROGRAMS } from './bundle.mjs'
import { changed } from './fresh.mjs'

const BESIDES_SOURCES = ['scripts/bundle.mjs', 'package-lock.json']

/** @param {string} folder the test build, which has just been compiled */
export async function bundleForTests(folder) {
  const compiled = PROGRAMS.filter((program) => existsSync(join(folder, `${program}.js`)))
  await Promise.all(compiled.map((program) => update(program, folder)))
}

/**
 * @param {string} program
 * @param {string} folder
 */
async function update(program, folder) {
  const [main, unbundled, list] = ['js', 'unbundled.mjs', 'inputs.json'].map((ending) =>
    join(folder, `${program}.${ending}`),
  )
  const isBundle = readFileSync(main, 'latin1').includes('THIRD-PARTY-LICENSES.txt')
  if (!isBundle) copyFileSync(main, unbundled)
  else if (isUpToDate(list)) return
  const began = new Date()
  try {
    writeFileSync(list, JSON.stringify([...(await bundleOne(program, folder)), ...BESIDES_SOURCES]))
    utimesSync(list, began, began)
  } catch {
    // esbuild has printed the error. The tests of other files can run, but none may run the old code.
    copyFileSync(unbundled, main)
  }
}

/** @param {string} list names the files that went into a bundle, and is as old as that bundle */
function isUpToDate(list) {
  const bundled = changed(list)
  /** @type {(input: string) => boolean} */
  const isOlder = (input) => (changed(join(root, input)) || bundled) < bundled
  return bundled > 0 && JSON.parse(readFileSync(list, 'utf8')).every(isOlder)
}
