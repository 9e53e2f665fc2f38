import assert from 'node:assert/strict'
import { execFile } from 'node:child_process'
import { cp, mkdir, readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { test } from 'node:test'
import { promisify } from 'node:util'
import { checkBundles } from './installed-bundles.ts'
import { tryExercises } from './installed-exercises.ts'
import { tryLibrary } from './installed-library.ts'
import { needsLinux } from './needs.ts'
import { OrdinaryUser } from './ordinary-user.ts'
import { findAgain, tryOut } from './tried-out.ts'

const run = promisify(execFile)

test('a non-root user can install the npm package, run it, and upgrade it without losing data', {
  skip: needsLinux,
}, async (context) => {
  const user = await OrdinaryUser.create(context)
  const packed = async (...words: readonly string[]) => {
    const { stdout } = await run('npm', ['pack', '--pack-destination', user.folder, ...words])
    return join(user.folder, stdout.trim().split('\n').at(-1) ?? '')
  }
  const install = (file: string) =>
    user.run('npm', 'install', '--prefer-offline', '--no-audit', '--no-fund', file)
  await install(await packed())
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
  await install(await packed('--ignore-scripts', next))
  assert.match(await user.run('votelab', '--version'), /^99\.0\.0/)
  await findAgain(user)
})
