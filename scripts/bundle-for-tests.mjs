// Replaces the programs of the test build with their bundles. Those are what ships, and they start with half the CPU time.
// What the compiler wrote stays beside each, for test/support/unbundled.ts.
import { createHash } from 'node:crypto'
import { copyFileSync, existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { root } from '../cli/ready.mjs'
import { bundleOne, PROGRAMS } from './bundle.mjs'

const BESIDES_SOURCES = ['scripts/bundle.mjs', 'package-lock.json', 'tsconfig.json']

/**
 * Each input is read once, and if it is known, before it is bundled. So an edit during the build is noticed next time.
 * @type {Map<string, string>}
 */
const hashes = new Map()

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
  const [main, unbundled, list] = ['js', 'unbundled.mjs', 'inputs.txt'].map((ending) =>
    join(folder, `${program}.${ending}`),
  )
  const isBundle = readFileSync(main, 'latin1').includes('THIRD-PARTY-LICENSES.txt')
  const [hash, ...known] = existsSync(list) ? readFileSync(list, 'utf8').split('\n') : []
  if (hash === hashOf(known) && isBundle) return
  if (!isBundle) copyFileSync(main, unbundled)
  rmSync(list, { force: true })
  try {
    const inputs = [...(await bundleOne(program, folder)), ...BESIDES_SOURCES]
    writeFileSync(list, [hashOf(inputs), ...inputs].join('\n'))
  } catch {
    // esbuild has printed the error. The tests of other files can run, but none may run the old code.
    copyFileSync(unbundled, main)
  }
}

/**
 * One hash of the content of these files. Their times would not do: `mv` and `cp -p` give new content an old time.
 * @param {readonly string[]} inputs
 */
function hashOf(inputs) {
  for (const input of inputs) {
    if (hashes.has(input)) continue
    const path = join(root, input)
    hashes.set(input, existsSync(path) ? sha256(readFileSync(path)) : '')
  }
  return sha256(inputs.map((input) => hashes.get(input)).join())
}

/** @param {string | Buffer} content */
function sha256(content) {
  return createHash('sha256').update(content).digest('hex')
}
