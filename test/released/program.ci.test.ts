import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { cpSync, readdirSync, readFileSync, symlinkSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { temporaryFolder } from '../support/leftovers.ts'

const ROOT = join(import.meta.dirname, '../../..')
const PROGRAM = 'program.mts'

test('a TypeScript program for the newest release still compiles against the Raft library’s current types, with declarations', () => {
  const folder = temporaryFolder('programs-')
  const compile = (...words: string[]): void => {
    const compiler = join(ROOT, 'node_modules/typescript/bin/tsc')
    const { status, stdout } = spawnSync(process.execPath, [compiler, ...words], { cwd: folder })
    assert.deepEqual([String(stdout), status], ['', 0])
  }
  const installed = join(folder, 'node_modules/votelab')
  compile(
    '-p',
    join(ROOT, 'music-raft/library/tsconfig.declarations.json'),
    '--outDir',
    join(installed, 'dist'),
  )
  cpSync(join(ROOT, 'package.json'), join(installed, 'package.json'))
  symlinkSync(join(ROOT, 'node_modules/@types'), join(folder, 'node_modules/@types'), 'junction')
  cpSync(join(ROOT, 'test/released', PROGRAM), join(folder, PROGRAM))
  compile(
    '--strict',
    '--declaration',
    '--outDir',
    'out',
    '--module',
    'nodenext',
    '--target',
    'es2022',
    PROGRAM,
  )
  // The declarations of a program may name only `votelab/raft`, because the paths of files are no part of a release.
  for (const name of readdirSync(join(folder, 'out'))) {
    assert.doesNotMatch(
      readFileSync(join(folder, 'out', name), 'utf8'),
      /import\("(?!votelab\/raft")/,
      name,
    )
  }
  const library = join(installed, 'dist/music-raft/library')
  for (const name of readdirSync(library, { recursive: true, encoding: 'utf8' })) {
    if (!name.endsWith('.d.ts')) continue
    const hidden = readFileSync(join(library, name), 'utf8').match(/^(interface|type) \w+/gm)
    assert.equal(hidden, null, `${name} does not export ${hidden}`)
  }
})
