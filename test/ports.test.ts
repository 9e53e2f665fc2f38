import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { test } from 'node:test'
import { usualPorts } from '../cli/clusters/clusters.ts'
import { freePort, freePorts } from './support/ports.ts'

test('the test helper that reserves free ports works for two OS users at once, and does not give one a port that the other has reserved', async () => {
  const program = `const { freePort, take } = await import(${JSON.stringify(import.meta.resolve('./support/ports.js'))})
    if (process.getuid?.() === 0) process.setuid(65534)
    process.stdout.write([await take(${await freePort()}), await freePort()].join())`
  const said = execFileSync(process.execPath, ['--input-type=module', '-e', program])
  assert.match(String(said), /^false,\d+$/)
})

test('no test is given a port that start may suggest to another test', async () => {
  const endings = usualPorts().map((usual) => usual % 100)
  const shared = (await freePorts(200)).filter((port) => endings.includes(port % 100))
  assert.deepEqual(shared, [])
})
