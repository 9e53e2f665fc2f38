import assert from 'node:assert/strict'
import { once } from 'node:events'
import { Duplex } from 'node:stream'
import { type TestContext, test } from 'node:test'
import { status } from '@grpc/grpc-js'
import { CodedError } from '../../common/errors.ts'
import { createLogger } from '../../common/process/logger.ts'
import { createClient } from '../../common/rpc/client.ts'
import type { Service } from '../../common/rpc/proto.ts'
import { bindService, startServer } from '../../common/rpc/server.ts'
import type { CoordinatorMessage } from '../../protos/types/CoordinatorMessage.ts'
import type { ParticipantBatch__Output } from '../../protos/types/ParticipantBatch.ts'
import type { PictureServiceDefinition } from '../../protos/types/PictureService.ts'
import { eventually } from '../../test/support/child.ts'
import { freePort } from '../../test/support/ports.ts'
import { coordinatorLogFormatter, participantLogFormatter } from '../shell/log-formatter.ts'
import { pictureService } from '../shell/wire.ts'
import { Exchanges } from './exchange.ts'

type OnlyExchange = Pick<PictureServiceDefinition, 'Exchange'>
const exchangeService: Service<OnlyExchange> = {
  packageDefinition: pictureService.packageDefinition,
  definition: { Exchange: pictureService.definition.Exchange },
}

const nobodyCommits = () => Promise.reject(new CodedError('UNKNOWN_TRANSACTION'))
const nobodyGreets = () => Promise.reject(new CodedError('UNKNOWN_COORDINATOR'))
const votesYes = () => Promise.resolve({ voteGranted: true, nodeId: 'grpc-node1' })

/** A participant that only knows Exchange, and a coordinator's channel to it. */
async function start(t: TestContext, calls: Partial<ConstructorParameters<typeof Exchanges>[0]>) {
  const lines: string[] = []
  const { log } = createLogger({
    node: 'grpc-node1',
    level: 'info',
    format: 'pretty',
    destination: { write: (line) => lines.push(line.replace(/^\S+ /, '').trimEnd()) },
  })
  const silent = createLogger({ node: 'http-node1', level: 'silent', format: 'json' }).log
  const exchanges = new Exchanges(
    { handshake: nobodyGreets, vote: votesYes, decide: nobodyCommits, ...calls },
    log,
  )
  let serving = 0
  const server = await startServer({
    host: '127.0.0.1',
    port: await freePort(),
    node: 'grpc-node1',
    log,
    formatter: participantLogFormatter,
    services: [
      bindService(exchangeService, {
        unary: {},
        bidirectional: {
          Exchange: async (call) => {
            serving += 1
            await exchanges.serve(call).finally(() => {
              serving -= 1
            })
          },
        },
      }),
    ],
  })
  const client = createClient(exchangeService, `127.0.0.1:${server.port}`, {
    log: silent,
    node: 'http-node1',
    peer: 'grpc-node1',
    formatter: coordinatorLogFormatter,
  })
  t.after(() => client.close())
  t.after(() => server.close(100))
  const open = () => {
    const stream = client.bidirectional('Exchange', { deadlineMs: 10_000 })
    const batches: ParticipantBatch__Output[] = []
    stream.on('data', (batch: ParticipantBatch__Output) => batches.push(batch))
    const ended = new Promise<status>((resolve) => {
      stream.on('status', ({ code }) => resolve(code))
      stream.on('error', () => undefined)
    })
    return { stream, batches, ended }
  }
  return { exchanges, server, lines, open, serving: () => serving }
}

const ref = (transactionId: string) => ({ transactionId, coordinatorId: 'http-node1' })
const vote = (callId: number): CoordinatorMessage => ({ callId, voteRequest: ref(`t${callId}`) })
const commit = (callId: number): CoordinatorMessage => ({ callId, globalCommit: ref(`t${callId}`) })

test('participant’s gRPC stream: a batch of requests gets one batch of responses, and each request and response is logged', async (t) => {
  const { open, lines } = await start(t, {
    decide: () => Promise.resolve({ success: true, nodeId: 'grpc-node1' }),
  })
  const { stream, batches } = open()
  stream.write({ messages: [vote(1), commit(2), { callId: 3, globalAbort: ref('t3') }] })
  await once(stream, 'data')
  assert.deepEqual(
    batches.map(({ messages }) => messages.map(({ callId, reply }) => [callId, reply])),
    [
      [
        [1, 'vote'],
        [2, 'ack'],
        [3, 'ack'],
      ],
    ],
  )
  const received = (phase: string, rpc: string, id: string) =>
    `INFO  Phase ${phase} of Node grpc-node1 received RPC ${rpc} from Phase ${phase} of Node http-node1 · ${id}`
  const sent = (phase: string, rpc: string, id: string) =>
    `INFO  Phase ${phase} of Node grpc-node1 sends RPC ${rpc} to Phase ${phase} of Node http-node1 · ${id}`
  assert.deepEqual(lines, [
    received('Voting', 'VoteRequest', 't1 · delete'),
    received('Decision', 'GlobalCommit', 't2'),
    received('Decision', 'GlobalAbort', 't3'),
    sent('Voting', 'VoteCommit', 't1'),
    sent('Decision', 'Ack', 't2'),
    sent('Decision', 'Ack', 't3'),
  ])
})

