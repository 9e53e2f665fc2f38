import assert from 'node:assert/strict'
import { once } from 'node:events'
import { test } from 'node:test'
import * as grpc from '@grpc/grpc-js'
import { createLogger } from '../process/logger.ts'
import { defaultFormatter, logReceived } from '../rpc/logging.ts'
import { CALLER } from '../rpc/proto.ts'
import { partition, partitionServerInterceptors } from './partition.ts'

test('a cut ends an open stream without a line in the log, and logs the refusal of a new call', async (t) => {
  const lines: string[] = []
  const destination = { write: (line: string) => lines.push(line) }
  const { log } = createLogger({ node: '1', level: 'warn', format: 'pretty', destination })
  partition.isEnabled = true
  const server = new grpc.Server({
    interceptors: [logReceived(log, '1', defaultFormatter), ...partitionServerInterceptors()],
  })
  const same = (bytes: Buffer) => bytes
  const echo = (call: grpc.ServerDuplexStream<Buffer, Buffer>) =>
    call.on('data', (bytes) => call.write(bytes))
  server.register('/test/RequestVote', echo, same, same, 'bidi')
  const port = await new Promise((resolve) =>
    server.bindAsync('127.0.0.1:0', grpc.ServerCredentials.createInsecure(), (_error, port) =>
      resolve(port),
    ),
  )
  const client = new grpc.Client(`127.0.0.1:${port}`, grpc.credentials.createInsecure(), {
    'grpc.enable_http_proxy': 0,
  })
  t.after(() => {
    client.close()
    server.forceShutdown()
  })
  const call = () => {
    const metadata = new grpc.Metadata()
    metadata.set(CALLER, '3')
    const stream = client.makeBidiStreamRequest('/test/RequestVote', same, same, metadata)
    stream.write(Buffer.from('x'))
    return stream
  }
  const idle = call()
  await once(idle, 'data')
  partition.set(['3'])
  await once(idle, 'error')
  assert.equal(lines.join(), '')
  await once(call(), 'error')
  assert.equal(lines.length, 1)
  assert.match(lines.join(), /Node 1 refuses RPC RequestVote called by Node 3 · UNAVAILABLE/)
})
