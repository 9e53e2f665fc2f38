import assert from 'node:assert/strict'
import { test } from 'node:test'
import { Server } from '@grpc/grpc-js'
import { checkPrivateFields } from './self-check.ts'

test('a self-check that cannot listen on loopback lets the node start, without a warning', async (context) => {
  const refuse: Server['bindAsync'] = (_address, _credentials, done) =>
    done(new Error('EADDRNOTAVAIL'), 0)
  const { mock } = context.mock.method(Server.prototype, 'bindAsync', refuse)
  assert.equal(await checkPrivateFields(), '')
  assert.equal(mock.callCount(), 1)
})
