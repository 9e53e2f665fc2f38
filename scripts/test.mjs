// Compiles the tests and runs some of them.
//   npm test              the tests that find most for their time: two minutes on two cores
//   npm run test:all      npm test, and then --rest: more tests that start real processes
//   npm run test:long     the tests that take longest, of which the disaster drill alone takes 20 minutes
//   npm run test:compose  the tests of the compose files, which need a container engine
//   npm run test:swarm    the tests of the stack files, which need three machines
//   npm test -- WORD…     every test file whose path contains one of the words
import { readdirSync } from 'node:fs'
import { join, relative, sep } from 'node:path'
import { pathToFileURL } from 'node:url'
import { compileTests, runNode, testBuild } from './compile.mjs'
import '../cli/end-with-npm.mjs'

const words = process.argv.slice(2).filter((word) => !word.startsWith('--'))
const wanted = ['rest', 'long'].find((suite) => process.argv.includes(`--${suite}`)) ?? 'quick'
const containers = ['compose', 'swarm'].find((kind) => process.argv.includes(`--${kind}`))
const suffix = `.${containers ?? 'test'}.js`

/**
 * These tests start processes, simulate whole clusters or put known bugs in. Together they take minutes. `npm test`
 * runs only those of them that are listed in `few`.
 */
const slow = /^((music-raft\/|picture-2pc\/|lab\/)?test|music-raft\/raft\/test\/lab)\//
/**
 * `npm run test:long`: these start the most processes, fill disks, or run thousands of simulations. With them, the
 * tests of each change would take half an hour.
 */
const long = new RegExp(
  [
    '^lab/test/bundled',
    '^music-raft/test/(stalled-clients|clock|command-line|compaction|connections|disasters|disk-full|lost-quorum|pause)\\.',
    '^music-raft/test/(restart|slow-reader|start|stop)\\.',
    '^picture-2pc/test/(abandoned-transfers|delivery|disk-full|environment|idle-downloads)\\.',
    '^picture-2pc/test/(recovery-damage|recovery-scale)\\.',
    '^picture-2pc/test/(matrix|simulation/exhaustive)',
    '^test/(build|busy-day/full|installed-from-git|silent-name-server|released/(backups|upgrade))\\.',
    '^test/drill/(many-seeds|large-restore)',
    '/torture/',
  ].join('|'),
)
const few = [
  'lab/test/lessons.test.js',
  'picture-2pc/test/quick-start.test.js',
  'picture-2pc/test/simulation/few-seeds.test.js',
  'music-raft/test/failover.test.js',
  'music-raft/test/simulation/few-seeds.test.js',
]

/** @param {string} path */
function suiteOf(path) {
  if (path.endsWith('.long.test.js')) return 'long'
  if (few.includes(path) || !slow.test(path)) return 'quick'
  return long.test(path) ? 'long' : 'rest'
}

// The plain gRPC clients of tests would ask the proxy of a company for processes on this machine.
process.env.no_grpc_proxy = 'localhost,127.0.0.1'
await compileTests()
const tests = readdirSync(testBuild, { recursive: true, withFileTypes: true })
  .filter((entry) => entry.isFile() && entry.name.endsWith(suffix))
  .map((entry) => relative(testBuild, join(entry.parentPath, entry.name)).split(sep).join('/'))
  .filter((path) => {
    if (words.length > 0) return words.some((word) => `.test-build/${path}`.includes(word))
    return containers !== undefined || suiteOf(path) === wanted
  })
  .sort()
if (tests.length === 0) {
  console.error(`no test matches ${words.join(' ')}`)
  process.exit(1)
}
process.exitCode = await runNode(
  '--enable-source-maps',
  '--test',
  // A test that hangs must end the run with its name.
  `--test-timeout=${(wanted === 'long' || containers === 'swarm' ? 60 : 10) * 60_000}`,
  // Most tests wait for processes and timers, so more files run at a time than there are cores. Tests with containers
  // use the same ports, so they run one after the other.
  `--test-concurrency=${containers === undefined ? 3 : 1}`,
  `--test-reporter=${pathToFileURL(join(import.meta.dirname, 'test-reporter.mjs'))}`,
  ...tests.map((path) => join(testBuild, path)),
)
