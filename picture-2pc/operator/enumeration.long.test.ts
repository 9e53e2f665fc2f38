import { test } from 'node:test'
import { Random } from '../../lab/world/random.ts'
import { drawSituation, PICTURE_NODES, situations } from '../../test/support/situations.ts'
import { isThorough, sampleOf } from '../../test/support/thorough.ts'
import { Checker, isFirstOfItsKind } from './test/follow.ts'

const SAMPLES = isThorough ? 10_000 : 500

test('in sampled scenarios with two faulty nodes, rebuilding them never loses data without warning, whichever participant is copied from', () => {
  const checker = new Checker()
  for (const situation of sampleOf(situations(PICTURE_NODES, 2), 7)) checker.check(situation)
})

test('with three faulty nodes, the doctor command’s repair advice never loops, loses data silently, or calls a broken cluster healthy', () => {
  const checker = new Checker()
  for (const situation of sampleOf(situations(PICTURE_NODES, 3), 211)) {
    checker.check(situation, isFirstOfItsKind(situation))
  }
})

test(`in ${SAMPLES} cases with all four nodes faulty, the doctor command’s repair advice never loops or loses data silently`, () => {
  const checker = new Checker()
  const random = new Random(1, 'situations')
  for (let drawn = 0; drawn < SAMPLES; drawn += 1) {
    checker.check(drawSituation(PICTURE_NODES, 4, (below) => random.below(below)))
  }
})
