import assert from 'node:assert/strict'
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { eventually } from './support/child.ts'

const root = join(import.meta.dirname, '../..')

test('rebuilding the project leaves the old build in dist/ until the new one is complete', async () => {
  const old = join(root, 'dist', 'of-the-old-build')
  mkdirSync(join(root, 'dist'), { recursive: true })
  writeFileSync(old, '')
  const build = spawn(process.execPath, ['scripts/build.mjs'], { cwd: root, stdio: 'inherit' })
  const ended = once(build, 'exit')
  const compiled = join(root, `dist-${build.pid}`, 'cli', 'main.js')
  await eventually('the new build has a file', () => existsSync(compiled))
  assert.ok(existsSync(old), 'the old build is gone before the new one is whole')
  assert.deepEqual(await ended, [0, null])
  assert.ok(!existsSync(old))
  assert.ok(existsSync(join(root, 'dist', 'cli', 'main.js')))
  assert.ok(existsSync(join(root, 'dist', 'web', 'raft', 'index.html')))
})
