import assert from 'node:assert/strict'
import { randomUUID } from 'node:crypto'
import { after, before, test } from 'node:test'
import pino from 'pino'
import { createClient } from '../../common/rpc/client.ts'
import { defaultFormatter } from '../../common/rpc/logging.ts'
import type { DecisionQuery } from '../../protos/types/coordinator/DecisionQuery.ts'
import { eventually } from '../../test/support/child.ts'
import { decisionService } from '../shell/wire.ts'
import { PictureCluster } from './cluster.ts'
import { type Message, originalClient, type PlainClient, refusal } from './grpc-clients.ts'

let cluster: PictureCluster
let nodes: readonly PlainClient[]
before(async () => {
  cluster = await PictureCluster.start({ env: { VOTE_TIMEOUT_MS: '400', ACK_TIMEOUT_MS: '400' } })
  nodes = cluster.participants.map((_, index) => originalClient(cluster, index))
})
after(async () => {
  for (const node of nodes) node.close()
  await cluster.stop()
})

const original = (transaction_id: string, filename: string): Message => ({
  transaction_id,
  coordinator_id: 'http-node1',
  filename,
})

async function assertGranted(votes: readonly Promise<Message>[]): Promise<void> {
  for (const vote of await Promise.all(votes)) assert.equal(vote['vote_granted'], true)
}

/** Nothing is locked and the cluster works: a delete by the coordinator commits. */
async function assertDeletable(filename: string): Promise<void> {
  const { body } = await cluster.deleteEverywhere(filename)
  assert.equal(body['status'], 'COMMITTED', JSON.stringify(body))
}

async function ask(port: number | undefined, query: DecisionQuery): Promise<string> {
  const identity = { log: pino({ level: 'silent' }), node: 'test', peer: 'asked' }
  const client = createClient(decisionService, `127.0.0.1:${port}`, {
    ...identity,
    formatter: defaultFormatter,
  })
  await client.ready(10_000)
  const answer = client.unary('DecisionRequest', query, { deadlineMs: 10_000 })
  return answer.then(({ decision }) => decision).finally(() => client.close())
}

test('a node asked for a transaction’s outcome answers UNKNOWN if it has no record of it, but its own coordinator presumes abort', async () => {
  const query = { transactionId: randomUUID(), nodeId: 'test', coordinatorId: 'http-node1' }
  const coordinator = cluster.coordinatorGrpcPort
  assert.equal(await ask(coordinator, query), 'ABORT', 'presumed')
  assert.equal(await ask(coordinator, { ...query, coordinatorId: 'http-node2' }), 'UNKNOWN')
  const origin = { log: 'another', run: 'another', number: 1 }
  assert.equal(await ask(coordinator, { ...query, ...origin }), 'UNKNOWN')
  const [one, two] = cluster.participantPorts
  assert.equal(await ask(one, { ...query, coordinatorId: 'http-node2' }), 'UNKNOWN')
  await cluster.upload('asked.png', 'bytes')
  await assertGranted([
    nodes[0]?.call('VoteRequest', original(query.transactionId, 'asked.png')) ?? never(),
  ])
  assert.equal(await ask(one, query), 'IN_DOUBT')
  assert.equal(await ask(two, query), 'UNKNOWN', 'an earlier incarnation may have voted')
  await nodes[0]?.call('GlobalAbort', original(query.transactionId, 'asked.png'))
  assert.equal(await ask(one, query), 'ABORT')
  for (const port of [coordinator, one]) {
    for (const wrong of [
      { transactionId: '' },
      { coordinatorId: '' },
      { nodeRun: 'x'.repeat(65) },
      { number: -1 },
    ]) {
      const answer = await refusal(ask(port, { ...query, ...wrong }))
      assert.equal(answer, 'INVALID_ARGUMENT INVALID_ARGUMENT', JSON.stringify(wrong))
    }
  }
  await assertDeletable('asked.png')
})

function never(): never {
  throw new Error('there are three participants')
}

test('if a client posing as the coordinator prepares a transaction, the participants ask the real coordinator and then abort it', async () => {
  await cluster.upload('presumed.png', 'bytes')
  const id = randomUUID()
  await assertGranted(nodes.map((node) => node.call('VoteRequest', original(id, 'presumed.png'))))
  const settled = new RegExp(`No longer in doubt: ${id} is aborted, says http-node1`)
  await Promise.all(cluster.participants.map((child) => child.line(settled)))
  assert.equal(await cluster.inDoubt(), 0)
  await assertDeletable('presumed.png')
})

test('a hung participant makes a transaction abort on timeout, and nothing stays locked once it resumes', async () => {
  await cluster.upload('hang.png', 'bytes')
  const [, , hanging] = cluster.participants
  hanging?.signal('SIGSTOP')
  const { status, body } = await cluster.deleteEverywhere('hang.png')
  assert.deepEqual(
    [status, body['status'], body['details']],
    [409, 'ABORTED', ['ACK', 'ACK', 'FAILED']],
  )
  await cluster.coordinator.line(/Node grpc-node3 failed to respond \(Voting\)\./)
  await cluster.coordinator.line(/Node grpc-node3 failed to respond \(Decision\)\./)
  const late = nodes[2]?.call('Health', {}, 300) ?? never()
  assert.equal(await refusal(late), 'DEADLINE_EXCEEDED')
  hanging?.signal('SIGCONT')
  await eventually('nobody is in doubt', async (see) => see(await cluster.inDoubt()) === 0)
  await eventually('the picture can be deleted', async (see) => {
    return see(await cluster.deleteEverywhere('hang.png')).body['status'] === 'COMMITTED'
  })
})

test('while the coordinator is down, participants that voted yes stay in doubt until it is back', async () => {
  await cluster.upload('together.png', 'bytes')
  await cluster.coordinator.end('SIGKILL')
  const together = randomUUID()
  await assertGranted(
    nodes.map((node) => node.call('VoteRequest', original(together, 'together.png'))),
  )
  const blocked = new RegExp(`In doubt about ${together}: together.png stays locked`)
  await Promise.all(cluster.participants.map((child) => child.line(blocked)))
  for (const node of nodes) {
    const locked = await refusal(node.call('Delete', { filename: 'together.png' }))
    assert.equal(locked, 'ABORTED PICTURE_LOCKED')
  }
  cluster.coordinator.start()
  await cluster.ready()
  const settled = new RegExp(`No longer in doubt: ${together} is aborted`)
  await Promise.all(cluster.participants.map((child) => child.line(settled)))
  await assertDeletable('together.png')
})
