// npm run way: counts the files and functions of this project that run on the five nodes for one AddTrack, from the
// call until all nodes have applied it. V8 counts them, so nothing is left out. Things that a node does anyway at that
// time, such as a tick of its clock, are counted too. An argument names the folder of another test build to compare
// with. In dist, a node is one file.
import { fork } from 'node:child_process'
import { mkdtempSync, rmSync } from 'node:fs'
import { createServer } from 'node:net'
import { tmpdir } from 'node:os'
import { join, relative } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { fileURLToPath, pathToFileURL } from 'node:url'
import grpc from '@grpc/grpc-js'
import { loadSync } from '@grpc/proto-loader'
import { compileTests, testBuild } from './compile.mjs'

const root = join(import.meta.dirname, '..')
const NODES = [1, 2, 3, 4, 5]

if (process.send) await node(process.argv[2])
else {
  await compileTests()
  await count(process.argv[2] ?? testBuild)
}

/** One of the five nodes: the real program, which counts its functions on demand. */
async function node(build) {
  const { Session } = await import('node:inspector/promises')
  const session = new Session()
  session.connect()
  await session.post('Profiler.enable')
  process.on('message', async (order) => {
    if (order === 'begin') {
      await session.post('Profiler.startPreciseCoverage', { callCount: true, detailed: false })
      await session.post('Profiler.takePreciseCoverage')
      process.send('counting')
      return
    }
    const { result } = await session.post('Profiler.takePreciseCoverage')
    const ours = result.filter(({ url }) => url.startsWith(pathToFileURL(build).href))
    const ran = ours.flatMap(({ url, functions }) =>
      functions
        .filter(({ functionName, ranges }) => ranges[0].count > 0 && functionName !== '')
        .map(({ functionName }) => [relative(build, fileURLToPath(url)), functionName]),
    )
    process.send(ran)
  })
  const { unbundled } = await import(
    pathToFileURL(join(testBuild, 'test/support/unbundled.js')).href
  )
  await import(unbundled(pathToFileURL(join(build, 'music-raft/server/main.js')).href))
}

async function count(build) {
  const folder = mkdtempSync(join(tmpdir(), 'way-'))
  const ports = await freePorts(3 * NODES.length)
  const peers = NODES.map((id) => `${id}=127.0.0.1:${ports[3 * id - 1]}`).join(',')
  const nodes = NODES.map((id) => {
    const env = {
      ...process.env,
      NODE_ID: String(id),
      PEERS: peers,
      HOST: '127.0.0.1',
      PORT: String(ports[3 * id - 3]),
      HTTP_PORT: String(ports[3 * id - 2]),
      DATA_DIR: join(folder, String(id)),
    }
    return fork(fileURLToPath(import.meta.url), [build], { env, stdio: 'ignore' })
  })
  try {
    const queue = grpc.loadPackageDefinition(
      loadSync('queue.proto', { includeDirs: [join(root, 'protos')] }),
    ).queue
    const clients = NODES.map((id) => {
      const address = `127.0.0.1:${ports[3 * id - 3]}`
      return new queue.QueueService(address, grpc.credentials.createInsecure())
    })
    const add = (client, id) =>
      new Promise((resolve) => {
        const deadline = Date.now() + 5000
        client.AddTrack({ id }, { deadline }, (error, answer) => resolve(error ? null : answer))
      })
    // The calls go to a follower, which is the longest way. The first calls open the connections.
    let leader = null
    while (leader === null) {
      await sleep(500)
      for (const id of NODES) {
        const status = await fetch(`http://127.0.0.1:${ports[3 * id - 2]}/status`)
          .then((response) => response.json())
          .catch(() => ({}))
        if (status.ready && status.role === 'leader') leader = id
      }
    }
    const follower = clients[leader % NODES.length]
    for (let i = 0; i < 20; i += 1) await add(follower, `before ${i}`)
    await sleep(500)
    await Promise.all(nodes.map((each) => asked(each, 'begin')))
    const answer = await add(follower, 'the one')
    if (answer?.message !== 'Queued by Leader') throw new Error('the track was not added')
    await sleep(100) // at the next tick followers learn that it is committed
    const ran = (await Promise.all(nodes.map((each) => asked(each, 'end')))).flat()
    const files = new Set(ran.map(([file]) => file))
    const functions = new Set(ran.map((each) => each.join(' ')))
    if (process.env.WAY_LIST) console.log([...functions].sort().join('\n'))
    console.log(`one AddTrack runs through ${files.size} files and ${functions.size} functions`)
  } finally {
    for (const each of nodes) each.kill('SIGKILL')
    rmSync(folder, { recursive: true, force: true, maxRetries: 5 })
  }
  process.exit()
}

function asked(child, order) {
  return new Promise((resolve) => {
    // A node also says by itself when it serves, and when it leads.
    child.on('message', (answer) => {
      if (answer !== 'serves' && answer?.ledTerm === undefined) resolve(answer)
    })
    child.send(order)
  })
}

/** Below 32768, because the kernel gives higher ports to outgoing connections. */
async function freePorts(count) {
  const ports = new Set()
  while (ports.size < count) {
    const port = 20_000 + Math.floor(Math.random() * 12_000)
    const server = createServer()
    const isFree = await new Promise((resolve) => {
      server.once('error', () => resolve(false)).listen(port, '127.0.0.1', () => resolve(true))
    })
    if (!isFree) continue
    ports.add(port)
    await new Promise((resolve) => server.close(resolve))
  }
  return [...ports]
}
