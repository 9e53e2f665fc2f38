import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { hasPicture } from '../protocol/test/build.ts'
import { stores, TestCoordinator, TestParticipant } from '../protocol/test/harness.ts'

const PAGE = join(import.meta.dirname, '../../../docs/WRONG-DISKS.md')
const DISKS = ['current', 'stale', 'empty', 'replaced', 'foreign'] as const
type Disk = (typeof DISKS)[number]

/** Lets a cluster commit, replace both disks, and commit twice more. Then it starts with these two disks. */
function start(ofCoordinator: Disk, ofParticipant: Disk): string {
  const [participants, others] = [stores(), stores()]
  const disksOf = (coordinator: TestCoordinator, all = participants) => ({
    coordinator: [...coordinator.disk],
    participant: [...(all.get('n1')?.disk ?? [])],
  })
  const [first, other] = [new TestCoordinator(participants), new TestCoordinator(others)]
  first.begin('T1')
  other.begin('T1')
  const replaced = disksOf(first)
  participants.set('n1', new TestParticipant('n1', [hasPicture]))
  const second = new TestCoordinator(participants)
  second.begin('T2')
  const stale = disksOf(second)
  second.begin('T3')
  assert.deepEqual(second.told, ['commit', 'commit'])
  const empty = { coordinator: [], participant: [] }
  const disks = {
    current: disksOf(second),
    stale,
    empty,
    replaced,
    foreign: disksOf(other, others),
  }

  const participant = new TestParticipant('n1', disks[ofParticipant].participant)
  participants.set('n1', participant)
  const { core } = new TestCoordinator(participants, disks[ofCoordinator].coordinator)
  const results = [
    ...(core.fenced ? ['fenced'] : []),
    ...(participant.isOutdated ? ['stops'] : []),
    ...(['n2', 'n3'].every((name) => participants.get(name)?.isOutdated)
      ? ['the others stop']
      : []),
    ...(core.allAccepted ? ['runs'] : []),
    ...(ofParticipant === 'empty' && participant.core.state.lacksPictures ? ['marked'] : []),
  ]
  return results.join(', ')
}

test('the docs correctly state what happens when a coordinator and a participant start on any mix of stale, empty or wrong disks', () => {
  const page = readFileSync(PAGE, 'utf8')
  const rows = DISKS.map(
    (own) => `| **${own}** | ${DISKS.map((its) => start(own, its)).join(' | ')} |`,
  )
  assert(page.includes(rows.join('\n')), `The table must be:\n${rows.join('\n')}`)
})
