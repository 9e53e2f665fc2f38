import { test } from 'node:test'
import {
  drawSituation,
  MUSIC_NODES,
  situations,
  type Trouble,
} from '../../test/support/situations.ts'
import { isThorough, sampleOf } from '../../test/support/thorough.ts'
import { seeded } from '../raft/test/random.ts'
import { Enumeration } from './test/follow-advice.ts'

const SAMPLES = isThorough ? 20_000 : 500

test('the doctor command’s repair advice passes model checking on sampled two-node faults, without treating nodes as interchangeable', () => {
  const enumeration = new Enumeration({ renamed: false })
  for (const situation of sampleOf(situations(MUSIC_NODES, 2), 7)) enumeration.check(situation)
})

test('with three faulty nodes, following the doctor command’s repair advice is safe, terminates, and ends in a correct health report', () => {
  const enumeration = new Enumeration()
  for (const situation of sampleOf(situations(MUSIC_NODES, 3), 211)) enumeration.check(situation)
})

test('the doctor command’s repair advice is safe and terminates even if all five disks are empty, damaged or deleted', () => {
  const enumeration = new Enumeration()
  const isLost = ({ disk }: Trouble) => ['empty', 'damaged-log', 'deleted'].includes(disk)
  for (const situation of sampleOf(situations(MUSIC_NODES, 5, isLost), 211))
    enumeration.check(situation)
})

for (const count of [4, 5]) {
  test(`the doctor command’s repair advice is safe and terminates in ${SAMPLES} situations with ${count} faulty nodes`, () => {
    const enumeration = new Enumeration()
    const random = seeded(count)
    const draw = (below: number) => Math.floor(random() * below)
    for (let n = 0; n < SAMPLES; n += 1) enumeration.check(drawSituation(MUSIC_NODES, count, draw))
  })
}
