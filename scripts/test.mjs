// Compiles the tests and runs some of them, with the runner in test/runner. docs/TESTING.md has the commands.
// Files that are chosen by a word, or by --failed, run even if there are type errors.
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { compileTests, testBuild } from './compile.mjs'
import '../cli/end-with-npm.mjs'

const options = process.argv.slice(2).filter((word) => word.startsWith('--'))
const words = process.argv.slice(2).filter((word) => !word.startsWith('--'))

// The plain gRPC clients of tests would ask the proxy of a company for processes on this machine.
process.env.no_grpc_proxy = 'localhost,127.0.0.1'
// As in the containers. It shortens the start of each process, from Node.js 22 on.
process.env.NODE_COMPILE_CACHE ??= join(testBuild, 'compile-cache')
const despiteErrors = words.length > 0 || options.includes('--failed')
const hasErrors = await compileTests({ despiteErrors })
const { runTests } = await import(pathToFileURL(join(testBuild, 'test/runner/run.js')).href)
process.exitCode = await runTests(options, words)
if (hasErrors)
  console.error(
    'The compiler found errors, listed above the tests. They fail npm test and npm run check.',
  )
