import assert from 'node:assert/strict'
import { type TestContext, test } from 'node:test'
import * as grpc from '@grpc/grpc-js'
import { createLogger } from '../../common/process/logger.ts'
import { createClient } from '../../common/rpc/client.ts'
import type { CoordinatorBatch__Output } from '../../protos/types/CoordinatorBatch.ts'
import type { ParticipantBatch } from '../../protos/types/ParticipantBatch.ts'
import { eventually } from '../../test/support/child.ts'
import { freePort } from '../../test/support/ports.ts'
import type { VoteRequest } from '../protocol/messages.ts'
import { coordinatorLogFormatter } from '../shell/log-formatter.ts'
import { pictureService } from '../shell/wire.ts'
import { ParticipantLink } from './participant-link.ts'

type Exchange = grpc.ServerDuplexStream<CoordinatorBatch__Output, ParticipantBatch>
const { Exchange } = pictureService.definition
const yes = { voteGranted: true, nodeId: 'grpc-node1' }

/** What a participant was asked. */
class Fake {
  port = 0
  readonly streams: Exchange[] = []
  readonly batches: CoordinatorBatch__Output[] = []
  /** What the participant does with a message. Unless a test says otherwise, it votes yes on every request. */
  onBatch = (stream: Exchange, { messages }: CoordinatorBatch__Output) => {
    stream.write({ messages: messages.map(({ callId }) => ({ callId, vote: yes })) })
  }

  exchange(): grpc.UntypedServiceImplementation {
    return {
      Exchange: (stream: Exchange) => {
        this.streams.push(stream)
        stream.sendMetadata(new grpc.Metadata())
        stream.on('data', (batch: CoordinatorBatch__Output) => {
          this.batches.push(batch)
          this.onBatch(stream, batch)
        })
        stream.on('end', () => stream.end())
      },
    }
  }
}

function listen(server: grpc.Server, port: number): Promise<void> {
  return new Promise((resolve, reject) => {
    server.bindAsync(`127.0.0.1:${port}`, grpc.ServerCredentials.createInsecure(), (error) =>
      error === null ? resolve() : reject(error),
    )
  })
}

async function start(t: TestContext) {
  const fake = new Fake()
  const server = new grpc.Server()
  server.addService({ Exchange }, fake.exchange())
  const port = await freePort()
  fake.port = port
  await listen(server, port)
  const lines: string[] = []
  const { log } = createLogger({
    node: 'http-node1',
    level: 'info',
    format: 'pretty',
    destination: { write: (line) => lines.push(line.replace(/^\S+ [A-Z]+ +/, '').trimEnd()) },
  })
  const client = createClient(pictureService, `127.0.0.1:${port}`, {
    log,
    node: 'http-node1',
    peer: 'grpc-node1',
    formatter: coordinatorLogFormatter,
  })
  const link = new ParticipantLink(client)
  const changes: boolean[] = []
  link.open(() => changes.push(link.connected))
  t.after(() => {
    link.close()
    client.close()
    server.forceShutdown()
  })
  const vote = async (deadlineMs = 10_000) => (await link.vote(request, deadlineMs)).reply
  await eventually('it is connected', () => link.connected)
  return { fake, server, link, changes, lines, vote }
}

const origin = { log: 'c.1', incarnation: 'c.1', number: 1 }
const ref = { transactionId: 't1', coordinatorId: 'http-node1', filename: 'demo.png', origin }
const request: VoteRequest = {
  kind: 'VoteRequest',
  ...ref,
  operation: { kind: 'delete' },
  to: 'n.1',
  participants: [{ name: 'grpc-node1', incarnation: 'n.1' }],
}
const commit = { kind: 'GlobalCommit', ...ref, by: null } as const
const sent = (rpc: string) =>
  `Node http-node1 sends RPC ${rpc} to Node grpc-node1 · ${ref.transactionId}`

