import assert from 'node:assert/strict'
import { test } from 'node:test'
import { loadSync } from '@grpc/proto-loader'
import { protoPath } from 'grpc-health-check'
import { NO_ELECTIONS, RaftCluster } from '../music-raft/test/cluster.ts'
import { PictureCluster } from '../picture-2pc/test/cluster.ts'
import { PlainClient, refusal } from '../picture-2pc/test/grpc-clients.ts'
import { eventually } from './support/child.ts'

const HEALTH = 'grpc.health.v1.Health'
const SERVING = 1

async function checkHealth(address: string, served: readonly string[], other: string) {
  const health = new PlainClient(address, loadSync(protoPath), HEALTH)
  const status = async (service: string) =>
    Number((await health.call('Check', { service }))['status'])
  try {
    await eventually(`${address} serves`, async (see) => see(await status('')) === SERVING)
    for (const service of [...served, HEALTH, 'grpc.reflection.v1.ServerReflection']) {
      assert.equal(await status(service), SERVING, service)
    }
    assert.equal(await refusal(status(other)), 'NOT_FOUND', other)
  } finally {
    health.close()
  }
}

test('gRPC health checks of a participant and the coordinator report SERVING for their own services, NOT_FOUND for others', async () => {
  await using cluster = await PictureCluster.start({ participants: 1 })
  const decisions = 'coordinator.DecisionService'
  const participant = `127.0.0.1:${cluster.participantPorts[0]}`
  await checkHealth(participant, ['PictureService', decisions], 'queue.QueueService')
  await checkHealth(`127.0.0.1:${cluster.coordinatorGrpcPort}`, [decisions], 'PictureService')
})

test('gRPC health checks on each port of a Raft node report SERVING for that port’s services, NOT_FOUND for others', async () => {
  await using cluster = await RaftCluster.start({ size: 1, env: NO_ELECTIONS })
  const { port, peerAddress } = cluster.node(1)
  const forClients = ['queue.QueueService', 'admin.AdminService']
  await checkHealth(`127.0.0.1:${port}`, forClients, 'raft.RaftService')
  await checkHealth(peerAddress, ['raft.RaftService'], 'admin.AdminService')
})
