import assert from 'node:assert/strict'
import { test } from 'node:test'
import { exampleAddress } from './example-address.ts'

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
