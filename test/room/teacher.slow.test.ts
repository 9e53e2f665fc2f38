// The gateway without a room. It has a fixed port, so each test runs on a machine of its own.
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { type TestContext, test } from 'node:test'
import { Agent, buildConnector, fetch } from 'undici'
import { makeCertificates } from '../../cli/tls/certificate-authority.ts'
import { LONG_TIMEOUTS } from '../../music-raft/test/cluster.ts'
import { Child, eventually } from '../support/child.ts'
import { temporaryFolder } from '../support/leftovers.ts'
import { Machine, needsNamespaces as skip } from './machine.ts'
import { Caller, LAPTOP, TEACHER } from './room.ts'

const MAIN = join(import.meta.dirname, '../../cli/main.js')
const POST = { method: 'POST' }

/** Runs Node.js on the machine. Returns the process, and a function that reads its output. */
function run(context: TestContext, machine: Machine, words: readonly string[], env = {}) {
  const log = join(temporaryFolder('start-log-'), 'log')
  const command = [...machine.enter, process.execPath, ...words] as const
  const child = new Child('start', { command, log }, { ...LONG_TIMEOUTS, ...env })
  child.start()
  context.after(() => child.end())
  const output = () => readFileSync(log, 'utf8')
  const says = (text: string) => eventually(text, (see) => see(output()).includes(text), 120_000)
  return { child, output, says }
}

async function answers(caller: Caller, headers = {}): Promise<void> {
  const read = async () => (await caller.call('queue/GetQueue', {}, headers)).status === 200
  await eventually('the queue can be read', read)
}

test('if the web gateway’s port is in use, npm start says so, starts the cluster anyway, and prints a node’s own URL', {
  skip,
}, async (context) => {
  using machine = await Machine.start()
  const squat = `require('net').createServer().listen(18080, () => console.log('listens'))`
  await run(context, machine, ['-e', squat]).says('listens')
  const start = run(context, machine, [MAIN, 'start', 'raft', '--data', temporaryFolder('data-')])
  await start.says('Open the music at http://localhost:18081.')
  assert.match(start.output(), /^--> Port 18080 is in use by another process\./m)
  assert.ok(!start.output().includes('\x1b'))
})

test('with HOST set to a LAN address, the admin web gateway still listens only on loopback, and can kill, pause and start nodes', {
  skip,
}, async (context) => {
  using machine = await Machine.start()
  using phone = await Machine.start()
  machine.plugInto(phone)
  machine.ip(`address add ${LAPTOP}/24 dev wifi`)
  const words = [MAIN, 'start', 'raft', '--data', temporaryFolder('data-')]
  await run(context, machine, words, { HOST: LAPTOP, LOCAL_PORTS: 'true' }).says(
    `Open the music at ${TEACHER}.`,
  )
  await assert.rejects(machine.connect(LAPTOP, 18080), /ECONNREFUSED/)
  const teacher = new Caller(TEACHER, machine.browser())
  const stateOf = async (id: number) => (await teacher.ask('/nodes')).body[id]
  await teacher.ask('/nodes/1/kill', POST)
  await teacher.ask('/nodes/2/pause', POST)
  assert.deepEqual([await stateOf(1), await stateOf(2)], ['dead', 'paused'])
  await answers(teacher)
  assert.equal((await teacher.ask('/nodes/1/start', POST)).status, 200)
  await eventually('the pause ends', async (see) => see(await stateOf(2)) === 'running')
  assert.equal((await teacher.ask('/backup')).status, 200)
  await teacher.agent.destroy()
})

test('with TLS configured, the web gateway requires the API token, and the mode that admits guests without a password refuses to start', {
  skip,
}, async (context) => {
  using machine = await Machine.start()
  const data = temporaryFolder('data-')
  const read = (file: string) => readFileSync(join(data, 'certificates', file), 'utf8')
  await makeCertificates(join(data, 'certificates'), [])
  const refused = run(context, machine, [MAIN, 'start', '--room', '--data', data])
  assert.equal((await refused.child.exit).code, 1)
  assert.match(refused.output(), /^--room lets guests in without a password, but/)

  const url = 'https://localhost:18080'
  await run(context, machine, [MAIN, 'start', 'raft', '--data', data]).says(`the music at ${url}.`)
  const secure = buildConnector({ ca: read('ca.pem') })
  const agent = new Agent({
    connect: (options, done) =>
      void machine
        .connect('127.0.0.1', 18080)
        .then((httpSocket) => secure({ ...options, httpSocket }, done)),
  })
  const teacher = new Caller(url, agent)
  const headers = { authorization: `Bearer ${read('token.env').trim().split('=')[1]}` }
  await answers(teacher, headers)
  const stream = await fetch(`${url}/events?cluster=1`, { headers, dispatcher: agent })
  assert.match(
    Buffer.from((await stream.body?.getReader().read())?.value ?? []).toString(),
    /retry/,
  )
  for (const path of ['/', '/about', '/nodes', '/events?cluster=1', '/status']) {
    assert.equal((await teacher.ask(path)).status, 401, path)
  }
  assert.equal((await teacher.ask('/nodes/1/kill', POST)).status, 401)
  assert.equal((await teacher.ask('/nodes/1/kill', { ...POST, headers })).status, 200)
  await agent.destroy()
})

test('a name in HOST that leads to a public address opens no room, and that address does', {
  skip,
}, async (context) => {
  using machine = await Machine.start()
  using phone = await Machine.start()
  machine.plugInto(phone)
  machine.ip('address add 203.0.113.7/24 dev wifi')
  const words = [MAIN, 'start', '2pc', '--room', '--data', temporaryFolder('data-')]
  // The resolver turns this word into that address, as it would a name, and needs no name server for it.
  const refused = run(context, machine, words, { HOST: '0xcb007107' })
  await refused.says('Or set HOST=203.0.113.7')
  assert.equal((await refused.child.exit).code, 1)
  await run(context, machine, words, { HOST: '203.0.113.7' }).says('is a public address')
})
