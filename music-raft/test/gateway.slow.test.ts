import assert from 'node:assert/strict'
import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import { createServer, type Server } from 'node:http'
import { connect as connectHttp2, createServer as createHttp2Server } from 'node:http2'
import { connect } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { setTimeout } from 'node:timers/promises'
import { eventually } from '../../test/support/child.ts'
import { needsNginx as skip } from '../../test/support/nginx.ts'
import { freePorts } from '../../test/support/ports.ts'
import { LONG_TIMEOUTS, RaftCluster } from './cluster.ts'
import { commandLine } from './programs.ts'

const shippedFile = join(import.meta.dirname, '../../../music-raft/gateway/nginx.conf')

/** The shipped configuration, with other ports and with nodes that need no name server. */
async function configuration(
  folder: string,
  port: number,
  nodes: readonly number[],
  grpcNodes: readonly number[],
  grpcListens = `unix:${folder}/grpc`,
) {
  const shipped = await readFile(shippedFile, 'utf8')
  const [line = '', options] = /server raft-nodes:8080 (.*;)/.exec(shipped) ?? []
  const [grpcLine = '', grpcOptions] = /server raft-nodes:50051 (.*;)/.exec(shipped) ?? []
  const changes = [
    ['/tmp/', `${folder}/`],
    ['listen 8081', `listen 127.0.0.1:${port}`],
    ['listen 50051', `listen ${grpcListens}`],
    ['listen 8080', `listen unix:${folder}/health`],
    [line, nodes.map((node) => `server 127.0.0.1:${node} ${options}`).join(' ')],
    [grpcLine, grpcNodes.map((node) => `server 127.0.0.1:${node} ${grpcOptions}`).join(' ')],
  ] as const
  for (const [from] of changes) assert(shipped.includes(from), `nginx.conf contains ${from}`)
  return changes.reduce((text, [from, to]) => text.replaceAll(from, to), shipped)
}

async function startNginx(folder: string, text: string): Promise<ChildProcess> {
  const file = join(folder, 'nginx.conf')
  await writeFile(file, text)
  // Started by root, its workers would be a user that may not exist here.
  const asRoot = process.getuid?.() === 0 ? 'user root;' : ''
  const words = ['-c', file, '-p', folder, '-g', `daemon off; ${asRoot}`]
  return spawn('nginx', words, { stdio: 'ignore' })
}

async function stopNginx(nginx: ChildProcess | null): Promise<void> {
  if (nginx === null || nginx.exitCode !== null) return
  nginx.kill('SIGTERM')
  await once(nginx, 'exit')
}

/** The gRPC status of a read through the gateway. */
async function grpcRead(folder: string, path = '/queue.QueueService/GetQueue'): Promise<unknown> {
  const session = connectHttp2('http://gateway', {
    createConnection: () => connect(`${folder}/grpc`),
  })
  try {
    const type = 'application/grpc'
    const call = session.request({ ':method': 'POST', ':path': path, 'content-type': type })
    call.end(Buffer.alloc(5))
    const [headers] = await once(call, 'response', { signal: AbortSignal.timeout(10_000) })
    return headers['grpc-status']
  } finally {
    session.destroy()
  }
}

