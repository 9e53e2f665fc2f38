import assert from 'node:assert/strict'
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { chmodSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { Installation } from './drill/installation.ts'
import { replaceByCopy } from './support/accidents.ts'
import { eventually } from './support/child.ts'
import { watchProcess } from './support/leftovers.ts'
import { needsLinux } from './support/needs.ts'
import { copyOfSources, ENVIRONMENT } from './support/working-copy.ts'

test('npm run dev counts only files whose content has changed, and its footer counts type errors', {
  skip: needsLinux,
}, async () => {
  const copy = copyOfSources()
  await using at = await Installation.create()
  const command = `stty cols 200 rows 50; exec '${process.execPath}' scripts/dev.mjs 2pc --data '${at.data}'`
  const options = { cwd: copy, env: { ...ENVIRONMENT, TERM: 'xterm' } }
  const child = watchProcess(
    spawn('script', ['--quiet', '--command', command, '/dev/null'], options),
  )
  const closed = once(child, 'close')
  let text = ''
  child.stdout.setEncoding('utf8').on('data', (chunk) => (text += chunk))
  const until = (what: string, holds: () => boolean) => eventually(what, holds, 120_000)
  const footer = () => text.match(/─ .*housekeeping/g)?.at(-1) ?? ''
  try {
    await until('it watches', () => text.includes('Save a source file'))
    chmodSync(join(copy, 'protos/picture.proto'), 0o600)
    replaceByCopy(join(copy, 'protos/raft.proto'))
    // Nodes and pages both have this file.
    const shared = join(copy, 'common/search-text.ts')
    const source = readFileSync(shared, 'utf8')
    writeFileSync(shared, `${source}export type Wrong = Missing | AlsoMissing\n`)
    await until('both checks have ended', () => text.split('Type errors.').length > 2)
    await until('the footer counts', () => footer().startsWith('─ 2 type errors '))
    writeFileSync(shared, source)
    await until('the count is gone', () => !footer().includes('type error'))
    assert.match(text, /common\/search-text\.ts changed/)
    assert.doesNotMatch(text, /\.proto changed|files changed|[34] type errors/)
  } finally {
    child.stdin.write('\x03')
    await closed
  }
})

test('"Attach to a real node" asks for the process id, because the picker of VS Code leaves out Node.js 24 on Linux', () => {
  const { configurations, inputs } = JSON.parse(
    readFileSync(join(import.meta.dirname, '../../.vscode/launch.json'), 'utf8'),
  )
  const { processId } = configurations.find(
    ({ request }: { request: string }) => request === 'attach',
  )
  assert.deepEqual([processId, inputs[0].type], [`\${input:${inputs[0].id}}`, 'promptString'])
})
