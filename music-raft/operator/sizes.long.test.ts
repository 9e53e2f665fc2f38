import { test } from 'node:test'
import { musicNodes, situations, type Trouble } from '../../test/support/situations.ts'
import { Enumeration } from './test/follow-advice.ts'

const isLost = ({ disk }: Trouble) => disk === 'empty'

for (const [members, listed] of [
  [1, 1],
  [2, 2],
  [3, 3],
  [4, 4],
  [6, 6],
  [7, 7],
  [4, 3],
  [6, 5],
  [7, 5],
] as const) {
  test(`the doctor command gives correct repair advice for a cluster of ${members} members when its configuration lists ${listed} of them`, () => {
    const enumeration = new Enumeration({ size: { members, listed } })
    const nodes = musicNodes(listed)
    for (const count of [0, 1, 2])
      for (const each of situations(nodes, count)) enumeration.check(each)
    // Without any disk, nothing tells of the members that the settings lack.
    for (const count of [3, 4].filter((it) => it < listed || listed === members))
      for (const each of situations(nodes, count, isLost)) enumeration.check(each)
  })
}
