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
  test(`the model checker finds no undocumented violation of 2PC’s guarantees in any interleaving with ${name}`, () => {
    assert.equal(explore(cores, bounds).violation, null)
  })
}

test('the violations that the model checker tolerates are exactly the limitations documented in WRONG-DISKS.md', () => {
  const page = readFileSync(join(import.meta.dirname, '../../../../docs/WRONG-DISKS.md'), 'utf8')
  const named = [...page.matchAll(/^\| \*\*([A-Z][^*]+)\*\* \|/gm)].map(([, name]) => name)
  assert.deepEqual(named.sort(), Object.keys(LIMITS).sort())
})

test('the model checker finds a known limitation unless told to ignore it: losing the coordinator’s disk leaves a participant in doubt forever', () => {
  const { violation } = explore(cores, { ...SMALL['a changed disk'], only: ['c:empty'] }, {})
  assert.match(violation ?? '', /^in doubt for ever: n1: T1\n.*c starts on an empty disk/s)
})
