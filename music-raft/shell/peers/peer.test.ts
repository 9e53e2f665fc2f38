import assert from 'node:assert/strict'
import { type TestContext, test } from 'node:test'
import { CodedError } from '../../../common/errors.ts'
import { createLogger } from '../../../common/process/logger.ts'
import { startServer } from '../../../common/rpc/server.ts'
import { Relay } from '../../../test/proof/relay.ts'
import { eventually } from '../../../test/support/child.ts'
import { freePort } from '../../../test/support/ports.ts'
import type { AppendEntries, Request, Response } from '../../raft/messages.ts'
import { Refused } from '../requests/pending-requests.ts'
import { listNode } from '../test/sender.ts'
import { ForwardServer } from './forwarded.ts'
import { raftFormatter } from './log-formatter.ts'
import type { Endpoint } from './network.ts'
import { Peer } from './peer.ts'
import { ReplyStreams } from './reply-streams.ts'
import { bindRaftService } from './service.ts'

const PATIENT_MS = 60_000

const responding = (response: Uint8Array) => ({ code: '', detail: '', response })

interface Other {
  readonly id?: number
  readonly port?: number
  /** The response of node 2's core to a message. null: it does not answer. */
  readonly core?: (message: Request) => Response | null
  readonly write?: Endpoint['forwarded']
  readonly clusterId?: string
  /** Called with the cluster's id that node 2 takes. */
  readonly adopted?: string[]
  readonly deadlineMs?: number
}

/** Node 1 with a connection to node 2. */
async function start(t: TestContext, other: Other) {
  const served = await serveNode(t, other)
  return { ...served, ...connect(t, served.server.port, other.deadlineMs) }
}

/** Node 2, or another one. */
async function serveNode(t: TestContext, other: Other) {
  const { id = 2, core, write, clusterId = 'c1', adopted = [] } = other
  const silent = createLogger({ node: '2', level: 'silent', format: 'json' }).log
  const port = other.port ?? (await freePort())
  const replies = new ReplyStreams()
  const forwarded = new ForwardServer()
  const membership = {
    ...listNode,
    id,
    clusterId: () => clusterId,
    isMember: () => clusterId === '',
    adoptCluster: (id: string) => adopted.push(id),
    noteLogVersion: () => undefined,
    noteCommonLogVersion: () => undefined,
  }
  const served = bindRaftService({
    membership,
    snapshot: { receive: async () => null, discard: async () => undefined },
    endpoint: {
      forwarded: write ?? (async () => ({ code: 'NOT_LEADER', detail: '', response: Buffer.of() })),
      position: async () => assert.fail('nobody asks'),
      receive: (message) => {
        const answer = core?.(message) ?? null
        if (answer !== null) setImmediate(() => replies.send(answer, membership))
      },
    },
    replies,
    forwarded,
    watch: async () => undefined,
  })
  const server = await startServer({
    host: '127.0.0.1',
    port,
    node: '2',
    log: silent,
    formatter: raftFormatter,
    services: [served],
  })
  t.after(() => server.close(100))
  const stop = () => {
    replies.stop()
    forwarded.stop()
  }
  return { server, forwarded, stop }
}

/** The connection of node 1 to node 2, at this port. */
function connect(t: TestContext, port: number, silenceMs = PATIENT_MS) {
  const lines: string[] = []
  const destination = { write: (line: string) => lines.push(line) }
  const { log } = createLogger({ node: '1', level: 'info', format: 'pretty', destination })
  const heard: Response[] = []
  let unreachable = 0
  const peer = new Peer({
    id: 2,
    address: `127.0.0.1:${port}`,
    membership: {
      ...listNode,
      id: 1,
      clusterId: () => 'c1',
      isMember: () => true,
      adoptCluster: () => undefined,
      noteLogVersion: () => undefined,
      noteCommonLogVersion: () => undefined,
    },
    snapshot: { openChecked: async () => null },
    listener: {
      submit: (input) => {
        if (input.kind === 'unreachable') unreachable += 1
        if (input.kind === 'receive') heard.push(input.message as Response)
      },
      replaceSnapshot: () => undefined,
    },
    log,
    formatter: raftFormatter,
    keepaliveMs: silenceMs,
  })
  t.after(() => peer.close())
  return { peer, heard, lines, unreachable: () => unreachable }
}

