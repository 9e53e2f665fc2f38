import assert from 'node:assert/strict'
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { removeFolder, temporaryFolder } from '../test/support/leftovers.ts'
import { version } from './version.ts'

const { fingerprintOf } = await import(
  new URL('../../scripts/fingerprint.mjs', import.meta.url).href
)

test('builds without a Git commit have the same version string only if their code is identical', (t) => {
  const folder = temporaryFolder('version-')
  t.after(() => removeFolder(folder))
  writeFileSync(join(folder, 'package.json'), '{"version": "1.0.0"}')
  const [a, b, c] = ['one', 'one', 'two'].map((code, at) => {
    const build = join(folder, `dist${at}`)
    mkdirSync(join(build, 'cli'), { recursive: true })
    writeFileSync(join(build, 'cli/main.js'), code)
    writeFileSync(join(build, 'commit'), '')
    writeFileSync(join(build, 'fingerprint'), fingerprintOf(build))
    return version(build)
  })
  assert.match(a ?? '', /^1\.0\.0 \(build [0-9a-f]{12}\)$/)
  assert.deepEqual([a === b, a === c], [true, false])
})