test('when a node hangs, the gateway retries reads on another node, does not retry writes, and briefly avoids the hung node', {
  skip,
}, async () => {
  const [port = 0, answering = 0, paused = 0, pausedGrpc = 0] = await freePorts(4)
  const folder = await mkdtemp(join(tmpdir(), 'gateway-'))
  const asked: string[] = []
  const servers: Server[] = []
  const serve = async (node: number, answers: boolean) => {
    const server = createServer((request, response) => {
      asked.push(`${answers ? 'answering' : 'paused'} ${request.url}`)
      if (answers) request.resume().on('end', () => response.end('{}'))
    })
    servers.push(server)
    await once(server.listen(node, '127.0.0.1'), 'listening')
  }
  const grpcNode = createHttp2Server()
  let nginx: ChildProcess | null = null
  try {
    await serve(answering, true)
    await serve(paused, false)
    await once(grpcNode.listen(pausedGrpc, '127.0.0.1'), 'listening')
    nginx = await startNginx(
      folder,
      await configuration(folder, port, [answering, paused], [pausedGrpc]),
    )
    const call = (name: string, headers = {}) =>
      fetch(`http://127.0.0.1:${port}/api/queue/${name}`, { method: 'POST', body: '{}', headers })
    await eventually('the gateway answers', (see) =>
      call('GetQueue').then(
        ({ ok }) => ok,
        (error) => !see(error),
      ),
    )
    const reads = await Promise.all(Array.from({ length: 8 }, () => call('GetHistory')))
    assert.deepEqual(new Set(reads.map(({ status }) => status)), new Set([200]))
    assert(asked.includes('paused /api/queue/GetHistory'), 'the paused node was asked too')

    const asksPaused = () => asked.filter((each) => each.startsWith('paused')).length
    const before = asksPaused()
    await Promise.all(Array.from({ length: 8 }, () => call('GetHistory')))
    assert(asksPaused() <= before + 1, 'for a second after a failure it gets no calls, then one')

    await setTimeout(2100) // nginx counts the second after a failure in whole seconds
    const unavailable = grpcRead(folder)
    const ids = (at: number) => (at < 4 ? {} : { 'x-client-id': 'c', 'x-request-id': '1' })
    const writes = await Promise.all(
      Array.from({ length: 8 }, (_, at) => call('AddTrack', ids(at))),
    )
    for (const [at, answer] of writes.entries()) {
      if (!answer.ok)
        assert.equal(Object(await answer.json()).retryable, at >= 4, 'only with both ids')
    }
    assert.deepEqual(new Set(writes.map(({ status }) => status)), new Set([200, 504]))
    assert.equal(asked.filter((each) => each.endsWith('AddTrack')).length, 8, 'each was sent once')
    assert.equal(await unavailable, '14', 'a gRPC read is refused soon, so that it is repeated')

    grpcNode.on('stream', (stream) => {
      stream.on('error', () => undefined)
      stream.respond({ 'content-type': 'application/grpc', 'grpc-status': 0 }, { endStream: true })
    })
    for (const version of ['v1', 'v1alpha']) {
      const reflection = `/grpc.reflection.${version}.ServerReflection/ServerReflectionInfo`
      assert.equal(await grpcRead(folder, reflection), '0', 'reflection reaches a node')
    }
    assert.equal(await grpcRead(folder, '/admin.AdminService/Status'), '12')
  } finally {
    await stopNginx(nginx)
    grpcNode.close()
    for (const server of servers) {
      server.closeAllConnections()
      server.close()
    }
    await rm(folder, { recursive: true })
  }
})

test('the gateway sends calls to a current member instead of a node that was removed from the cluster but still runs', {
  skip,
}, async () => {
  await using cluster = await RaftCluster.start({ size: 2, env: LONG_TIMEOUTS })
  const { folder, nodes } = cluster
  const leader = await cluster.leader()
  const [removed] = cluster.followers(leader)
  assert(removed !== undefined)
  await leader.add('a')
  await leader.call('admin', 'RemoveServer', { id: removed.id })
  await eventually('it knows', async (see) => see(await removed.status()).noMember)
  const [port = 0, grpcPort = 0] = await freePorts(2)
  const [pages, grpcNodes] = [nodes.map((node) => node.httpPort), nodes.map((node) => node.port)]
  const text = await configuration(folder, port, pages, grpcNodes, `127.0.0.1:${grpcPort}`)
  const nginx = await startNginx(folder, text)
  const call = async (name: string, body: object) => {
    const answer = await fetch(`http://127.0.0.1:${port}/api/queue/${name}`, {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify(body),
    })
    return { status: answer.status, body: (await answer.json()) as Record<string, unknown> }
  }
  try {
    await eventually('the gateway answers', (see) =>
      call('GetQueue', {}).then(
        () => true,
        (error) => !see(error),
      ),
    )
    for (let i = 0; i < 10; i += 1) {
      assert.equal((await call('VoteTrack', { id: 'a', up: true })).status, 200)
    }
    for (let i = 0; i < 2; i += 1) {
      const words = ['vote', '--id', 'a', '--up', 'true']
      assert.equal((await commandLine([{ id: 1, port: grpcPort }], ...words)).code, 0)
    }
    for (let i = 0; i < 2; i += 1) {
      assert.equal((await call('GetMetadata', { id: 'a' })).body['votes'], 12)
    }
    await leader.child.end('SIGKILL')
    const { status, body } = await call('VoteTrack', { id: 'a', up: true })
    assert.deepEqual([status, body['outcome']], [503, 'refused'])
  } finally {
    await stopNginx(nginx)
  }
})
