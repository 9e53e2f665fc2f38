import assert from 'node:assert/strict'
import { test } from 'node:test'
import { OLDEST_PEER } from '../../../common/oldest-peer.ts'
import { createLogger } from '../../../common/process/logger.ts'
import { checkMembership } from '../peers/membership-check.ts'
import { wireEnvelope } from '../peers/wire.ts'
import { KnownMembers } from './known-members.ts'

const { log } = createLogger({ node: '0', level: 'silent', format: 'json' })
const member = (id: number) => ({ id, address: `node${id}:1` })
const OLD = OLDEST_PEER.logVersion

function node(id: number, kinds: Record<string, number> = { OLD, NEW: OLD + 1 }): KnownMembers {
  const members = [1, 2, 3].map(member)
  const storage = { clusterId: 'c', adoptCluster: () => undefined }
  const made = new KnownMembers({ id, members }, { name: 'm', kinds }, storage, log)
  made.configuration = { voters: members, learners: [] }
  return made
}

function send(from: KnownMembers, to: KnownMembers, isLeader = false): void {
  checkMembership(to, wireEnvelope({ to: to.id, sequence: 0 }, from), isLeader)
}

/** Node 2, which has heard only its leader. That has heard `third`. */
function follower(third: KnownMembers): KnownMembers {
  const [leader, second] = [node(1), node(2)]
  for (const other of [second, third]) send(other, leader)
  send(leader, second, true)
  return second
}

test('a member that was never heard counts as the oldest supported peer, whatever a leader has said of it', () => {
  const second = node(2)
  for (const vouched of [0, 1, OLD]) {
    second.noteCommonLogVersion(vouched)
    assert.equal(second.commonLogVersion, OLD)
    assert.deepEqual([second.allSupport('OLD'), second.allSupport('NEW')], [true, false])
  }
})

test('rolling upgrade: a follower learns from the leader whether all members support a new log entry type', () => {
  assert.equal(follower(node(3)).allSupport('NEW'), true)
  assert.equal(follower(node(3, { OLD })).allSupport('NEW'), false)
  assert.equal(node(2).allSupport('NEW'), false)
})

test('rolling upgrade: a member’s own report of the log entry types it supports overrides what the leader said about it', () => {
  const second = follower(node(3))
  send(node(3, { OLD }), second)
  assert.equal(second.allSupport('NEW'), false)
})

test('rolling upgrade: a follower does not assume that a newly added member supports a new log entry type because all earlier members do', () => {
  const second = follower(node(3))
  second.configuration = { ...second.configuration, learners: [member(4)] }
  assert.equal(second.allSupport('NEW'), false)
})
