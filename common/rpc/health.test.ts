import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as grpc from '@grpc/grpc-js'
import { service as health } from 'grpc-health-check'
import { addHealth } from './health.ts'
import { loadService } from './proto.ts'

test('gRPC health Watch reports each change of a service’s status once', async (t) => {
  const server = new grpc.Server()
  const setServing = addHealth(server, [loadService('picture.proto', 'PictureService').definition])
  const port = await new Promise((resolve, reject) => {
    server.bindAsync('127.0.0.1:0', grpc.ServerCredentials.createInsecure(), (error, at) =>
      error === null ? resolve(at) : reject(error),
    )
  })
  const client = new grpc.Client(`127.0.0.1:${port}`, grpc.credentials.createInsecure())
  t.after(() => {
    client.close()
    server.forceShutdown()
  })
  const { path, requestSerialize, responseDeserialize } = health['Watch'] ?? assert.fail()
  const call = client.makeServerStreamRequest(path, requestSerialize, responseDeserialize, {
    service: 'PictureService',
  })
  call.on('error', () => {})
  const replies = call[Symbol.asyncIterator]()
  const next = async () => (await replies.next()).value.status
  assert.equal(await next(), 'NOT_SERVING')
  for (const serving of [false, true, true, false]) setServing(serving)
  assert.deepEqual([await next(), await next()], ['SERVING', 'NOT_SERVING'])
})
