// Runs a copy of the build scripts on tiny sources.
import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import {
  cpSync,
  mkdirSync,
  readFileSync,
  statSync,
  symlinkSync,
  utimesSync,
  writeFileSync,
} from 'node:fs'
import { dirname, join } from 'node:path'
import { test } from 'node:test'
import { temporaryFolder } from '../support/leftovers.ts'
import { ROOT } from './files.ts'

const CASES = [
  {
    source: 'cli/rule.ts',
    textWith: (word: string) => `console.log('${word}')`,
    script: `await (await import('./scripts/bundle-for-tests.mjs')).bundleForTests('out')`,
    output: 'out/cli/main.js',
  },
  {
    source: 'protos/rule.proto',
    textWith: (word: string) => `syntax = "proto3"; message Rule { bool ${word} = 1; }`,
    script: `await import('./scripts/generate-types.mjs')`,
    output: 'protos/types/Rule.ts',
  },
]

for (const { source, textWith, script, output } of CASES) {
  test(`${output} is made again exactly if the content of its source has changed`, () => {
    const root = temporaryFolder('stale-')
    for (const path of ['scripts', 'cli/ready.mjs', 'package.json'])
      cpSync(join(ROOT, path), join(root, path), { recursive: true })
    symlinkSync(join(ROOT, 'node_modules'), join(root, 'node_modules'), 'junction')
    const writeWithOldTime = (path: string, text: string) => {
      mkdirSync(dirname(join(root, path)), { recursive: true })
      writeFileSync(join(root, path), text)
      utimesSync(join(root, path), 1000, 1000)
    }
    writeWithOldTime('cli/main.ts', `import './rule.ts'`)
    writeWithOldTime('out/cli/main.js', '')
    writeWithOldTime('package-lock.json', '{}')
    const build = (word: string) => {
      writeWithOldTime(source, textWith(word))
      execFileSync(process.execPath, ['--input-type=module', '-e', script], { cwd: root })
      assert.match(readFileSync(join(root, output), 'utf8'), new RegExp(word))
      return statSync(join(root, output)).mtimeMs
    }
    assert.equal(build('broken'), build('broken'))
    build('mended')
  })
}
