import assert from 'node:assert/strict'
import { test } from 'node:test'
import { listenAddress } from './options.ts'

const tls = { certFile: 'a', keyFile: 'b', caFile: 'c' }
const hostFor = (address: string, more: object = {}) =>
  listenAddress({ id: 1, peers: { 1: address }, dataDir: 'data', machine: null, ...more }).host

test('library: a node configured with a loopback address listens only on that address', () => {
  for (const more of [{}, { tls }]) {
    const addresses = ['127.0.0.1:1', '127.0.0.2:1', 'localhost:1', '[::1]:1']
    const hosts = addresses.map((address) => hostFor(address, more))
    assert.deepEqual(hosts, ['127.0.0.1', '127.0.0.2', 'localhost', '::1'])
  }
})

test('library: a node with a non-loopback address is refused unless TLS is configured or the host to listen on is given explicitly', () => {
  for (const address of [
    '192.0.2.1:1',
    '0.0.0.0:1',
    '[::]:1',
    '127.example:1',
    'localhost.example:1',
  ]) {
    assert.throws(() => hostFor(address), /Without tls a node listens on loopback only/)
    assert.equal(hostFor(address, { tls }), address.startsWith('[') ? '::' : '0.0.0.0')
    assert.equal(hostFor(address, { host: '192.0.2.7' }), '192.0.2.7')
  }
})
