import assert from 'node:assert/strict'
import { execFile } from 'node:child_process'
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { test } from 'node:test'
import { promisify } from 'node:util'
import { needsLinux } from './support/needs.ts'
import { OrdinaryUser } from './support/ordinary-user.ts'
import { needsThorough } from './support/thorough.ts'
import { findAgain, tryOut } from './support/tried-out.ts'

test('an ordinary user installs the program from a Git address', {
  skip: needsLinux,
}, async (context) => {
  const user = await OrdinaryUser.create(context)
  const repository = await repositoryOf(user)
  await user.run(
    'npm',
    'install',
    '--no-audit',
    '--no-fund',
    '--allow-git=all',
    `git+file://${repository}`,
  )
  assert.match(await user.run('votelab', '--version'), /\(commit [0-9a-f]+\)/)
  await tryOut(user)
  await findAgain(user)
})

test('npm pack can be run twice in a fresh clone, and npx runs the resulting tarball', {
  skip: needsLinux || needsThorough,
}, async (context) => {
  const user = await OrdinaryUser.create(context)
  await user.run('git', 'clone', '--quiet', await repositoryOf(user), 'my clone')
  await user.run('sh', '-c', 'cd "my clone" && npm pack && mv "$(npm pack --silent)" ../packed.tgz')
  assert.match(
    await user.run('npx', '--yes', './packed.tgz', '--help'),
    /npx \.\/packed\.tgz start/,
  )
})

test('the commands in INSTALL.md work with the newest npm', {
  skip: needsLinux || needsThorough,
}, async (context) => {
  const user = await OrdinaryUser.create(context)
  await user.run('npm', 'config', 'set', 'prefix', user.folder)
  // The newest npm asks for a newer Node.js than this project does.
  await user.run('npm', 'install', '--global', '--force', '--no-audit', '--no-fund', 'npm@latest')
  const version = /^\d+(?=\.)/m.exec(await user.run('npm', '--version'))
  assert.ok(Number(version?.[0]) >= 12, String(version))
  const address = `file://${await repositoryOf(user)}`
  const manual = await readFile('docs/INSTALL.md', 'utf8')
  const run = (purpose: string, more = '') => {
    const row = manual.split('\n').find((line) => line.startsWith(`| ${purpose}`))
    const command = /`([^`]*ADDRESS[^`]*)`/.exec(row ?? '')?.[1] ?? assert.fail(purpose)
    return user.run('sh', '-c', command.replace('ADDRESS', address) + more)
  }
  assert.match(await run('open [the lab]'), /lab\.html/)
  assert.match(await run('run both clusters', ' --help'), /npx --allow-git=all git\+file:\S+ start/)
  await run('stop them')
  await run('install the command')
  assert.match(await user.run('votelab', '--version'), /\(commit [0-9a-f]+\)/)
})

/** A copy of this repository that belongs to the user. */
async function repositoryOf(user: OrdinaryUser): Promise<string> {
  const repository = join(user.folder, 'repository')
  const run = promisify(execFile)
  // A hard link would give the files of this repository to the user as well.
  await run('git', ['clone', '--bare', '--no-hardlinks', '--quiet', '.', repository])
  if (process.getuid?.() === 0) await run('chown', ['-R', 'nobody', repository])
  return repository
}
