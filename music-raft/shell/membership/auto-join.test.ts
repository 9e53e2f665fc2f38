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
const ADD: MembershipChange = { kind: 'addLearner', member: { id: 2, address: 'n2:1' } }
const PROMOTE: MembershipChange = { kind: 'promote', id: 2 }
const REMOVE: MembershipChange = { kind: 'remove', id: 2 }
const ALONE = configurationOf(members.slice(0, 1), [])

/** Node 1 was recovered and leads. It awaits node 2, by default a learner. The test decides when an entry is applied. */
function recoveredLeader(configuration = configurationOf(members.slice(0, 1), members.slice(1))) {
  const log = { currentTerm: 1, configuration, configurationIndex: 7, commitIndex: 7 }
  const raft = { id: 1, role: 'leader', ...log }
  const learner = { hasCaughtUp: true }
  const observers = new Set<Observer>()
  const unapplied: (() => void)[] = []
  const request = async (input: (requestId: number) => Input) => {
    const asked = input(1)
    assert(asked.kind === 'changeMembership')
    if (raft.role !== 'leader') throw new Refused('notLeader', null)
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
    leadership: raft,
    membership: { clusterId: () => 'new' },
  } as unknown as LocalMember
  const autoJoin = new AutoJoin({
    member,
    identity: { current: { awaited: [2] }, update() {}, save() {} },
    transport: { position: async () => ({ clusterId: 'new' }) },
    settings: { members },
    clock,
  } as unknown as AutoJoinDependencies)
  const changes = new MemberChanges(member, autoJoin, clock)
  const answers: Promise<unknown>[] = []
  const ask = (change: MembershipChange) =>
    answers.push(changes.change(change).catch((error) => error.reason))
  const steps = {
    'the leader acts': () => autoJoin.ticked(),
    'the entry is applied': () => unapplied.shift()?.(),
    'the operator asks': () => ask(PROMOTE),
    'the learner answers the probe': async () => {
      for (const each of observers) each.received?.({ from: 2 } as never)
      while (observers.size > 0) await turn()
    },
  }
  const run = async (...order: (keyof typeof steps | MembershipChange)[]) => {
    for (const step of order) {
      await (typeof step === 'string' ? steps[step]() : ask(step))
      await turn()
    }
  }
  return { raft, learner, run, answers }
}

const OWN = 'the leader acts'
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

test('the leader does not add an awaited node that an operator has removed', async () => {
  const { raft, run } = recoveredLeader()
  await run(REMOVE, APPLY, OWN)
  assert.deepEqual(raft.configuration, ALONE)
})

test('after a removal, an operator’s addition makes a new entry', async () => {
  const { run, answers } = recoveredLeader(ALONE)
  await run(OWN, APPLY, REMOVE, APPLY, ADD, APPLY)
  assert.deepEqual(await Promise.all(answers), [9, 10])
})

test('after another leader has removed the node, an operator’s addition makes a new entry', async () => {
  const { raft, run, answers } = recoveredLeader(ALONE)
  await run(OWN, APPLY)
  Object.assign(raft, { currentTerm: 3, configuration: ALONE, commitIndex: 20 })
  await run(ADD, APPLY)
  assert.deepEqual(await Promise.all(answers), [21])
})

test('a leader that has stepped down does not acknowledge its earlier change', async () => {
  const { raft, run, answers } = recoveredLeader(ALONE)
  await run(OWN, APPLY)
  raft.role = 'follower'
  await run(ADD)
  assert.deepEqual(await Promise.all(answers), ['notLeader'])
})
