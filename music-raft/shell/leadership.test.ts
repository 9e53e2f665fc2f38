import assert from 'node:assert/strict'
import { test } from 'node:test'
import { setImmediate as nextTurn } from 'node:timers/promises'
import { ManualClock } from '../../common/event-stream/test/world.ts'
import type { Input } from '../raft/ready.ts'
import { Leadership, transferLeadership } from './leadership.ts'

const leads = { kind: 'roleChanged', role: 'leader', term: 2, leaderId: 1, reason: 'won' } as const

test('if the target of a leadership transfer does not respond, the leader tries another follower before the transfer times out', async () => {
  const clock = new ManualClock()
  const leadership = new Leadership(2, clock)
  leadership.leaderChanged(leads)
  const asked: Input[] = []
  const member = {
    raft: { id: 1, successors: [2, 3] },
    request: (input: (requestId: number) => Input) => {
      asked.push(input(asked.length))
      return new Promise(() => undefined)
    },
  }
  const done = transferLeadership(member, leadership, clock, 3000)
  for (let passed = 0; asked.length < 2 && passed < 3000; passed += 100) {
    clock.advance(100)
    await nextTurn()
  }
  assert.deepEqual(
    asked.map((input) => input.kind === 'transfer' && input.target),
    [2, 3],
  )
  assert(clock.now() <= 1600, `after ${clock.now()} ms`)
  leadership.leaderChanged({ ...leads, role: 'follower', leaderId: 3, reason: 'higherTerm' })
  await done
})
