// Every RPC of every kind of node arrives, and is cancelled, while the node starts and while it stops. A rejection that
// nobody handles would end a process with 70, and fails this file if it happens in a node of the library.
import assert from 'node:assert/strict'
import { once } from 'node:events'
import { readdirSync } from 'node:fs'
import { createServer } from 'node:net'
import { type TestContext, test } from 'node:test'
import { setTimeout as sleep } from 'node:timers/promises'
import * as grpc from '@grpc/grpc-js'
import { loadService } from '../common/rpc/proto.ts'
import { exampleMachine } from '../music-raft/library/test/example.ts'
import { RaftCluster } from '../music-raft/test/cluster.ts'
import { Cluster } from '../music-raft/test/library/cluster.ts'
import { PictureCluster } from '../picture-2pc/test/cluster.ts'
import type { Child } from './support/child.ts'

type Method = grpc.MethodDefinition<object, object>

function methodsOf(...services: readonly (readonly [file: string, name: string])[]): Method[] {
  return services.flatMap(([file, name]) =>
    Object.values(loadService(file, name).definition as grpc.ServiceDefinition),
  )
}

const RECORDING = ['recording.proto', 'recording.RecordingService'] as const
const DECISIONS = ['coordinator.proto', 'coordinator.DecisionService'] as const
const PEER = methodsOf(['raft.proto', 'raft.RaftService'], RECORDING)
const CLIENT = methodsOf(
  ['queue.proto', 'queue.QueueService'],
  ['admin.proto', 'admin.AdminService'],
)
const PARTICIPANT = methodsOf(['picture.proto', 'PictureService'], DECISIONS, RECORDING)

/** The fields that let each request to node 1 pass the checks. A message leaves out those that it does not have. */
function raftRequest(machine: string): object {
  const voters = [1, 2, 3].map((id) => ({ id, address: '127.0.0.1:1' }))
  const snapshot = { lastIncludedIndex: 1, lastIncludedTerm: 1, configuration: { voters } }
  const envelope = { from: 2, to: 1, sequence: 1, machine }
  const track = { title: 'T', artist: 'A', duration: 1 }
  // Its term is stale, so a node that runs installs nothing.
  return { envelope, term: 0, candidateId: 2, leaderId: 2, snapshot, ...track }
}

function pictureRequest(name: string): object {
  const ids = { transactionId: crypto.randomUUID(), coordinatorId: 'http-node1' }
  const vote = { ...ids, filename: 'a.png' }
  if (name.endsWith('/Stage')) return { header: ids }
  if (name.endsWith('/UploadStream')) return { filename: 'a.png' }
  return { ...vote, data: Buffer.of(1), messages: [{ callId: 1, voteRequest: vote }] }
}

/** Calls all methods again and again, until `end`. `answered`: the methods that a node has answered, also with the code of each refusal. */
function callAll(address: string, methods: readonly Method[], requestOf: (path: string) => object) {
  const answered = new Set<string>()
  let isOver = false
  const calling = (async () => {
    for (let round = 0; !isOver; round += 1) {
      // A channel that was refused would back off, and miss the moment at which the port opens.
      const options = { 'grpc.use_local_subchannel_pool': 1, 'grpc.enable_http_proxy': 0 }
      const client = new grpc.Client(address, grpc.credentials.createInsecure(), options)
      const calls = methods.flatMap((method) =>
        [0, 3, 15, 600].map(async (cancelAfterMs) => {
          const { path, requestSerialize, responseDeserialize } = method
          const call = client.makeBidiStreamRequest(path, requestSerialize, responseDeserialize)
          const ended = once(call.resume(), 'status').catch(() => undefined)
          call.on('data', () => answered.add(path))
          call.on('error', (error: grpc.ServiceError) => {
            for (const code of error.metadata.get('x-error-code'))
              answered.add(path).add(`${path} ${code}`)
          })
          call.write(requestOf(path))
          if (!method.requestStream || round % 2 === 0) call.end()
          await Promise.race([ended, sleep(cancelAfterMs)])
          call.cancel()
        }),
      )
      await Promise.all(calls)
      client.close()
    }
  })()
  const end = async () => {
    isOver = true
    await calling
  }
  return { answered, end }
}