test('ParticipantLink: concurrent requests are batched into gRPC messages, but each gets its own response and log line', async (t) => {
  const { fake, lines, vote } = await start(t)
  fake.onBatch = (stream, { messages }) => {
    // The last first, each in a message of its own, all but the first with a no.
    for (const { callId } of messages.toReversed()) {
      const voteGranted = callId === messages[0]?.callId
      stream.write({ messages: [{ callId, vote: { voteGranted, nodeId: 'grpc-node1' } }] })
    }
  }
  const votes = await Promise.all(Array.from({ length: 300 }, () => vote()))
  assert.deepEqual(
    fake.batches.map(({ messages }) => messages.length),
    [256, 44],
  )
  assert.deepEqual(
    votes.flatMap(({ voteGranted }, index) => (voteGranted ? [index] : [])),
    [0, 256],
  )
  assert.deepEqual(
    lines,
    Array.from({ length: 300 }, () => `${sent('VoteRequest')} · delete ${ref.filename}`),
  )
})

test('ParticipantLink: each request has its own deadline; a later answer is ignored', async (t) => {
  const { fake, vote } = await start(t)
  const held: CoordinatorBatch__Output[] = []
  fake.onBatch = (_stream, batch) => held.push(batch)
  const late = assert.rejects(vote(50), {
    code: grpc.status.DEADLINE_EXCEEDED,
    message: 'no answer within 50 ms',
  })
  const patient = vote()
  await late
  const [stream] = fake.streams
  const [both] = held
  assert.ok(stream !== undefined && both !== undefined)
  stream.write({
    messages: both.messages.map(({ callId }) => ({ callId, vote: { ...yes, likes: 7 } })),
  })
  assert.equal((await patient).likes, 7)
})

test('ParticipantLink: when the stream ends, open requests fail, and a new stream is opened', async (t) => {
  const { fake, link, changes, vote } = await start(t)
  const answerAll = fake.onBatch
  fake.onBatch = (stream) => stream.end()
  await assert.rejects(vote(), { code: grpc.status.UNAVAILABLE, message: 'the stream ended' })
  await assert.rejects(vote(), /it is not connected/)
  fake.onBatch = answerAll
  await eventually('it is connected again', () => link.connected)
  assert.deepEqual(changes, [true, false, true])
  assert.equal((await vote()).voteGranted, true)
  fake.onBatch = (stream) => stream.emit('error', { code: grpc.status.INTERNAL, details: 'broken' })
  await assert.rejects(vote(), { code: grpc.status.INTERNAL })
})

test('ParticipantLink reconnects by itself when a participant comes back after an outage', async (t) => {
  const { server, fake, link } = await start(t)
  const { port } = fake
  server.forceShutdown()
  await eventually('it is gone', () => !link.connected)
  const again = new grpc.Server()
  again.addService({ Exchange }, fake.exchange())
  t.after(() => again.forceShutdown())
  await listen(again, port)
  await eventually('it is connected again', () => link.connected)
})

test('a coordinator’s call to a participant fails with the participant’s error code and message, and also fails if the reply is empty', async (t) => {
  const { fake, link, vote } = await start(t)
  const refused = { code: 'UNKNOWN_TRANSACTION', details: 'never prepared' }
  fake.onBatch = (stream, { messages }) =>
    stream.write({ messages: messages.map(({ callId }) => ({ callId, refused })) })
  await assert.rejects(link.decide(commit, 10_000), {
    code: 'UNKNOWN_TRANSACTION',
    message: 'never prepared',
  })
  fake.onBatch = (stream, { messages }) =>
    stream.write({ messages: messages.map(({ callId }) => ({ callId })) })
  await assert.rejects(vote(), /the answer is empty/)
})

test('ParticipantLink: when the link is closed, open requests fail', async (t) => {
  const { fake, link, vote } = await start(t)
  const batches = fake.batches.length
  fake.onBatch = () => undefined
  const pending = assert.rejects(vote(), { code: grpc.status.CANCELLED })
  await eventually('it is asked', (see) => see(fake.batches).length > batches)
  link.close()
  await pending
})