const heartbeat = (sequence: number): AppendEntries => ({
  type: 'AppendEntries',
  from: 1,
  to: 2,
  term: 3,
  sequence,
  prevLogIndex: 0,
  prevLogTerm: 0,
  entries: [],
  leaderCommit: 0,
  recoveryNonce: 0,
  recoveryBarrier: 0,
})

function granted(message: Request): Response {
  const { to: from, from: to, term, sequence } = message
  if (message.type === 'ReadIndex') {
    return { type: 'ReadIndexResponse', from, to, term, sequence, success: true, readIndex: 9 }
  }
  return {
    type: 'AppendEntriesResponse',
    from,
    to,
    term,
    sequence,
    success: true,
    matchIndex: 5,
    conflictIndex: 0,
    conflictTerm: 0,
    recovering: 0,
  }
}

test('Peer: several Raft requests in flight to one peer each get their matching response, and each print a log line', async (t) => {
  const { peer, heard, lines } = await start(t, { core: granted })
  peer.send(heartbeat(1))
  peer.send({ type: 'ReadIndex', from: 1, to: 2, term: 3, sequence: 2 })
  peer.send(heartbeat(3))
  await eventually('three answers', (see) => see(heard).length === 3)
  assert.deepEqual(
    heard.map(({ type, sequence }) => [type, sequence]).sort((a, b) => Number(a[1]) - Number(b[1])),
    [
      ['AppendEntriesResponse', 1],
      ['ReadIndexResponse', 2],
      ['AppendEntriesResponse', 3],
    ],
  )
  const sent = lines.map((line) => line.trim().split(/ +/).slice(2).join(' '))
  assert.deepEqual(sent, [
    'Node 1 sends RPC AppendEntries to Node 2 · heartbeat',
    'Node 1 sends RPC ReadIndex to Node 2 · term 3',
    'Node 1 sends RPC AppendEntries to Node 2 · heartbeat',
  ])
})

test('a peer that belongs to another cluster is reported as unreachable, and its responses are not passed to Raft', async (t) => {
  const { peer, heard, unreachable } = await start(t, { core: granted, clusterId: 'c2' })
  peer.send(heartbeat(1))
  await eventually('it is unreachable', (see) => see(unreachable()) > 0)
  assert.deepEqual(heard, [])
})

test('writes of one event-loop turn are forwarded in one message, and answered individually', async (t) => {
  const { peer, lines } = await start(t, {
    write: async ({ data }) =>
      data.length > 1
        ? { ...responding(Buffer.of()), code: 'NOT_APPLIED', detail: 'too long' }
        : responding(data),
  })
  const write = { method: 'AddTrack', command: 'ADD' }
  const answers = await Promise.all([
    peer.forward({ ...write, data: Buffer.from('a') }, 5000),
    peer.forward({ ...write, data: Buffer.from('bb') }, 5000),
  ])
  assert.equal(answers[0].response.toString(), 'a')
  assert.deepEqual([answers[1].code, answers[1].detail], ['NOT_APPLIED', 'too long'])
  assert.equal(lines.filter((line) => line.includes('sends RPC AddTrack to Node 2')).length, 2)
})

test('Peer: simultaneous responses to forwarded writes all arrive, even if together they exceed the gRPC message size limit', async (t) => {
  let apply: () => void = () => undefined
  const applied = new Promise<void>((resolve) => {
    apply = resolve
  })
  let begun = 0
  const { peer } = await start(t, {
    write: async () => {
      begun += 1
      await applied
      return responding(Buffer.alloc(60_000))
    },
  })
  const write = { method: 'AddTrack', command: 'ADD', data: Buffer.from('a') }
  const answers = Promise.all(Array.from({ length: 100 }, () => peer.forward(write, 60_000)))
  answers.catch(() => undefined) // told of below
  await eventually('all writes are under way', (see) => see(begun) === 100)
  apply()
  const sizes = (await answers).map(({ response }) => response.length)
  assert.deepEqual(new Set(sizes), new Set([60_000]))
})

test('a forwarded write has an unknown outcome if the leader never answers, but definitely fails if there was no connection', async (t) => {
  const { peer, server, stop } = await start(t, { write: () => new Promise(() => undefined) })
  const write = { method: 'AddTrack', command: 'ADD', data: Buffer.from('a') }
  const unknown = (error: unknown) =>
    error instanceof CodedError && error.code === 'OUTCOME_UNKNOWN'
  await assert.rejects(peer.forward(write, 1000), unknown)
  const cut = peer.forward(write, 60_000)
  cut.catch(() => undefined)
  await new Promise((resolve) => setTimeout(resolve, 50))
  stop()
  await server.close(100)
  await assert.rejects(cut, unknown)
  await assert.rejects(peer.forward(write, 60_000), Refused)
})

