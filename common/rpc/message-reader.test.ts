import assert from 'node:assert/strict'
import { test } from 'node:test'
import protobuf from 'protobufjs'
import { loadService } from './proto.ts'

test('if the protobufjs of gRPC does not know our reader, loading a service says to run npm ci', () => {
  Object.defineProperty(protobuf.Reader, Symbol.hasInstance, { value: () => false })
  assert.throws(() => loadService('queue.proto', 'queue.QueueService'), /run "npm ci"/)
})
