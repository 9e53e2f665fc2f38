import assert from 'node:assert/strict'
import { test } from 'node:test'
import { listNode } from '../test/sender.ts'
import { checkMembership } from './membership-check.ts'

test('a message from another cluster or application is rejected, and does not change the log format version recorded for that peer', () => {
  const versions = new Map<number, number>()
  const membership = {
    id: 1,
    ...listNode,
    clusterId: () => 'c1',
    isMember: (id: number) => id === 2,
    adoptCluster: () => undefined,
    noteLogVersion: (id: number, version: number) => void versions.set(id, version),
    noteCommonLogVersion: () => assert.fail('only a leader speaks for the others'),
  }
  const check = (clusterId: string, from: number, machine = listNode.machine) =>
    checkMembership(
      membership,
      { clusterId, from, to: 1, sequence: 1, logVersion: 9, commonLogVersion: 9, machine },
      false,
    )
  assert.throws(() => check('c2', 2), { code: 'WRONG_CLUSTER' })
  assert.throws(() => check('', 3), { code: 'WRONG_CLUSTER' })
  assert.throws(() => check('c1', 2, 'another'), { code: 'WRONG_CLUSTER' })
  assert.deepEqual([...versions], [])
  check('c1', 2)
  assert.deepEqual([...versions], [[2, 9]])
})

test('a node without a cluster hears a stranger only if that leads, and not just after it has found its cluster to be new', () => {
  const hears = (from: number, fromLeader: boolean, isJustFounded: boolean) => {
    const nothing = () => undefined
    const membership = {
      id: 1,
      ...listNode,
      clusterId: () => '',
      isMember: (id: number) => id === 2,
      isJustFounded: () => isJustFounded,
      adoptCluster: nothing,
      noteLogVersion: nothing,
      noteCommonLogVersion: nothing,
    }
    const envelope = {
      clusterId: 'c1',
      from,
      to: 1,
      sequence: 1,
      logVersion: 1,
      commonLogVersion: 1,
    }
    checkMembership(membership, { ...envelope, machine: listNode.machine }, fromLeader)
  }
  assert.throws(() => hears(6, false, false), { code: 'WRONG_CLUSTER' })
  assert.throws(() => hears(6, true, true), { code: 'WRONG_CLUSTER' })
  hears(6, true, false)
  hears(2, true, true)
  hears(2, false, true)
})
