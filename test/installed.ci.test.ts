import assert from 'node:assert/strict'
import { execFile } from 'node:child_process'
import { cp, mkdir, readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { test } from 'node:test'
import { promisify } from 'node:util'
import { checkBundles } from './support/installed-bundles.ts'
import { tryExercises } from './support/installed-exercises.ts'
import { tryLibrary } from './support/installed-library.ts'
import { needsLinux } from './support/needs.ts'
import { OrdinaryUser } from './support/ordinary-user.ts'
import { freePorts } from './support/ports.ts'
import { findAgain, tryOut } from './support/tried-out.ts'

const run = promisify(execFile)
const ROOT = join(import.meta.dirname, '../..')

/** Packing writes into `dist`, so all tests that do it are in this file, and run one after the other. */
async function packed(user: OrdinaryUser, ...words: readonly string[]): Promise<string> {
  const { stdout } = await run('npm', ['pack', '--pack-destination', user.folder, ...words])
  return join(user.folder, stdout.trim().split('\n').at(-1) ?? '')
}

function install(user: OrdinaryUser, ...packages: readonly string[]): Promise<string> {
  return user.run('npm', 'install', '--prefer-offline', '--no-audit', '--no-fund', ...packages)
}

test('a non-root user can install the npm package, run it, and upgrade it without losing data', {
  skip: needsLinux,
}, async (context) => {
  const user = await OrdinaryUser.create(context)
  await install(user, await packed(user))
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
  await install(user, await packed(user, '--ignore-scripts', next))
  assert.match(await user.run('votelab', '--version'), /^99\.0\.0/)
  await findAgain(user)
})

test('the library works under Jest as the manual starts it, and Jest ends by itself', {
  skip: needsLinux,
  timeout: 600_000,
}, async (context) => {
  const user = await OrdinaryUser.create(context)
  await user.run('sh', '-c', 'npm init -y && npm pkg set type=module')
  await install(user, await packed(user), 'jest@30.5.2')
  await cp(join(ROOT, 'test/support/installed-jest.mjs'), join(user.folder, 'library.test.js'))
  const peers = (await freePorts(3)).map((port, at) => [at + 1, `127.0.0.1:${port}`])
  await writeFile(join(user.folder, 'peers.json'), JSON.stringify(Object.fromEntries(peers)))
  await user.own('library.test.js', 'peers.json')
  const manual = await readFile(join(ROOT, 'docs/LIBRARY.md'), 'utf8')
  const command = /start Jest as `(.*?)`/.exec(manual)?.[1] ?? assert.fail('no command for Jest')
  const printed = await user.run('sh', '-c', `exec ${command}`)
  assert.match(printed, /^Tests: +7 passed, 7 total$/m)
  assert.doesNotMatch(printed, /did not exit|failed to exit|torn down/)
})
