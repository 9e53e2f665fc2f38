import assert from 'node:assert/strict'
import { connect, constants } from 'node:http2'
import { connect as connectTcp } from 'node:net'
import { test } from 'node:test'
import { setTimeout as sleep } from 'node:timers/promises'
import { residentBytesOf } from '../../test/support/child.ts'
import { NO_ELECTIONS, type Node, RaftCluster } from './cluster.ts'

// `npm test -- stalled-clients` shows how much memory a node takes while 1,000 clients begin requests and never finish them, or
// ask for answers and never read them.

const CONNECTIONS = 1000
const MAX_MB = 400
const WATCH_MS = 15_000
const MESSAGE_BYTES = 4 * 1024 * 1024 - 1024

/** Sends all but the last bytes of some large messages. */
function unfinished(port: number): () => void {
  const session = connect(`http://127.0.0.1:${port}`)
  session.on('error', () => undefined)
  for (let call = 0; call < 4; call += 1) {
    const stream = session.request({
      [constants.HTTP2_HEADER_METHOD]: 'POST',
      [constants.HTTP2_HEADER_PATH]: '/queue.QueueService/AddTrack',
      'content-type': 'application/grpc',
      te: 'trailers',
    })
    stream.on('error', () => undefined)
    stream.resume()
    const head = Buffer.alloc(5)
    head.writeUInt32BE(MESSAGE_BYTES, 1)
    stream.write(head)
    stream.write(PART)
  }
  return () => session.destroy()
}
const PART = Buffer.alloc(MESSAGE_BYTES - 100)

/** Asks for something over HTTP and does not read the answer. */
function unread(port: number, path: string): () => void {
  const socket = connectTcp(port, '127.0.0.1')
  socket.on('error', () => undefined)
  socket.pause()
  socket.write(`GET ${path} HTTP/1.1\r\nHost: localhost\r\n\r\n`)
  return () => socket.destroy()
}

const STALLED = [
  ({ port }: Node) => unfinished(port),
  ({ httpPort }: Node) => unread(httpPort, '/backup'),
  ({ httpPort }: Node) => unread(httpPort, '/events'),
  ({ port }: Node) => unfinished(port),
]

test(`a node uses less than ${MAX_MB} MB of memory with ${CONNECTIONS} stalled connections, and still serves other clients`, {
  timeout: 300_000,
}, async (context) => {
  await using cluster = await RaftCluster.start({ size: 1, env: NO_ELECTIONS })
  const [node] = cluster.nodes
  assert(node !== undefined)
  for (let i = 0; i < 20; i += 1) await node.add(`track ${i}`)
  const ends: (() => void)[] = []
  let most = 0
  const look = () => {
    most = Math.max(most, residentBytesOf(node.child.pid) / 1e6)
  }
  try {
    for (let i = 0; i < CONNECTIONS; i += 1) {
      const begin = STALLED[i % STALLED.length]
      if (begin !== undefined) ends.push(begin(node))
      if (i % 20 === 0) await sleep(20)
      look()
    }
    for (const until = performance.now() + WATCH_MS; performance.now() < until; await sleep(200)) {
      look()
    }
    assert.equal((await node.add('meanwhile', { deadlineMs: 30_000 })).code, 'APPLIED')
  } finally {
    for (const end of ends) end()
  }
  context.diagnostic(`${CONNECTIONS} connections, at most ${Math.round(most)} MB`)
  assert(most < MAX_MB, `${Math.round(most)} MB`)
})
