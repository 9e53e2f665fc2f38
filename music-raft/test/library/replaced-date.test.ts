import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { concurrency } from '../../../test/runner/budget.ts'
import { Child } from '../../../test/support/child.ts'
import { temporaryFolder } from '../../../test/support/leftovers.ts'
import { freePorts } from '../../../test/support/ports.ts'
import { REPLACED_DATES } from '../../../test/support/replaced-date.ts'

// The nodes have a process of their own, because one that spins would never see the timeout of its test.
describe('library: three nodes write, read and let their process exit', { concurrency }, () => {
  for (const how of Object.keys(REPLACED_DATES)) {
    test(`if ${how}`, { timeout: 60_000 }, async (context) => {
      const addresses = (await freePorts(3)).map((port) => `127.0.0.1:${port}`)
      const child = new Child('host', 'music-raft/test/library/replaced-date-main.js', {})
      context.after(() => child.end('SIGKILL'))
      child.start({}, undefined, [how, temporaryFolder('date-'), ...addresses])
      assert.deepEqual(await child.exit, { code: 0, signal: null }, child.lines.join('\n'))
      assert.deepEqual(child.lines, ['1,2,3', '1,2,3', '1,2,3'])
    })
  }
})
