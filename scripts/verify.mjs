// npm run verify: runs every tier of tests that needs no swarm, also after one has failed, and prints the time of each.
import { spawn } from 'node:child_process'
import { randomInt } from 'node:crypto'
import { once } from 'node:events'
import { root } from '../cli/ready.mjs'
import '../cli/end-with-npm.mjs'

const TIERS = ['check', 'test', 'test:slow', 'test:long', 'test:browser', 'test:compose']

/** @param {string} script */
async function passes(script) {
  const words = [process.env.npm_execpath ?? '', 'run', '--silent', script]
  const child = spawn(process.execPath, words, { cwd: root, stdio: 'inherit' })
  const end = () => child.kill()
  process.on('exit', end)
  const [code] = await once(child, 'close')
  process.off('exit', end)
  return code === 0
}

/** @type {(passed: boolean, since: number, what: string) => string} */
const lineOf = (passed, since, what) =>
  `${((performance.now() - since) / 60_000).toFixed(1).padStart(6)} min  ${passed ? '✔' : '✖'} ${what}`

process.on('SIGTERM', () => process.exit(143))
process.env.SAMPLE_SEED ??= String(randomInt(1_000_000))
const sample = `Node.js ${process.version}. The same sample again: SAMPLE_SEED=${process.env.SAMPLE_SEED} npm run verify`
console.log(sample)
const lines = []
for (const script of TIERS) {
  console.log(`\n== npm run ${script}`)
  const began = performance.now()
  const passed = await passes(script)
  if (!passed) process.exitCode = 1
  lines.push(lineOf(passed, began, `npm run ${script}`))
}
console.log(['', ...lines, lineOf(process.exitCode !== 1, 0, 'in all'), sample].join('\n'))
if (process.exitCode === 1)
  console.log(
    'The logs of failed tests are in test-failures. npm test -- --failed runs them again.',
  )
