import assert from 'node:assert/strict'
import { test } from 'node:test'
import { clashOf, exampleAddress } from './example-address.ts'

test('the example for the address of a new node follows the addresses of the members', () => {
  const sixth = (...addresses: string[]) =>
    exampleAddress(
      addresses.map((address, at) => ({ id: at + 1, address })),
      6,
    )
  assert.equal(sixth('127.0.0.1:15151', '127.0.0.1:15152'), '127.0.0.1:15156')
  assert.equal(sixth('[::1]:15151'), '[::1]:15156')
  assert.equal(sixth('raft-node1:50050', 'raft-node2:50050'), 'raft-node6:50050')
  assert.equal(sixth('ash:50050', 'oak:50050'), 'host:port')
  assert.equal(sixth(), 'host:port')
})

test('members page: a new node may have neither the id nor the address of a member', () => {
  const members = [
    { id: 1, address: '127.0.0.1:15151' },
    { id: 2, address: 'raft-node2:50050' },
  ]
  const clash = (id: number, address: string) => clashOf(members, { id, address })
  assert.match(clash(3, 'localhost:15151'), /^Node 1 has this address/)
  assert.match(clash(3, 'RAFT-node2:050050'), /^Node 2 has this address/)
  assert.match(clash(2, 'other:1'), /^Node 2 is a member/)
  assert.deepEqual([clash(3, '127.0.0.1:15153'), clash(3, 'raft-node3:50050')], ['', ''])
})
