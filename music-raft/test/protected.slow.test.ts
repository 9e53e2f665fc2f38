import assert from 'node:assert/strict'
import { spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { after, before, test } from 'node:test'
import { createSecureContext, type SecureContextOptions } from 'node:tls'
import * as grpc from '@grpc/grpc-js'
import type { TlsSetup } from '../../cli/tls/tls-setup.ts'
import { eventually } from '../../test/support/child.ts'
import { temporaryFolder } from '../../test/support/leftovers.ts'
import { needsNginx as skip } from '../../test/support/nginx.ts'
import { freePorts } from '../../test/support/ports.ts'
import { protectTest } from '../../test/support/protected.ts'
import { queueService } from '../client/cluster.ts'
import { raftService } from '../shell/peers/wire.ts'
import { type Node, RaftCluster } from './cluster.ts'

let cluster: RaftCluster
let protection: TlsSetup
let node: Node
before(async () => {
  cluster = await RaftCluster.create({ size: 2 })
  protection = await protectTest(join(cluster.folder, 'certificates'))
  for (const { child } of cluster.nodes) child.start(protection.env(child.name))
  node = await cluster.leader()
})
after(() => cluster.stop())

/** What a node answers on its peer port to a message in the name of node `from`: a gRPC status. */
async function speakAs(name: string, from: number): Promise<string> {
  const { TLS_CERT = '', TLS_CA = '' } = protection.env(name)
  const pem = await readFile(TLS_CERT)
  const context = createSecureContext({ cert: pem, key: pem, ca: await readFile(TLS_CA) })
  const credentials = grpc.credentials.createFromSecureContext(context)
  const client = new grpc.Client(node.peerAddress.replace('127.0.0.1', 'localhost'), credentials)
  const { path, requestSerialize, responseDeserialize } = raftService.definition.Position
  const request = { envelope: { from, to: node.id, sequence: 1 } }
  const error = await new Promise<grpc.ServiceError | null>((resolve) => {
    client.makeUnaryRequest(path, requestSerialize, responseDeserialize, request, resolve)
  })
  client.close()
  return grpc.status[error?.code ?? grpc.status.OK]
}

test('a cluster with mutual TLS serves a client that has a certificate', async () => {
  assert.equal((await node.add('a')).message, 'Queued by Leader')
  assert.deepEqual(await node.ids(), ['a'])
})

test('with TLS, music-queue status works with a client certificate, and reports a missing one', async () => {
  const program = join(import.meta.dirname, '../client/cli.js')
  const status = async (certificate: Readonly<Record<string, string>>) => {
    const env = { QUEUE_ENDPOINTS: `localhost:${node.port}`, ...certificate }
    const child = spawn(process.execPath, [program, 'status'], { env })
    return text(child.stdout)
  }
  assert.match(await status(protection.env('client')), / leader /)
  assert.match(await status({}), /not reachable: .* want a certificate/)
})

test('on the peer port, no caller can impersonate another node', async () => {
  const [other] = cluster.followers(node)
  assert.ok(other)
  assert.equal(await speakAs(other.child.name, other.id), 'OK')
  assert.equal(await speakAs('client', other.id), 'PERMISSION_DENIED')
  assert.equal(await speakAs('raft-node3', other.id), 'PERMISSION_DENIED')
})

test('with TLS, the gateway serves a gRPC client that has a certificate, and tells a client without one that it needs one', {
  skip,
}, async () => {
  const [grpcPort = 0, pagePort = 0, healthPort = 0] = await freePorts(3)
  const folder = temporaryFolder('gateway-')
  const { TLS_CERT = '', TLS_CA = '' } = protection.env('nginx-grpc')
  const changes = [
    ['/tmp/', `${folder}/`],
    ['listen 50051', `listen 127.0.0.1:${grpcPort}`],
    ['listen 8081', `listen 127.0.0.1:${pagePort}`],
    ['listen 8080', `listen 127.0.0.1:${healthPort}`],
    ['raft-nodes:50051', `127.0.0.1:${node.port}`],
    ['raft-nodes:8080', `127.0.0.1:${node.httpPort}`],
    ['/certificates/node.pem', TLS_CERT],
    ['/certificates/ca.pem', TLS_CA],
  ] as const
  const gateway = join(import.meta.dirname, '../../../music-raft/gateway')
  const secured = spawnSync('sed', ['-f', 'tls.sed', 'nginx.conf'], { cwd: gateway }).stdout
  const files = { 'nginx.conf': secured, 'tls.conf': await readFile(join(gateway, 'tls.conf')) }
  for (const [name, text] of Object.entries(files)) {
    const changed = changes.reduce((all, [from, to]) => all.replaceAll(from, to), String(text))
    await writeFile(join(folder, name), changed)
  }
  // Started by root, its workers would be another user, who may not read the certificates.
  const asRoot = process.getuid?.() === 0 ? 'user root;' : ''
  const words = ['-c', join(folder, 'nginx.conf'), '-p', folder, '-g', `daemon off; ${asRoot}`]
  const nginx = spawn('nginx', words, { stdio: 'ignore' })
  const exit = once(nginx, 'exit')
  const pem = await readFile(protection.env('client')['TLS_CERT'] ?? '')
  const ca = await readFile(TLS_CA)
  const read = async (context: SecureContextOptions) => {
    const credentials = grpc.credentials.createFromSecureContext(createSecureContext(context))
    const client = new grpc.Client(`localhost:${grpcPort}`, credentials)
    const { path, requestSerialize, responseDeserialize } = queueService.definition.GetQueue
    try {
      return await new Promise((resolve) => {
        client.makeUnaryRequest(path, requestSerialize, responseDeserialize, {}, (error, answer) =>
          resolve(error === null ? answer?.queue.map(({ id }) => id) : error.message),
        )
      })
    } finally {
      client.close()
    }
  }
  try {
    const page = `https://localhost:${pagePort}/about`
    const headers = { authorization: `Bearer ${protection.env('client')['API_TOKEN']}` }
    await eventually('the page answers', (see) =>
      fetch(page, { headers }).then(
        ({ ok }) => ok,
        (error) => !see(error),
      ),
    )
    assert.equal((await fetch(page)).status, 401)
    assert.deepEqual(await read({ ca, cert: pem, key: pem }), ['a'])
    assert.match(String(await read({ ca })), /UNAUTHENTICATED: .* only clients with a certificate/)
  } finally {
    nginx.kill('SIGTERM')
    await exit
  }
})

test('over HTTPS, every route except the health probes requires the token', async () => {
  const { API_TOKEN = '' } = protection.env(node.child.name)
  const ask = async (path: string, authorization?: string) => {
    const headers = authorization === undefined ? {} : { authorization }
    const response = await fetch(node.url + path, { headers })
    return { status: response.status, text: await response.text() }
  }
  for (const path of ['/', '/about', '/status', '/metrics', '/events', '/lab', '/api/queue/Play']) {
    assert.equal((await ask(path)).status, 401, path)
  }
  assert.equal((await ask('/readyz')).status, 200)
  assert.equal((await ask('/livez')).status, 200)
  const basic = (password: string) => `Basic ${Buffer.from(`me:${password}`).toString('base64')}`
  assert.equal((await ask('/status', basic(`${API_TOKEN}x`))).status, 401)
  assert.equal((await ask('/status', basic(API_TOKEN))).status, 200)
  const metrics = await ask('/metrics', `Bearer ${API_TOKEN}`)
  for (const { child } of cluster.nodes) {
    const line = `certificate_expiry_timestamp_seconds{node="${child.name}"} `
    assert.ok(metrics.text.includes(line), line)
  }
})
