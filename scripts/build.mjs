// @ts-check
// npm run build: compiles the sources, bundles the programs and builds the pages into dist. The new build replaces the old
// one only when it is complete, because running clusters still read files of the old one. With --unless-fresh, it does
// nothing if no source is newer than the build. It checks no types, so that an experiment with a rule runs.
import { execFileSync } from 'node:child_process'
import { existsSync, renameSync, rmSync, utimesSync, writeFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { end, missingPackages, root } from '../cli/ready.mjs'
import { compile } from './compile.mjs'
import { fingerprintOf } from './fingerprint.mjs'
import { isFresh } from './fresh.mjs'
import { noticesOf } from './notices.mjs'

if (process.argv.includes('--unless-fresh') && isFresh()) process.exit()
const obstacle = missingPackages()
if (obstacle !== null) end(obstacle)
await import('./generate-types.mjs') // these are sources, so they must be older than the build
const began = new Date()
const { buildPages } = await import('./web.mjs')
const { bundleOne, PROGRAMS } = await import('./bundle.mjs')

const dist = join(root, 'dist')
const fresh = `${dist}-${process.pid}`
const old = `${fresh}-old`
process.on('exit', () => [fresh, old].forEach(remove))
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, () => process.exit(1))

process.exitCode = await build().catch(report)

/** Resolves with the exit code. */
async function build() {
  const code =
    (await compile('tsconfig.build.json', fresh, '--noCheck')) ||
    (await compile('music-raft/library/tsconfig.declarations.json', fresh))
  // Also after a syntax error: the compiler lists all that follows from it, and esbuild then names the first line.
  const ofPrograms = await Promise.all(PROGRAMS.map((each) => bundleOne(each, fresh, 'silent')))
  if (code !== 0) return code
  const inputs = [...ofPrograms.flat(), ...(await buildPages(join(fresh, 'web')))]
  writeFileSync(join(fresh, 'THIRD-PARTY-LICENSES.txt'), noticesOf(inputs))
  writeFileSync(join(fresh, 'commit'), commit())
  writeFileSync(join(fresh, 'fingerprint'), fingerprintOf(fresh))
  utimesSync(fresh, began, began)
  if (existsSync(dist)) renameSync(dist, old)
  renameSync(fresh, dist)
  return 0
}

/** @param {Error} error The message of one from esbuild has the file and the line. Its stack says nothing about the sources. */
function report(error) {
  console.error('errors' in error ? error.message : error)
  return 1
}

/** '' outside of a clone. */
function commit() {
  try {
    const words = ['describe', '--always', '--dirty', '--exclude=*']
    return execFileSync('git', words, { cwd: root, stdio: ['ignore', 'pipe', 'ignore'] })
  } catch {
    return ''
  }
}

/** @param {string} folder */
function remove(folder) {
  try {
    rmSync(folder, { recursive: true, force: true })
  } catch {
    console.error(
      `The old build belongs to another user. To remove it, run this in ${root}: sudo rm -r ${basename(folder)}`,
    )
  }
}