/** A peer that accepts connections and never answers makes a start take a second longer. */
async function silentAt(context: TestContext, address: string): Promise<void> {
  const server = createServer((socket) => {
    socket.on('error', () => undefined)
    context.after(() => socket.destroy())
  })
  await once(server.listen(Number(address.split(':')[1]), '127.0.0.1'), 'listening')
  context.after(() => void server.close())
}

const AT_START = '/raft.RaftService/InstallSnapshot STARTING'

/** For how long a node runs, each time. On a busy machine the calls can miss a start, so there are more until one is hit. */
function* runs(wasHit: () => boolean): Generator<number> {
  yield* [0, 300, 2500]
  for (let more = 0; more < 10 && !wasHit(); more += 1) yield 2500
  assert(wasHit(), 'the expected call was never answered')
}

async function startAndStop(
  child: Child,
  hasStarted: RegExp,
  wasHit: () => boolean,
): Promise<void> {
  for (const runMs of runs(wasHit)) {
    const started = child.line(hasStarted, { from: child.lines.length })
    child.start()
    await started
    await sleep(runMs)
    const { code } = await child.end()
    const troubles = child.lines.filter((line) => /FATAL|a handler failed/.test(line))
    assert.deepEqual([code, troubles], [0, []])
  }
}

test('a music node survives every RPC, also a cancelled one, while it starts and stops, and keeps no refused snapshot', async (context) => {
  await using cluster = await RaftCluster.start({ size: 3 })
  await cluster.node(1).add('a')
  await cluster.agree()
  for (const { child } of cluster.nodes) await child.end('SIGKILL')
  await silentAt(context, cluster.node(3).peerAddress)
  const { child, peerAddress, port, dataFolder } = cluster.node(1)
  const peers = callAll(peerAddress, PEER, () => raftRequest(''))
  const clients = callAll(`127.0.0.1:${port}`, CLIENT, () => ({ ...raftRequest(''), id: '2' }))
  context.after(peers.end)
  context.after(clients.end)
  const from = child.lines.length
  const serves = /serves clients on port/
  const wasHit = () =>
    peers.answered.has('/raft.RaftService/RequestVote STARTING') &&
    clients.answered.has('/admin.AdminService/Status')
  await startAndStop(child, serves, wasHit)
  await Promise.all([peers.end(), clients.end()])
  // A snapshot is written before it is refused. Behind all other calls, that can take longer than the start.
  const install = PEER.filter(({ path }) => path.endsWith('/InstallSnapshot'))
  const snapshots = callAll(peerAddress, install, () => raftRequest(''))
  context.after(snapshots.end)
  await startAndStop(child, serves, () => snapshots.answered.has(AT_START))
  assert(!child.lines.slice(from).some((line) => /another cluster/.test(line)))
  assert(readdirSync(dataFolder).filter((name) => name.startsWith('snapshot')).length <= 4)
})

test('a node of the library survives every RPC, also a cancelled one, while it starts and stops', async (context) => {
  const machine = await exampleMachine()
  const cluster = await Cluster.start(context, machine, 3)
  await cluster.close()
  await silentAt(context, cluster.peers[3] ?? '')
  const peers = callAll(cluster.peers[1] ?? '', PEER, () => raftRequest(`user/${machine.name}`))
  context.after(peers.end)
  for (const runMs of runs(() => peers.answered.has(AT_START))) {
    const node = await cluster.open(1)
    await sleep(runMs)
    await node.close()
    await node.stopped
  }
  await peers.end()
  assert.deepEqual(cluster.linesWith(/a handler failed/), [])
})

test('a participant and a coordinator survive every RPC, also a cancelled one, while they start and stop', async (context) => {
  await using cluster = await PictureCluster.create({ participants: 1 })
  for (const [child, port, methods] of [
    [cluster.participant('grpc-node1'), cluster.participantPorts[0], PARTICIPANT],
    [cluster.coordinator, cluster.coordinatorGrpcPort, methodsOf(DECISIONS)],
  ] as const) {
    const calls = callAll(`127.0.0.1:${port}`, methods, pictureRequest)
    context.after(calls.end)
    const wasHit = () => calls.answered.has('/coordinator.DecisionService/DecisionRequest')
    await startAndStop(child, /serves on port/, wasHit)
    await calls.end()
  }
})
