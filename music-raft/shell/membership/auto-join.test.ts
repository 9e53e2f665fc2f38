import assert from 'node:assert/strict'
import { test } from 'node:test'
import { setImmediate as turn } from 'node:timers/promises'
import { systemClock as clock } from '../../../common/clock.ts'
import { applyChange, configurationOf } from '../../raft/configuration.ts'
import type { Input, MembershipChange } from '../../raft/ready.ts'
import type { LocalMember } from '../local-member.ts'
import type { Observer } from '../observer.ts'
import { Refused } from '../requests/pending-requests.ts'
import { MemberChanges } from './add-and-remove.ts'
import { AutoJoin, type AutoJoinDependencies } from './auto-join.ts'

const members = [1, 2].map((id) => ({ id, address: `n${id}:1` }))
const PROMOTE: MembershipChange = { kind: 'promote', id: 2 }

/** Node 1 was recovered and leads. It awaits node 2, which is a learner. The test decides when an entry is applied. */
function recoveredLeader() {
  const configuration = configurationOf(members.slice(0, 1), members.slice(1))
  const raft = { id: 1, role: 'leader', configuration, configurationIndex: 7, commitIndex: 7 }
  const learner = { hasCaughtUp: true }
  const observers = new Set<Observer>()
  const unapplied: (() => void)[] = []
  const request = async (input: (requestId: number) => Input) => {
    const asked = input(1)
    assert(asked.kind === 'changeMembership')
    if (!learner.hasCaughtUp) throw new Refused('notCaughtUp', 1)
    const result = applyChange(raft.configuration, asked.change)
    if ('refusal' in result) throw new Refused(result.refusal, 1)
    const index = raft.commitIndex + 1
    Object.assign(raft, result, { configurationIndex: index, commitIndex: index })
    await new Promise<void>((resolve) => unapplied.push(resolve))
    return { index, outcome: null }
  }
  const member = {
    raft,
    observers,
    request,
    read: async () => undefined,
    leadership: { role: 'leader' },
    membership: { clusterId: () => 'new' },
  } as unknown as LocalMember
  const autoJoin = new AutoJoin({
    member,
    identity: { current: { awaited: [2] } },
    transport: { position: async () => ({ clusterId: 'new' }) },
    settings: { members },
    clock,
  } as unknown as AutoJoinDependencies)
  const changes = new MemberChanges(member, autoJoin, clock)
  const answers: Promise<unknown>[] = []
  const steps = {
    'the leader promotes': () => autoJoin.ticked(),
    'the entry is applied': () => unapplied.shift()?.(),
    'the operator asks': () => answers.push(changes.change(PROMOTE).catch((error) => error.reason)),
    'the learner answers the probe': async () => {
      for (const each of observers) each.received?.({ from: 2 } as never)
      while (observers.size > 0) await turn()
    },
  }
  const run = async (...order: (keyof typeof steps)[]) => {
    for (const step of order) {
      await steps[step]()
      await turn()
    }
  }
  return { learner, run, answers }
}

const OWN = 'the leader promotes'
const APPLY = 'the entry is applied'
const ASK = 'the operator asks'
const PROBE = 'the learner answers the probe'

for (const order of [
  [OWN, APPLY, ASK, PROBE],
  [OWN, ASK, APPLY, PROBE],
  [OWN, ASK, PROBE, APPLY],
  [ASK, OWN, APPLY, PROBE],
  [ASK, OWN, PROBE, APPLY],
  [ASK, PROBE, OWN, APPLY],
  [ASK, PROBE, APPLY, OWN],
] as const) {
  test(`an operator’s promotion of an awaited node succeeds once: ${order.join(', ')}`, async () => {
    const { run, answers } = recoveredLeader()
    await run(...order, ASK)
    assert.deepEqual(await Promise.all(answers), [8, 'notLearner'])
  })
}

test('an operator’s promotion is not answered before the leader’s own promotion is applied', async () => {
  const { run, answers } = recoveredLeader()
  await run(OWN, ASK, PROBE)
  assert.equal(await Promise.race([...answers, turn('waits')]), 'waits')
})

test('an earlier refusal of the leader’s own promotion is not the answer to an operator', async () => {
  const { learner, run, answers } = recoveredLeader()
  learner.hasCaughtUp = false
  await run(OWN)
  learner.hasCaughtUp = true
  await run(ASK, PROBE, APPLY)
  assert.deepEqual(await Promise.all(answers), [8])
})
