import { spawnSync } from 'node:child_process'
import { cpSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { temporaryFolder } from '../support/leftovers.ts'
import { BUILD } from './files.ts'

const NEEDED = [
  'test/runner',
  'cli/processes/node-flags.js',
  ...[
    'support/child',
    'support/evidence',
    'support/leftovers',
    'browser/chromium',
    'browser/pages',
  ].map((name) => `test/${name}.js`),
]
const IMPORTS = `import fs from 'node:fs'
  import { before, describe, test } from 'node:test'
  import { Child, eventually } from './test/support/child.js'
  import { concurrency } from './test/runner/budget.js'\n`

/** For the tests of the runner: a folder with a copy of it, and with these test files. */
export function project(files: Record<string, string>) {
  const root = temporaryFolder('runner-')
  const filter = (path: string) => !path.endsWith('.test.js')
  for (const path of NEEDED)
    cpSync(join(BUILD, path), join(root, '.test-build', path), { recursive: true, filter })
  writeFileSync(join(root, 'package.json'), '{"type":"module"}')
  for (const [name, code] of Object.entries(files))
    writeFileSync(join(root, '.test-build', name), IMPORTS + code)
  const evaluate = (code: string, env = {}) =>
    spawnSync(process.execPath, ['--input-type=module', '-e', code], {
      cwd: root,
      env,
      encoding: 'utf8',
    })
  const run = (options: string[], env = {}) =>
    evaluate(
      `import { runTests } from './.test-build/test/runner/run.js'
      process.exitCode = await runTests(${JSON.stringify(options)}, [])`,
      env,
    )
  return { root, run, evaluate, read: (path: string) => readFileSync(join(root, path), 'utf8') }
}
