import assert from 'node:assert/strict'
import { cp, readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { test } from 'node:test'
import { install, packed } from './support/installed-package.ts'
import { needsLinux } from './support/needs.ts'
import { OrdinaryUser } from './support/ordinary-user.ts'
import { freePorts } from './support/ports.ts'
import { copyOfSources } from './support/working-copy.ts'

const ROOT = join(import.meta.dirname, '../..')

test('the library works under Jest as the manual starts it, and Jest ends by itself', {
  skip: needsLinux,
  timeout: 600_000,
}, async (context) => {
  const user = await OrdinaryUser.create(context)
  await user.run('sh', '-c', 'npm init -y && npm pkg set type=module')
  await install(user, await packed(user, copyOfSources()), 'jest@30.5.2')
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