test('participant’s gRPC stream: a failed request gets an error code and message, is logged, and leaves the stream open', async (t) => {
  const { open, lines } = await start(t, {
    vote: () => Promise.reject(new Error('a secret path')),
  })
  const { stream, batches } = open()
  stream.write({ messages: [commit(1), { callId: 2 }, vote(3)] })
  await once(stream, 'data')
  const answers = batches.flatMap(({ messages }) => messages)
  const refusals = [1, 2, 3].map((id) => answers.find(({ callId }) => callId === id)?.refused)
  assert.deepEqual(
    refusals.map((refused) => refused?.code),
    ['UNKNOWN_TRANSACTION', 'INVALID_ARGUMENT', 'INTERNAL'],
  )
  const { message } = new CodedError('UNKNOWN_TRANSACTION')
  assert.equal(refusals[0]?.details, message)
  assert.ok(!refusals[2]?.details.includes('secret'))
  assert.ok(
    lines.includes(
      `WARN  Node grpc-node1 refuses RPC GlobalCommit called by Node http-node1 · FAILED_PRECONDITION: ${message}`,
    ),
    lines.join('\n'),
  )
  stream.write({ messages: [commit(4)] })
  await once(stream, 'data')
  assert.equal(batches.at(-1)?.messages[0]?.callId, 4)
})

test('participant’s gRPC stream: on shutdown, requests already received are answered, later ones are refused, and the stream ends', async (t) => {
  let answer: () => void = () => undefined
  const asked: string[] = []
  const { open, exchanges, server } = await start(t, {
    vote: ({ transactionId }) => {
      asked.push(transactionId)
      return new Promise((resolve) => {
        answer = () => resolve({ voteGranted: true, nodeId: 'grpc-node1' })
      })
    },
  })
  const [busy, idle] = [open(), open()]
  idle.stream.write({ messages: [commit(1)] })
  await once(idle.stream, 'data')
  busy.stream.write({ messages: [vote(1)] })
  await eventually('the request has arrived', async (see) => see(asked).length === 1)
  exchanges.stop()
  assert.equal(await idle.ended, status.OK)
  busy.stream.write({ messages: [vote(2)] })
  await once(busy.stream, 'data')
  assert.equal(busy.batches[0]?.messages[0]?.refused?.code, 'STOPPING')
  assert.equal(await open().ended, status.UNAVAILABLE, 'a new stream is refused')
  answer()
  assert.equal(await busy.ended, status.OK)
  assert.deepEqual(
    busy.batches.map(({ messages }) => messages.map(({ callId, reply }) => [callId, reply])),
    [[[2, 'refused']], [[1, 'vote']]],
  )
  assert.deepEqual(asked, ['t1'])
  await server.close(60_000)
})

test('participant’s gRPC stream: a batch with too many requests ends the stream, and none of them is run', async (t) => {
  let asked = 0
  const { open, serving } = await start(t, {
    vote: () => {
      asked += 1
      return votesYes()
    },
  })
  const { stream, ended } = open()
  stream.write({ messages: Array.from({ length: 1025 }, (_, index) => vote(index)) })
  assert.equal(await ended, status.INVALID_ARGUMENT)
  assert.equal(asked, 0)
  await eventually('it is forgotten', async (see) => see(serving()) === 0)
})

test('participant’s gRPC stream: a stream that the coordinator cancels is released, even with a request still unanswered', async (t) => {
  const { open, serving } = await start(t, { vote: () => new Promise(() => undefined) })
  const { stream } = open()
  stream.write({ messages: [vote(1)] })
  await eventually('it is served', async (see) => see(serving()) === 1)
  stream.cancel()
  await eventually('it is forgotten', async (see) => see(serving()) === 0)
})

test('participant’s gRPC stream: no more requests are read from a coordinator that does not read the responses', async () => {
  const { log } = createLogger({ node: 'grpc-node1', level: 'silent', format: 'json' })
  const exchanges = new Exchanges(
    { handshake: nobodyGreets, vote: votesYes, decide: nobodyCommits },
    log,
  )
  let sent = 0
  let readsAnswers: () => void = () => undefined
  const call = Object.assign(
    new Duplex({
      objectMode: true,
      read() {
        sent += 1
        setImmediate(() => this.push({ messages: [vote(sent)] }))
      },
      write: (_answers, _encoding, done) => {
        readsAnswers = done
      },
    }),
    { sendMetadata: () => undefined },
  )
  void exchanges.serve(call as unknown as Parameters<Exchanges['serve']>[0])
  const turns = async (count: number) => {
    for (let turn = 0; turn < count; turn += 1) await new Promise((done) => setImmediate(done))
  }
  await turns(1000)
  assert.ok(sent < 100, `${sent} requests were taken`)
  const before = sent
  for (let answers = 0; answers < 30; answers += 1) {
    readsAnswers()
    await turns(10)
  }
  assert.ok(sent > before, 'it goes on when the answers are read')
  call.emit('cancelled')
})
