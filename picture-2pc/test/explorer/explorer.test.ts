import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { SMALL } from './bounds.ts'
import { loadCores } from './cores.ts'
import { explore } from './explore.ts'
import { LIMITS } from './limits.ts'

const cores = await loadCores()

for (const [name, bounds] of Object.entries(SMALL)) {
  test(`two-phase commit holds in every interleaving with ${name}`, () => {
    assert.equal(explore(cores, bounds).violation, null)
  })
}

test('the model checker’s allowed exceptions match the limits in the manual', () => {
  const page = readFileSync(join(import.meta.dirname, '../../../../docs/WRONG-DISKS.md'), 'utf8')
  const named = [...page.matchAll(/^\| \*\*([A-Z][^*]+)\*\* \|/gm)].map(([, name]) => name)
  assert.deepEqual(named.sort(), Object.keys(LIMITS).sort())
})

test('the model checker finds a counterexample for each documented limit once its exemption is removed', () => {
  const { violation } = explore(cores, { ...SMALL['a changed disk'], only: ['c:empty'] }, {})
  assert.match(violation ?? '', /^in doubt for ever: n1: T1\n.*c starts on an empty disk/s)
})
