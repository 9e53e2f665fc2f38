import assert from 'node:assert/strict'
import { test } from 'node:test'
import { roomAddresses, roomWarning } from './room-address.ts'

const at = (address: string, mac = 'a4:5e:60:01:02:03') => [{ address, mac, internal: false }]
const lo = ['127.0.0.1', '10.255.255.254'].map((address) => ({ address, mac: '', internal: true }))
const VIRTUAL = [
  ...['docker0', 'br-1f2e', 'vEthernet (WSL)', 'utun3', 'bridge100'].map((name) => ({
    [name]: at('172.17.0.1'),
  })),
  { eth0: at('172.17.0.1', '00:15:5d:01:02:03') },
  { campus: at('172.17.0.1', '00:00:00:00:00:00') },
]

test('when serving the LAN (--room), a private Wi-Fi address is preferred to a public address or that of a virtual interface', () => {
  for (const virtual of VIRTUAL) {
    for (const wifi of ['10.1.2.3', '100.64.3.4']) {
      const interfaces = {
        lo,
        ...virtual,
        eth1: at('203.0.113.7'),
        'Wi-Fi': [...at('fe80::1'), ...at(wifi)],
      }
      for (const host of ['127.0.0.1', '127.0.1.1', '0.0.0.0', '::']) {
        assert.deepEqual(roomAddresses(host, interfaces), [wifi, '203.0.113.7', '172.17.0.1'])
      }
      assert.equal(roomWarning(wifi, interfaces), null)
    }
  }
})

test('serving the LAN on a virtual network interface, such as Docker’s, gives a warning that suggests the physical interface’s address', () => {
  for (const virtual of VIRTUAL) {
    const interfaces = { lo, ...virtual, wlan0: at('203.0.113.7') }
    assert.equal(roomAddresses('127.0.0.1', interfaces)[0], '172.17.0.1')
    assert.match(roomWarning('172.17.0.1', interfaces) ?? '', /virtual.*HOST=203\.0\.113\.7/)
  }
})

test('serving LAN guests (--room) on a public or virtual IP address requires setting HOST to that address, and prints a warning', () => {
  const interfaces = { lo, eth1: at('172.32.0.1'), eth2: at('2001:db8::1') }
  assert.throws(() => roomAddresses('127.0.0.1', interfaces), /has none.*HOST=172\.32\.0\.1/)
  for (const [host, warning] of [
    ['172.32.0.1', /Internet/],
    ['2001:db8::1', /Internet/],
    ['10.255.255.254', /virtual/],
  ] as const) {
    assert.deepEqual(roomAddresses(host, interfaces), [host])
    assert.match(roomWarning(host, interfaces) ?? '', warning)
  }
})

test('a name in HOST chooses a private network, and never a public one', () => {
  const interfaces = { lo, eth0: at('203.0.113.7'), eth1: at('10.0.0.7'), eth2: at('10.1.0.7') }
  assert.equal(roomAddresses('203.0.113.7', interfaces, false)[0], '10.0.0.7')
  assert.deepEqual(roomAddresses('10.1.0.7', interfaces, false), ['10.1.0.7'])
})
