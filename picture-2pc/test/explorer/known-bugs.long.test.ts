import assert from 'node:assert/strict'
import { test } from 'node:test'
import { mutations } from '../../../lab/bugs/all.ts'
import { sampleOf } from '../../../test/support/thorough.ts'
import { LARGE, SMALL } from './bounds.ts'
import { loadCores, PROTOCOL } from './cores.ts'
import { explore } from './explore.ts'

/** The bugs that the small bounds do not show. */
const NEEDS: Partial<Record<string, keyof typeof LARGE>> = {
  'O14-lock-freed-by-name': 'two transactions on one picture',
  'P8-locks-do-not-hold': 'two transactions on one picture',
  'P6-yes-taken-for-no': 'three participants',
  'P20-early-commit-not-remembered': 'a crash and a changed disk',
  'P20-commit-overtakes-hello': 'a crash and a changed disk',
  'P20-commit-from-a-superseded-disk': 'two coordinators',
}

/** The bugs that the explorer does not find, and why. Each has another test. */
const OUT_OF_REACH: Partial<Record<string, string>> = {
  'H1-if-match-ignored': 'its clients use no If-Match',
  'P7-hanging-prepare': 'the participant asks, and the lock ends',
  'O21-repeat-refused': 'a needless abort breaks none of its properties',
  'P6-decision-reversed': 'no sound coordinator sends the opposite decision',
  'P12-old-coordinator-not-fenced': 'the decision of that coordinator is still refused',
  'P16-promise-forgotten':
    'the vote of the later incarnation must reach the coordinator, and a late request gets no reply',
  'P20-empty-disk-erases-memory': 'it takes three changes of the disk',
}

const ofTheCores = mutations.filter(({ edits }) =>
  edits.every(({ module }) => module.startsWith(PROTOCOL)),
)
for (const { id, edits } of sampleOf(ofTheCores, 5)) {
  const [needed, why] = [NEEDS[id], OUT_OF_REACH[id]]
  test(`the model checker ${why === undefined ? `finds the injected bug ${id}` : `misses the injected bug ${id}: ${why}`}`, async () => {
    const cores = await loadCores(edits)
    const tried = needed === undefined ? Object.values(SMALL) : [LARGE[needed]]
    assert.equal(
      tried.some((bounds) => explore(cores, bounds).violation !== null),
      why === undefined,
    )
  })
}
