import assert from 'node:assert/strict'
import { test } from 'node:test'
import { cutOffFrom, cutsToSet } from './cuts.ts'

const NAMES = ['1', '2', '10']
const SUBSETS = Array.from({ length: 8 }, (_, bits) => NAMES.filter((_, at) => bits & (1 << at)))

test('pages: a cut shows at both of its ends', () => {
  const cuts = new Map([['2', ['10', '1']]])
  assert.deepEqual(
    NAMES.map((name) => cutOffFrom(cuts, name)),
    [['2'], ['1', '10'], ['2']],
  )
})

test('pages: whichever ends hold the cuts, a node ends up cut off from the chosen nodes, and other links stay', () => {
  for (const first of SUBSETS) {
    for (const second of SUBSETS) {
      for (const chosen of SUBSETS.filter((each) => !each.includes('1'))) {
        const cuts = new Map(Object.entries({ 1: first, 2: second, 10: ['1'] }))
        const after = new Map([...cuts, ...cutsToSet(cuts, '1', chosen)])
        assert.deepEqual(cutOffFrom(after, '1'), chosen)
        assert.equal(cutOffFrom(after, '10').includes('2'), second.includes('10'))
      }
    }
  }
})
