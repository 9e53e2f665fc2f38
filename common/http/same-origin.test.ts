import assert from 'node:assert/strict'
import type { IncomingHttpHeaders } from 'node:http'
import { test } from 'node:test'
import { checkHost, checkSameOrigin } from './same-origin.ts'

const refused = { code: 'FOREIGN_PAGE' }

test('the Host and Origin checks accept non-browser and same-origin requests to localhost, loopback IPs and container names', () => {
  const own: readonly IncomingHttpHeaders[] = [
    {},
    { host: 'localhost:18080', origin: 'http://localhost:18080' },
    { host: 'LOCALHOST:18080', origin: 'http://localhost:18080' },
    { host: '127.0.0.1:5001', origin: 'http://127.0.0.1:5001', 'sec-fetch-site': 'same-origin' },
    { host: '[::1]:5001', origin: 'http://[::1]:5001' },
    { host: 'raft-node1:8080', origin: 'http://raft-node1:8080' },
    { host: 'localhost', origin: 'http://localhost' },
    { host: 'a.localhost' },
    { host: 'host.docker.internal:5001' },
  ]
  for (const headers of own) {
    assert.doesNotThrow(() => checkHost(headers))
    assert.doesNotThrow(() => checkSameOrigin(headers))
  }
})

test('requests with a publicly registrable Host are rejected (DNS rebinding)', () => {
  const names = ['evil.example', 'localhost.evil.example', '127.0.0.1.evil.example', 'internal.com']
  for (const host of [...names, 'localhost.', '1.2.3.4.5', '[evil.example]', 'a b', '']) {
    for (const port of ['', ':5001']) {
      assert.throws(() => checkHost({ host: host + port }), refused, host)
      assert.throws(() => checkSameOrigin({ host: host + port }), refused, host)
    }
  }
})

test('cross-origin requests that would change state are rejected', () => {
  const foreign: readonly IncomingHttpHeaders[] = [
    { host: 'localhost:18080', origin: 'http://localhost:18081' },
    { host: 'localhost:18080', origin: 'http://localhost' },
    { host: 'localhost:18080', origin: 'http://evil.example' },
    { host: 'localhost:18080', origin: 'http://evil.example', 'sec-fetch-site': 'same-origin' },
    { host: 'localhost:18080', origin: 'null' },
    { host: 'localhost:18080', origin: '' },
    { host: 'localhost:18080', 'sec-fetch-site': 'cross-site' },
    { host: 'localhost:18080', 'sec-fetch-site': 'same-site' },
    { origin: 'http://localhost:18080' },
  ]
  for (const headers of foreign) {
    assert.throws(() => checkSameOrigin(headers), refused, JSON.stringify(headers))
  }
})
