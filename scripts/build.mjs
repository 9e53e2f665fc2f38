// npm run build: compiles the sources, bundles the programs and builds the pages into dist. The new build replaces the old
// one only when it is complete, because running clusters still read files of the old one. With --unless-fresh, it does
// nothing if no source is newer than the build.
import { execFileSync } from 'node:child_process'
import { existsSync, renameSync, rmSync, utimesSync, writeFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { end, root, whyNotBuild } from '../cli/ready.mjs'
import { compile } from './compile.mjs'
import { fingerprintOf } from './fingerprint.mjs'
import { isFresh } from './fresh.mjs'

if (process.argv.includes('--unless-fresh') && isFresh()) process.exit()
const obstacle = whyNotBuild()
if (obstacle !== null) end(obstacle)
await import('./generate-types.mjs') // these are sources, so they must be older than the build
const began = new Date()
const { buildPages } = await import('./web.mjs')
const { bundle } = await import('./bundle.mjs')

const dist = join(root, 'dist')
const fresh = `${dist}-${process.pid}`
const old = `${fresh}-old`
process.on('exit', () => [fresh, old].forEach(remove))
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, () => process.exit(1))

const [compiled, declared, ofPages] = await Promise.all([
  compile('tsconfig.build.json', fresh),
  compile('music-raft/library/tsconfig.declarations.json', fresh),
  buildPages(join(fresh, 'web')),
])
const code = compiled || declared
if (code === 0) {
  await bundle(fresh, ofPages)
  writeFileSync(join(fresh, 'commit'), commit())
  writeFileSync(join(fresh, 'fingerprint'), fingerprintOf(fresh))
  utimesSync(fresh, began, began)
  if (existsSync(dist)) renameSync(dist, old)
  renameSync(fresh, dist)
}
process.exitCode = code

/** '' outside of a clone. */
function commit() {
  try {
    const words = ['describe', '--always', '--dirty', '--exclude=*']
    return execFileSync('git', words, { cwd: root, stdio: ['ignore', 'pipe', 'ignore'] })
  } catch {
    return ''
  }
}

function remove(folder) {
  try {
    rmSync(folder, { recursive: true, force: true })
  } catch {
    console.error(
      `The old build belongs to another user. To remove it, run this in ${root}: sudo rm -r ${basename(folder)}`,
    )
  }
}
