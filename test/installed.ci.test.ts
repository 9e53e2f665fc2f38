import assert from 'node:assert/strict'
import { cp, mkdir, readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { test } from 'node:test'
import { checkBundles } from './support/installed-bundles.ts'
import { tryExercises } from './support/installed-exercises.ts'
import { tryLibrary } from './support/installed-library.ts'
import { install, packed } from './support/installed-package.ts'
import { needsLinux } from './support/needs.ts'
import { OrdinaryUser } from './support/ordinary-user.ts'
import { findAgain, tryOut } from './support/tried-out.ts'

const ROOT = join(import.meta.dirname, '../..')

test('a non-root user can install the npm package, run it, and upgrade it without losing data', {
  skip: needsLinux,
}, async (context) => {
  const user = await OrdinaryUser.create(context)
  await install(user, await packed(user, ROOT))
  const root = join(user.folder, 'node_modules/votelab')
  assert.match(await user.run('votelab', '--version'), /^\d+\.\d+\.\d+/)
  assert.match(await user.run('music-queue', '--help'), /^Usage: music-queue /)
  await mkdir(join(user.folder, 'theirs'), { mode: 0o555 })
  await assert.rejects(user.run('votelab', '--data', 'theirs'), /1:\nThe data cannot be kept in /)
  await checkBundles(user, root)
  await tryExercises(user, root)
  await tryOut(user)
  await tryLibrary(user)

  const next = join(user.folder, 'next')
  await cp(root, next, { recursive: true })
  const manifest = JSON.parse(await readFile(join(next, 'package.json'), 'utf8'))
  await writeFile(join(next, 'package.json'), JSON.stringify({ ...manifest, version: '99.0.0' }))
  await install(user, await packed(user, next, '--ignore-scripts'))
  assert.match(await user.run('votelab', '--version'), /^99\.0\.0/)
  await findAgain(user)
})
