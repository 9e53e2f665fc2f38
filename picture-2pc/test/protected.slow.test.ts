import assert from 'node:assert/strict'
import { after, before, test } from 'node:test'
import { temporaryFolder } from '../../test/support/leftovers.ts'
import { protectTest } from '../../test/support/protected.ts'
import { PictureCluster } from './cluster.ts'
import { fullClient, refusal } from './grpc-clients.ts'

let cluster: PictureCluster
let authorization: string
before(async () => {
  const protection = await protectTest(temporaryFolder('certificates-'))
  authorization = `Bearer ${protection.env('client')['API_TOKEN']}`
  cluster = await PictureCluster.create({ participants: 2 })
  for (const child of cluster.all) child.start(protection.env(child.name))
  await cluster.ready()
})
after(() => cluster.stop())

test('a 2PC cluster with TLS commits an upload that carries the API token, and answers 401 to requests without the token', async () => {
  const file = new FormData()
  file.set('file', new Blob(['bytes']), 'a.png')
  const upload = (headers: Record<string, string>) =>
    cluster.request('POST', '/upload', { body: file, headers })
  assert.equal((await upload({})).status, 401)
  const { status, body } = await upload({ authorization })
  assert.equal(status, 200, JSON.stringify(body))
  assert.equal((await cluster.get('/')).status, 401)
  const metrics = await cluster.request('GET', '/metrics', { headers: { authorization } })
  const { text } = metrics.body
  assert.match(String(text), /certificate_expiry_timestamp_seconds\{node="grpc-node2"\} \d/)
})

test('with TLS, a client cannot impersonate a node in votes, decisions or DecisionRequests', async () => {
  const client = fullClient(cluster, 0)
  const options = { deadlineMs: 10_000 }
  await client.ready(10_000)
  const transactionId = '00000000-0000-4000-8000-000000000000'
  const denied = 'PERMISSION_DENIED WRONG_CERTIFICATE'
  try {
    const found = await client.unary('Search', { filename: 'a.png' }, options)
    assert.equal(found.found, true, 'what is for clients is answered')
    for (const coordinatorId of ['http-node1', 'client', '']) {
      const args = { transactionId, coordinatorId, filename: 'a.png' }
      assert.equal(await refusal(client.unary('VoteRequest', args, options)), denied)
      assert.equal(await refusal(client.unary('GlobalCommit', args, options)), denied)
      assert.equal(await refusal(client.unary('Settle', args, options)), denied)
      const exchange = client.bidirectional('Exchange', options)
      exchange.write({ messages: [{ callId: 1, voteRequest: args }] })
      const ended = new Promise((_resolve, reject) => exchange.on('error', reject))
      exchange.resume()
      assert.equal(await refusal(ended), denied)
    }
  } finally {
    client.close()
  }
})
