import assert from 'node:assert/strict'
import { test } from 'node:test'
import { roomAddresses } from './room-address.ts'

const at = (...addresses: readonly string[]) => addresses.map((address) => ({ address }))

test('the room is at a private address, and at that of a real network first', () => {
  for (const virtual of ['docker0', 'br-1f2e', 'vEthernet (WSL)', 'utun3', 'bridge100']) {
    const interfaces = {
      lo: at('127.0.0.1'),
      [virtual]: at('172.17.0.1'),
      eth0: at('203.0.113.7'),
      'Wi-Fi': at('fe80::1', '10.1.2.3'),
    }
    for (const host of ['127.0.0.1', '127.0.1.1', '0.0.0.0', '::']) {
      assert.deepEqual(roomAddresses(host, interfaces), ['10.1.2.3', '172.17.0.1'])
    }
    assert.deepEqual(roomAddresses('172.17.0.1', interfaces), ['172.17.0.1'])
    assert.throws(() => roomAddresses('203.0.113.7', interfaces), /needs a private address/)
  }
  assert.throws(() => roomAddresses('127.0.0.1', { eth0: at('172.32.0.1') }), /has none/)
})
