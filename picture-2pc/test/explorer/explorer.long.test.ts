import assert from 'node:assert/strict'
import { test } from 'node:test'
import { sampleOf } from '../../../test/support/thorough.ts'
import { LARGE } from './bounds.ts'
import { loadCores } from './cores.ts'
import { explore } from './explore.ts'

const cores = await loadCores()

/** Each limit must really be met, so that the manual admits none that is gone. */
const MEETS: Partial<Record<string, readonly string[]>> = {
  'two changed disks': [
    'Forgetful coordinator',
    'Lost decision',
    'Lost end',
    'Lost vote',
    'No witness',
    'Undecided newcomer',
  ],
  'a crash and a changed disk': ['Lost decision', 'Lost end', 'Lost vote'],
}

for (const [name, bounds] of sampleOf(Object.entries(LARGE), 5)) {
  test(`the model checker finds no undocumented violation of 2PC’s guarantees in any interleaving with ${name}`, (t) => {
    const { states, excused, violation } = explore(cores, bounds)
    t.diagnostic(`${states} states`)
    assert.equal(violation, null)
    assert.deepEqual([...excused].sort(), MEETS[name] ?? [])
  })
}
