import { test } from 'node:test'
import { Random } from '../../lab/world/random.ts'
import { drawSituation, PICTURE_NODES, situations } from '../../test/situations.ts'
import { isThorough, sampleOf } from '../../test/thorough.ts'
import { Checker, isFirstOfItsKind } from './test/follow.ts'

const SAMPLES = isThorough ? 10_000 : 500

test('in sampled situations with two faulty nodes, repair is safe whichever participant the operator chooses to copy from', () => {
  const checker = new Checker()
  for (const situation of sampleOf(situations(PICTURE_NODES, 2), 7)) checker.check(situation)
})

test('with three faulty nodes, doctor’s advice is safe, terminates, and reports health correctly', () => {
  const checker = new Checker()
  for (const situation of sampleOf(situations(PICTURE_NODES, 3), 211)) {
    checker.check(situation, isFirstOfItsKind(situation))
  }
})

test(`doctor’s advice is safe and terminates in ${SAMPLES} situations with all four nodes faulty`, () => {
  const checker = new Checker()
  const random = new Random(1, 'situations')
  for (let drawn = 0; drawn < SAMPLES; drawn += 1) {
    checker.check(drawSituation(PICTURE_NODES, 4, (below) => random.below(below)))
  }
})