test('a write that waits for a connection to a dead leader is refused as soon as another node leads', async (t) => {
  const { peer } = connect(t, await freePort())
  const write = { method: 'AddTrack', command: 'ADD', data: Buffer.from('a') }
  const refusal = peer.forward(write, PATIENT_MS).catch((error: unknown) => error)
  peer.leaderGone()
  const nextTurn = new Promise((resolve) => setImmediate(resolve, 'it still waits'))
  assert((await Promise.race([refusal, nextTurn])) instanceof Refused)
})

test('a follower’s forwarded writes are refused while the wrong node answers at the leader’s address, and succeed once the leader does', async (t) => {
  const other = await serveNode(t, { id: 3 })
  const leader = await serveNode(t, {
    write: async ({ data }) => responding(data),
  })
  const relay = await Relay.start(await freePort(), other.server.port)
  t.after(() => relay.close())
  const { peer } = connect(t, relay.port)
  const write = { method: 'AddTrack', command: 'ADD', data: Buffer.from('a') }
  const forward = () => peer.forward(write, 60_000)
  await assert.rejects(forward(), Refused)
  relay.redirect(leader.server.port)
  await eventually('the leader answers', async (see) => {
    const answer = see(
      await forward().catch((error: unknown) => {
        if (error instanceof Refused) return null // the other node certainly did nothing
        throw error
      }),
    )
    return answer?.response.toString() === 'a'
  })
})

test('a leader that shuts down answers the forwarded writes in progress before it closes its gRPC streams', async (t) => {
  let apply: () => void = () => undefined
  const applied = new Promise<void>((resolve) => {
    apply = resolve
  })
  const { peer, forwarded, stop } = await start(t, {
    write: async ({ data }) => {
      await applied
      return responding(data)
    },
  })
  const write = { method: 'AddTrack', command: 'ADD', data: Buffer.from('a') }
  const answer = peer.forward(write, 60_000)
  answer.catch(() => undefined) // told of below
  await eventually('the write is under way', async () => {
    let settled = false
    void forwarded.drain(60_000).then(() => {
      settled = true
    })
    await new Promise((resolve) => setTimeout(resolve, 10))
    return !settled
  })
  const settled = forwarded.drain(60_000)
  apply()
  await settled
  stop()
  assert.equal((await answer).response.toString(), 'a')
})

test('a node can shut down while another node still has a gRPC stream open to it', async (t) => {
  const { peer, heard, server, stop } = await start(t, { core: granted })
  peer.send(heartbeat(1))
  await eventually('an answer', (see) => see(heard).length === 1)
  stop()
  const closed = server.close(60_000).then(() => true)
  assert.ok(await closed)
})

test('a node without a cluster id adopts that of a leader, not that of a candidate', async (t) => {
  const adopted: string[] = []
  const { peer, heard } = await start(t, { core: granted, clusterId: '', adopted })
  peer.send({
    type: 'RequestVote',
    from: 1,
    to: 2,
    term: 3,
    sequence: 1,
    lastLogIndex: 9,
    lastLogTerm: 2,
    preVote: false,
    leadershipTransfer: false,
  })
  peer.send({ type: 'ReadIndex', from: 1, to: 2, term: 3, sequence: 2 })
  await eventually('an answer', (see) => see(heard).length > 0)
  assert.deepEqual(adopted, [])
  peer.send(heartbeat(3))
  await eventually('it joins', (see) => see(adopted).length > 0)
  assert.deepEqual(adopted, ['c1'])
})

test('polling an unreachable peer for its term and last log index is limited to once per 5 s; checking whether it is alive is not', async (t) => {
  let now = 0
  t.mock.method(performance, 'now', () => now)
  const port = await freePort()
  const { peer, lines } = connect(t, port)
  const sent = () => lines.filter((line) => line.includes('sends RPC Position')).length
  const poll = () => assert.rejects(peer.position(10 * PATIENT_MS, null))
  for (now of [0, 200, 400, 4999]) await poll()
  assert.equal(sent(), 1)
  now = 5000
  await poll()
  assert.equal(sent(), 2)
  assert.equal(await peer.probe(10 * PATIENT_MS), false)
  assert.equal(sent(), 3)
  await serveNode(t, { port })
  await eventually('it is asked', () => poll().then(() => sent() === 4))
})
