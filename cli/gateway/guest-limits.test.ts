import assert from 'node:assert/strict'
import { EventEmitter } from 'node:events'
import type { Socket } from 'node:net'
import { test } from 'node:test'
import {
  Allowance,
  GuestLimits,
  OWN_CONNECTIONS,
  RESERVE_BYTES,
  SPARE_CONNECTIONS,
} from './guest-limits.ts'

test('GuestLimits: each guest (unprivileged LAN client) has its own token bucket, which starts full and refills in an hour', () => {
  let now = 0
  const allowance = new Allowance(1000, () => now)
  assert.equal(allowance.take('a', 1001), false)
  for (let taken = 0; taken < 1000; taken += 1) assert.ok(allowance.take('a', 1))
  assert.deepEqual([allowance.take('a', 1), allowance.take('b', 1000)], [false, true])
  allowance.giveBack('a', 10)
  assert.deepEqual([allowance.take('a', 11), allowance.take('a', 10)], [false, true])
  now += 1_800_000
  assert.deepEqual([allowance.take('a', 501), allowance.take('a', 500)], [false, true])
  now += 36_000_000
  assert.deepEqual([allowance.take('a', 1001), allowance.take('a', 1000)], [false, true])
})

test('GuestLimits: if one client takes all shared connection slots, another can still open a guaranteed minimum of connections', () => {
  const limits = new GuestLimits(async () => 0)
  const open = (remoteAddress: string, count: number) =>
    Array.from({ length: count }, () => {
      const destroy = () => Object.assign(socket, { destroyed: true })
      const socket = Object.assign(new EventEmitter(), { remoteAddress, destroy }) as Socket
      limits.connect(socket)
      return socket
    }).filter(({ destroyed }) => !destroyed)
  const held = open('a', 2 * SPARE_CONNECTIONS)
  assert.equal(held.length, SPARE_CONNECTIONS)
  assert.equal(open('b', 100).length, OWN_CONNECTIONS)
  for (const socket of held) socket.emit('close')
  assert.equal(open('b', 100).length, 100)
})

test('GuestLimits: an upload is rejected if its three replicas, plus uploads in progress, would leave too little free disk space', async () => {
  const limits = new GuestLimits(async () => RESERVE_BYTES + 300)
  const upload = (bytes: number) => limits.withDiskSpace(bytes, async () => 'stored')
  await limits.withDiskSpace(60, async () => {
    assert.equal(await upload(40), 'stored')
    await assert.rejects(upload(41), { code: 'DISK_FULL' })
  })
  assert.equal(await upload(100), 'stored')
})

test('GuestLimits: the teacher is warned while the disk is too full for the uploads of guests, and only then', async () => {
  let free = RESERVE_BYTES - 1
  const limits = new GuestLimits(async () => free)
  const warning = async () => {
    limits.warning()
    await new Promise(setImmediate)
    const text = limits.warning()
    await new Promise(setImmediate)
    return text
  }
  assert.match((await warning()) ?? '', /^Guests cannot upload.*512 MiB/)
  free = RESERVE_BYTES + 299
  assert.equal(await warning(), null)
  await assert.rejects(limits.withDiskSpace(100, async () => undefined))
  assert.notEqual(await warning(), null)
  free += 1
  assert.equal(await warning(), null)
})
