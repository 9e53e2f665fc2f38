// Compiles the tests and runs some of them. The end of a file's name says when it is run:
//   .test.ts        npm test: the tests that find most for their time
//   .ci.test.ts     npm run test:slow, and .ci/run
//   .slow.test.ts   npm run test:slow
//   .long.test.ts   npm run test:long: these start the most processes, fill disks, or run thousands of simulations
//   .compose.ts     npm run test:compose, which needs a container engine
//   .swarm.ts       npm run test:swarm, which needs three machines
// npm test -- WORD… runs every test file whose path contains one of the words, even if there are type errors.
import { readdirSync } from 'node:fs'
import { join, relative, sep } from 'node:path'
import { pathToFileURL } from 'node:url'
import { compileTests, runNode, testBuild } from './compile.mjs'
import '../cli/end-with-npm.mjs'

const words = process.argv.slice(2).filter((word) => !word.startsWith('--'))
const wanted = ['slow', 'long'].find((tier) => process.argv.includes(`--${tier}`)) ?? 'quick'
const containers = ['compose', 'swarm'].find((kind) => process.argv.includes(`--${kind}`))
const suffix = `.${containers ?? 'test'}.js`

/** @param {string} path */
function tierOf(path) {
  if (path.endsWith('.long.test.js')) return 'long'
  return /\.(ci|slow)\.test\.js$/.test(path) ? 'slow' : 'quick'
}

// The plain gRPC clients of tests would ask the proxy of a company for processes on this machine.
process.env.no_grpc_proxy = 'localhost,127.0.0.1'
const hasErrors = await compileTests({ despiteErrors: words.length > 0 })
const tests = readdirSync(testBuild, { recursive: true, withFileTypes: true })
  .filter((entry) => entry.isFile() && entry.name.endsWith(suffix))
  .map((entry) => relative(testBuild, join(entry.parentPath, entry.name)).split(sep).join('/'))
  .filter((path) => {
    if (words.length > 0) return words.some((word) => `.test-build/${path}`.includes(word))
    return containers !== undefined || tierOf(path) === wanted
  })
  .sort()
if (tests.length === 0) {
  console.error(`no test matches ${words.join(' ')}`)
  process.exit(1)
}
const isLong = containers === 'swarm' || tests.some((path) => tierOf(path) === 'long')
// Most tests wait for processes and timers, so more files run at a time than there are cores. The slow tier has those
// that need the most CPU time at once. Tests with containers use the same ports, so they run one after the other.
const filesAtOnce = tests.some((path) => tierOf(path) === 'slow') ? 3 : 4
process.exitCode = await runNode(
  '--enable-source-maps',
  '--test',
  // A test that hangs must end the run with its name.
  `--test-timeout=${(isLong ? 60 : 10) * 60_000}`,
  `--test-concurrency=${containers === undefined ? filesAtOnce : 1}`,
  `--test-reporter=${pathToFileURL(join(import.meta.dirname, 'test-reporter.mjs'))}`,
  ...tests.map((path) => join(testBuild, path)),
)
if (hasErrors)
  console.error(
    'The compiler found errors, listed above the tests. They fail npm test and npm run check.',
  )
