// The event loop of the leader is blocked while the other nodes elect a leader and change the members.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { RunningNode } from '../../../library/running-node.ts'
import { addressOf, nameOf } from '../../simulation/plan.ts'
import { Site } from './site.ts'

type Change = (node: RunningNode) => Promise<void>

const add: Change = (node) => node.addMember(4, addressOf(4))
const addElsewhere: Change = (node) => node.addMember(4, 'elsewhere:1')
const remove: Change = (node) => node.removeMember(4)

async function threeAndOne(): Promise<Site> {
  const site = new Site(1)
  await site.found(3)
  site.start(site.provide(4))
  return site
}

for (const [what, before, meanwhile, late] of [
  ['that node 4 is removed', remove, add, remove],
  ['that node 4 is added', add, remove, add],
  ['that node 4 has another address', add, remove, addElsewhere],
] as const) {
  test(`library: a deposed leader does not answer ${what}`, async () => {
    const site = await threeAndOne()
    const old = site.leader
    await site.call(before(old.library))
    old.pause()
    // The program makes its next call before its node has read any message.
    for (const { id } of site.members) site.world.network.cut(nameOf(id), nameOf(old.id))
    const successor = () =>
      site.members.find((it) => it !== old && it.isReady && it.library.status().role === 'leader')
    await site.until('another node leads', () => successor() !== undefined)
    await site.call(meanwhile(successor()?.library ?? assert.fail()))
    old.resume()
    assert.equal(old.library.status().role, 'leader')
    const answer = late(old.library)
    answer.catch(() => undefined)
    await site.pass(10)
    site.world.network.heal()
    const message = /^The members were not changed: (only the leader|this node reaches no leader)/
    await assert.rejects(site.call(answer), { code: 'NO_EFFECT', message })
  })
}

test('library: a leader with a majority confirms a repeated change, and a leader without one does not', async () => {
  const site = await threeAndOne()
  const { leader } = site
  for (const change of [remove, add, add]) await site.call(change(leader.library))
  await assert.rejects(site.call(addElsewhere(leader.library)), /Node 4 is a member at/)
  for (const member of site.members) if (member !== leader) member.pause()
  await site.pass(100)
  await assert.rejects(site.call(add(leader.library)), { code: 'NO_EFFECT' })
})

test('library: of two calls that add one id with two addresses, only one resolves', async () => {
  const site = await threeAndOne()
  const { library } = site.leader
  const [first, second] = await site.call(Promise.allSettled([add(library), addElsewhere(library)]))
  assert.equal(first.status, 'fulfilled')
  assert.match(`${second.status === 'rejected' && second.reason}`, /Node 4 is a member at/)
})

test('library: of two calls that add two ids at one address, none that has added its node says NO_EFFECT', async () => {
  const site = await threeAndOne()
  const { library } = site.leader
  const calls = [4, 5].map((id) => library.addMember(id, addressOf(4)))
  const outcomes = await site.call(Promise.allSettled(calls))
  const members = library.status().members.map(({ id }) => id)
  assert.deepEqual(members, [1, 2, 3, 4, 5])
  const codes = outcomes.map((it) => (it.status === 'rejected' ? it.reason.code : 'OK'))
  assert.deepEqual(codes, ['OK', 'OUTCOME_UNKNOWN'])
})
