import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { concurrency } from '../../../test/runner/budget.ts'
import { Child } from '../../../test/support/child.ts'
import { temporaryFolder } from '../../../test/support/leftovers.ts'
import { freePorts } from '../../../test/support/ports.ts'

async function run(env: Record<string, string>): Promise<readonly string[]> {
  const addresses = (await freePorts(3)).map((port) => `127.0.0.1:${port}`)
  const child = new Child('host', 'music-raft/test/library/guest-main.js', env)
  child.start({}, undefined, [temporaryFolder('guest-'), ...addresses])
  assert.deepEqual(await child.exit, { code: 0, signal: null }, child.lines.join('\n'))
  return child.lines
}

describe('the library has no side effects on its host process', {
  concurrency,
  timeout: 120_000,
}, () => {
  test('library: a node prints nothing, changes no global state, and lets the process exit after close()', async () => {
    // A server of this project would refuse these settings.
    assert.deepEqual(await run({ TLS_CERT: 'none', LOG_LEVEL: 'loud', HOST: '?' }), [])
  })

  test('library: a disk failure stops the node, but not the host process', async () => {
    const preload = new URL('../../../test/support/failing-disk.js', import.meta.url)
    const lines = await run({ DISK: 'fails', NODE_OPTIONS: `--import=${preload}` })
    assert.deepEqual(lines, ['the disk is dead'])
  })
})
