import assert from 'node:assert/strict'
import { test } from 'node:test'
import { chooseLog, contradicts, extendedLog } from './choose-log.ts'
import { diskOf, logOf, textOf } from './test/disks.ts'

for (const [what, winner, loser] of [
  ['the later last term wins against a longer log', '0:0 1 3', '0:0 1 2 2 2'],
  ['with the same last term, the longer log wins', '0:0 1 2 2', '0:0 1 2'],
  ['a log without entries ends at its snapshot', '3:2', '0:0 1 2'],
] as const) {
  test(`recovery §3.6.1: ${what}`, () => {
    const present = [diskOf('winner', winner), diskOf('loser', loser)]
    for (const order of [present, present.toReversed()])
      assert.equal(chooseLog({ present: order, startFrom: null }).source.path, 'winner')
  })
}

for (const [what, others, expected] of [
  ['an older log that overlaps', ['0:0 1 1 2 2 2'], '0:0 1 1 2 2 2 3'],
  ['an older log that ends at the joint', ['2:1 2 2'], '2:1 2 2 2 3'],
  ['a log that ends one entry too early', ['0:0 1 1 2'], '4:2 2 3'],
  ['a log with another term at the joint', ['0:0 1 1 1 1 1'], '4:2 2 3'],
  ['a log with another end after the joint', ['2:1 2 2 2 2 2'], '2:1 2 2 2 3'],
  ['a log that begins at the same entry', ['4:2 2'], '4:2 2 3'],
  ['two logs that reach back together', ['0:0 1 1', '2:1 2 2'], '0:0 1 1 2 2 2 3'],
] as const) {
  test(`recovery §3.5: a log is extended beside ${what}`, () => {
    const disks = others.map((text) => diskOf('other', text))
    for (const order of [disks, disks.toReversed()])
      assert.equal(textOf(extendedLog(logOf('4:2 2 3'), order)), expected)
  })
}

const committed = (index: number, term: number) => ({ identity: { committed: { index, term } } })

for (const [what, text, changes, expected] of [
  ['a shorter log', '0:0 1 1 1', committed(3, 1), false],
  ['another end that was never committed', '2:1 1 2 2', committed(3, 1), false],
  ['another end that its node has seen committed', '2:1 1 2 2', committed(4, 2), true],
  ['a committed entry that it has not stored', '2:1 1 2 2', committed(4, 3), false],
  ['another end inside its snapshot', '2:1 1 2 2', { snapshotIndex: 4 }, true],
  ['a longer end that was never committed', '2:1 1 3 3 3', committed(5, 3), false],
  ['a longer end that its node has seen committed', '2:1 1 3 3 3', committed(6, 3), true],
  ['other data in an entry of the same term', '2:1 1x', {}, true],
  ['a log that ends before the other begins', '0:0 1', committed(1, 1), false],
] as const) {
  test(`recovery: a disk with ${what} is ${expected ? 'of another' : 'of the same'} history`, () => {
    assert.equal(contradicts(diskOf('disk', text, changes), logOf('2:1 1 3 3')), expected)
  })
}

test('recovery: every snapshot that the log continues is a start, and the newest is the first', () => {
  const present = [
    diskOf('gap', '0:0 1'),
    diskOf('longest', '2:1 1 1 1 1'),
    diskOf('newest', '3:1 1 1', { snapshotIndex: 4 }),
  ]
  const { starts } = chooseLog({ present, startFrom: null })
  assert.deepEqual(
    starts.map(({ path }) => path),
    ['newest', 'longest'],
  )
})

test('recovery: startFrom is the only start, if its log reaches the other logs', () => {
  const present = [diskOf('node', '2:1 1')]
  const startFrom = diskOf('copy', '0:0 1 1')
  assert.deepEqual(chooseLog({ present, startFrom }).starts, [startFrom])
  assert.throws(() => chooseLog({ present, startFrom: diskOf('copy', '0:0 1') }), /copy: .* a gap/)
})

test('recovery: a disk of another cluster is refused, also as startFrom', () => {
  const [own, other] = [diskOf('own', '0:0 1 1'), diskOf('other', '0:0 1', { clusterId: 'x' })]
  const words = /other: It is not of the same cluster as own\./
  assert.throws(() => chooseLog({ present: [own, other], startFrom: null }), words)
  assert.throws(() => chooseLog({ present: [own], startFrom: other }), words)
})
