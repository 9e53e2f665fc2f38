import assert from 'node:assert/strict'
import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { connect } from 'node:http2'
import { after, before, test } from 'node:test'
import pino from 'pino'
import { streamOf } from '../../common/private-fields.ts'
import { createClient } from '../../common/rpc/client.ts'
import { defaultFormatter } from '../../common/rpc/logging.ts'
import { eventually } from '../../test/support/child.ts'
import { TRANSFER_WINDOW_BYTES } from '../shell/limits.ts'
import { pictureService } from '../shell/wire.ts'
import { PictureCluster } from './cluster.ts'

const KIB = 1024
const PHOTOS = [randomBytes(3_000_000), randomBytes(3_000_001)]

let cluster: PictureCluster
let address: string
before(async () => {
  const env = { LOG_LEVEL: 'warn', VOTE_TIMEOUT_MS: '20000' }
  cluster = await PictureCluster.start({ participants: 1, env })
  address = `127.0.0.1:${cluster.participantPorts[0]}`
  for (const [at, photo] of PHOTOS.entries()) {
    assert.equal((await cluster.upload(`${at}.jpg`, photo)).status, 200)
  }
})
after(() => cluster.stop())

test('each concurrent gRPC download gets the right bytes, in the chunk size that it requested, clamped to 64–256 KiB', async (t) => {
  const log = pino({ level: 'silent' })
  const identity = { log, node: 'test', peer: 'grpc-node1', formatter: defaultFormatter }
  const client = createClient(pictureService, address, identity)
  t.after(() => client.close())
  assert.ok(await client.ready(60_000))
  const largestChunk = async (maxChunkBytes: number, index: number) => {
    const at = index % PHOTOS.length
    const request = { filename: `${at}.jpg`, maxChunkBytes }
    const call = client.serverStream('DownloadStream', request, { deadlineMs: 120_000 })
    const chunks: Buffer[] = []
    for await (const { data } of call) {
      if (chunks.length === 0) assert.ok(streamOf(call)?.session, 'its window can be enlarged')
      chunks.push(data)
    }
    assert.ok(PHOTOS[at]?.equals(Buffer.concat(chunks)))
    return Math.max(...chunks.map(({ length }) => length))
  }
  assert.deepEqual(await Promise.all([0, 1, 100_000, 256 * KIB, 2 ** 32 - 1].map(largestChunk)), [
    64 * KIB,
    64 * KIB,
    100_000,
    256 * KIB,
    256 * KIB,
  ])
})

test('a participant enlarges the HTTP/2 flow-control window of a connection once the coordinator uploads a picture over it', async (t) => {
  const session = connect(`http://${address}`)
  t.after(() => session.destroy())
  await once(session, 'remoteSettings')
  const window = () => session.state.remoteWindowSize ?? 0
  assert.ok(window() < 64 * KIB)
  const { path, requestSerialize } = pictureService.definition.Stage
  const header = requestSerialize({ header: { transactionId: 't', coordinatorId: 'http-node1' } })
  session
    .request({ ':method': 'POST', ':path': path, 'content-type': 'application/grpc' })
    .on('error', () => undefined)
    .write(Buffer.concat([Buffer.from([0, 0, 0, 0, header.length]), header]))
  await eventually('the window has grown', (see) => see(window()) > TRANSFER_WINDOW_BYTES / 2)
})
