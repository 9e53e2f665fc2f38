import assert from 'node:assert/strict'
import { execFile, spawnSync } from 'node:child_process'
import { test } from 'node:test'
import { promisify } from 'node:util'
import { NO_ELECTIONS, RaftCluster } from '../music-raft/test/cluster.ts'
import { PictureCluster } from '../picture-2pc/test/cluster.ts'
import { eventually } from './support/child.ts'

const skip = spawnSync('grpcurl', ['-version']).error !== undefined && 'grpcurl is not installed'
const HEALTH = 'grpc.health.v1.Health'

/** What grpcurl prints. It has no .proto file, and knows only what reflection tells it. */
async function grpcurl(address: string, words: readonly string[], request?: object) {
  const data = request === undefined ? [] : ['-d', JSON.stringify(request)]
  const options = ['-plaintext', '-max-time', '60', ...data]
  return (await promisify(execFile)('grpcurl', [...options, address, ...words])).stdout
}

async function call(address: string, method: string, request: object = {}) {
  return JSON.parse(await grpcurl(address, [method], request))
}

/** Lists and describes all that a port serves, and asks for its health. */
async function explore(address: string, expected: readonly string[]): Promise<void> {
  const services = (await grpcurl(address, ['list'])).trim().split(/\s+/)
  for (const service of [...expected, HEALTH]) {
    assert.ok(services.includes(service), `${service} is among ${services}`)
  }
  const described = await grpcurl(address, ['describe'])
  for (const service of services) {
    assert.ok(described.includes(`${service} is a service`), described)
    const [method = ''] = (await grpcurl(address, ['list', service])).split(/\s+/)
    assert.match(await grpcurl(address, ['describe', method]), /is a method/)
  }
  await eventually(`${address} is SERVING`, async (see) => {
    return see(await call(address, `${HEALTH}/Check`)).status === 'SERVING'
  })
  const { statuses } = await call(address, `${HEALTH}/List`)
  for (const name of ['', ...services])
    assert.deepEqual(statuses[name], { status: 'SERVING' }, name)
}

test('grpcurl lists, describes and calls a participant and the coordinator', { skip }, async () => {
  await using cluster = await PictureCluster.start({ participants: 1, env: { FAULTS: 'true' } })
  const participant = `127.0.0.1:${cluster.participantPorts[0]}`
  await explore(participant, ['PictureService', 'coordinator.DecisionService'])
  await explore(`127.0.0.1:${cluster.coordinatorGrpcPort}`, ['coordinator.DecisionService'])

  const filename = 'cat.png'
  const data = Buffer.from('bytes').toString('base64')
  assert.equal((await call(participant, 'PictureService/Upload', { filename, data })).success, true)
  assert.equal((await call(participant, 'PictureService/Download', { filename })).data, data)
  assert.equal((await call(participant, 'PictureService/List')).pictures[filename].size, '5')
  assert.match(
    await grpcurl(participant, ['describe', 'ListResponse']),
    /map<string, \.PictureMetadata> pictures = 1/,
  )
  assert.match(await grpcurl(participant, ['describe', 'VoteArgs']), /string transaction_id = 1/)
})

test('grpcurl lists, describes and calls both ports of a Raft node', { skip }, async () => {
  await using cluster = await RaftCluster.start({
    size: 1,
    env: { ...NO_ELECTIONS, FAULTS: 'true' },
  })
  const { port, peerAddress } = cluster.node(1)
  const clients = `127.0.0.1:${port}`
  await explore(clients, ['queue.QueueService', 'admin.AdminService'])
  await explore(peerAddress, ['raft.RaftService'])
  assert.doesNotMatch(await grpcurl(clients, ['list']), /RaftService/)

  const track = { id: 'blue', title: 'Blue', artist: 'Me', duration: 225 }
  assert.equal((await call(clients, 'queue.QueueService/AddTrack', track)).code, 'APPLIED')
  assert.deepEqual((await call(clients, 'queue.QueueService/GetQueue')).queue, [track])
  assert.equal(Number((await call(clients, 'admin.AdminService/Status')).leaderId), 1)
})
