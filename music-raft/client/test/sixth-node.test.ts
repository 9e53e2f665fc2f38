import assert from 'node:assert/strict'
import { once } from 'node:events'
import { createServer } from 'node:http'
import { type AddressInfo, connect } from 'node:net'
import { after, before, beforeEach, test } from 'node:test'
import { status } from '@grpc/grpc-js'
import { DEFAULT_ENDPOINTS, parseEndpoints, sixthEndpoint } from '../endpoints.ts'
import { run } from '../program.ts'
import { FakeCluster, FakeTerminal } from './fake-cluster.ts'

const FIVE = [1, 2, 3, 4, 5]
const IN_CONTAINERS = FIVE.map((id) => `raft-node${id}:50051`).join()
const NOT_LEADER = { code: status.FAILED_PRECONDITION, details: 'Not here.', error: 'NOT_LEADER' }

let cluster: FakeCluster
/** The addresses to which the client has connected. */
const dialed = new Set<string>()
/** Leads the shipped addresses to the fake nodes, so that the tests need neither those names nor those ports. */
const proxy = createServer().on('connect', ({ url = '' }, socket) => {
  dialed.add(url)
  const id = Number(/(?:node|localhost:5005)(\d)/.exec(url)?.[1])
  const node = connect(Number(cluster.addresses[id - 1]?.split(':')[1]), '127.0.0.1', () => {
    socket.write('HTTP/1.1 200 OK\r\n\r\n')
    socket.pipe(node).pipe(socket)
  })
  node.on('error', () => socket.destroy())
  socket.on('error', () => node.destroy())
})

before(async () => {
  cluster = await FakeCluster.start(6)
  await once(proxy.listen(0, '127.0.0.1').unref(), 'listening')
  process.env['grpc_proxy'] = `http://127.0.0.1:${(proxy.address() as AddressInfo).port}`
  for (const name of ['no_grpc_proxy', 'no_proxy']) delete process.env[name]
})
beforeEach(() => {
  dialed.clear()
  cluster.leader = 6
  cluster.behave = ({ node, rpc }) =>
    rpc === 'Status' || node === cluster.leader ? 'serve' : NOT_LEADER
})
after(() => {
  cluster.stop()
  proxy.close()
})

async function cli(QUEUE_ENDPOINTS: string, line: string) {
  const terminal = new FakeTerminal(cluster)
  const code = await run(line.split(' '), { ...terminal.environment, QUEUE_ENDPOINTS }, terminal)
  return { code, stdout: terminal.stdout, stderr: terminal.stderr }
}

for (const [list, sixth] of [
  ['', 'localhost:50056'],
  [IN_CONTAINERS, 'raft-node6:50051'],
] as const) {
  test(`while node 6 leads, the commands for the leader reach it at ${sixth}`, async () => {
    for (const line of [
      'transfer --to 6',
      'member add 7 a:1',
      'member promote 7',
      'member remove 6',
    ]) {
      cluster.seen.length = 0
      const { stderr } = await cli(list, `-q ${line}`)
      assert.deepEqual([stderr, cluster.seen.at(-1)?.node], ['', 6], line)
    }
    assert(dialed.has(sixth))
    const { stdout } = await cli(list, 'status')
    assert.match(stdout, new RegExp(`\n *5 .*\n *6 +${sixth} +leader.*\n$`))
  })
}

test('only the two shipped lists of endpoints have a sixth one', () => {
  const numbered = (first: number) =>
    FIVE.map((id) => `${first + id - 1}=raft-node${id}:50051`).join()
  assert.equal(sixthEndpoint(parseEndpoints(numbered(1)))?.address, 'raft-node6:50051')
  for (const list of [
    numbered(2),
    'localhost:50051',
    `${DEFAULT_ENDPOINTS},localhost:50056`,
    DEFAULT_ENDPOINTS.replace('50055', '50065'),
    DEFAULT_ENDPOINTS.replace('localhost', 'raft-node1'),
  ]) {
    assert.equal(sixthEndpoint(parseEndpoints(list)), null, list)
  }
})

for (const [when, leader, namers, termOfNamers, isAsked] of [
  ['no node names it', 2, [], 7, false],
  ['a follower has missed its removal', 2, [1], 7, false],
  ['the leader names it', 2, [2], 7, true],
  ['there is no leader, and the first nodes have missed its joining', 0, [3], 7, true],
  ['a deposed leader has missed its joining', 2, [3], 8, true],
] as const) {
  test(`status ${isAsked ? 'asks' : 'does not ask'} node 6 if ${when}`, async () => {
    cluster.behave = ({ node: id }) => {
      const names = namers.some((each) => each === id)
      const members = (names ? [...FIVE, 6] : FIVE).map((each) => ({ id: each }))
      const role = id === leader ? 'leader' : 'follower'
      return { answer: { id, role, members, term: names ? termOfNamers : 7 } }
    }
    const { stdout } = await cli('', 'status --json')
    assert.deepEqual(
      [JSON.parse(stdout).length, dialed.has('localhost:50056')],
      [isAsked ? 6 : 5, isAsked],
    )
  })
}

test('a final NOT_LEADER keeps its message and its JSON, and one more line names the leader', async () => {
  cluster.behave = () => NOT_LEADER
  for (const [list, leader, asksSixth] of [
    [IN_CONTAINERS, 0, false],
    [IN_CONTAINERS, 7, false],
    ['raft-node1:50051', 6, false],
    [IN_CONTAINERS, 6, true],
  ] as const) {
    cluster.leader = leader
    const { code, stdout, stderr } = await cli(list, 'member remove 2 --json --timeout 3')
    const advice = `Node ${leader} was named as the leader. If it listens elsewhere, give its address for clients: --endpoints ${leader}=HOST:PORT\n`
    assert.equal(
      stderr,
      `music-queue: RemoveServer had no effect · NOT_LEADER: Not here.\n${leader ? advice : ''}`,
    )
    const { clientId: _, ...json } = JSON.parse(stdout)
    assert.deepEqual(json, {
      ok: false,
      rpc: 'RemoveServer',
      outcome: 'refused',
      status: 'FAILED_PRECONDITION',
      code: 'NOT_LEADER',
      message: 'Not here.',
      requestId: 1,
    })
    assert.deepEqual([code, dialed.has('raft-node6:50051')], [1, asksSixth])
  }
})

test('the leader is named also if the last node that is asked knows none, but not after another failure', async () => {
  for (const error of ['NOT_LEADER', 'OVERLOADED']) {
    cluster.leader = 7
    cluster.behave = () => {
      cluster.leader = 0
      return { ...NOT_LEADER, error }
    }
    const { stderr } = await cli('', 'member remove 2 --timeout 3')
    assert.equal(stderr.includes('Node 7 was named'), error === 'NOT_LEADER', stderr)
  }
})
