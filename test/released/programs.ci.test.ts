import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { cpSync, readdirSync, symlinkSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { temporaryFolder } from '../leftovers.ts'

const ROOT = join(import.meta.dirname, '../../..')
const PROGRAMS = join(ROOT, 'test/released/programs')

test('TypeScript programs written for each earlier release still compile against the Raft library’s current types', () => {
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
  cpSync(PROGRAMS, folder, { recursive: true })
  compile(
    '--strict',
    '--noEmit',
    '--module',
    'nodenext',
    '--target',
    'es2022',
    ...readdirSync(PROGRAMS),
  )
})
