// What a node lets the pages of the other nodes do.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { saying } from '../../common/http/test/serving.ts'
import { eventually } from '../../test/support/child.ts'
import { type Node, RaftCluster } from './cluster.ts'

const FELLOW = 'http://localhost:18082'
const PAGES = `1=http://localhost:18081/,2=${FELLOW}/music/`

/** Asks as a browser does for a page of this origin. Resolves with the status and the origin that may read it. */
async function ask(node: Node, request: string, origin: string, more = {}) {
  const [method = '', path = ''] = request.split(' ')
  const headers = { origin, 'sec-fetch-site': 'same-site', 'content-type': 'application/json' }
  const body = method === 'POST' ? '{}' : null
  const response = await fetch(node.url + path, { method, body, headers: { ...headers, ...more } })
  await response.body?.cancel()
  assert.equal(response.headers.get('access-control-allow-credentials'), null)
  assert.doesNotMatch(response.headers.get('access-control-allow-headers') ?? '', /token|author|\*/)
  return [response.status, response.headers.get('access-control-allow-origin')]
}

test('CORS: only the origins listed in PAGES are allowed, and only for the queue API and the event stream', async () => {
  await using cluster = await RaftCluster.start({ size: 1, env: { PAGES, FAULTS: 'true' } })
  const node = cluster.node(1)
  const shared = ['POST /api/queue/GetQueue', 'POST /api/queue/PlayNext', 'GET /events?cluster=1']
  const preflights = ['OPTIONS /api/queue/PlayNext', 'OPTIONS /events']
  for (const each of shared) assert.deepEqual(await ask(node, each, FELLOW), [200, FELLOW], each)
  for (const each of preflights) assert.deepEqual(await ask(node, each, FELLOW), [204, FELLOW])

  const near = ['http://localhost:18083', 'https://localhost:18082', 'http://127.0.0.1:18082']
  for (const origin of [...near, 'http://localhost', `${FELLOW}0`, 'http://a.example', 'null']) {
    for (const each of shared) assert.deepEqual(await ask(node, each, origin), [403, null], origin)
    for (const each of preflights) assert.deepEqual(await ask(node, each, origin), [405, null])
  }
  for (const each of ['POST /api/admin/Status', 'POST /nodes/1/kill', 'GET /backup']) {
    assert.deepEqual(await ask(node, each, FELLOW), [403, null], each)
  }
  for (const each of ['GET /about', 'GET /status', 'GET /metrics', 'OPTIONS /api/admin/Status']) {
    assert.equal((await ask(node, each, FELLOW))[1], null, each)
  }
  const head = `host: a.example\r\norigin: ${FELLOW}\r\nconnection: close\r\ncontent-length: 0`
  const renamed = await saying(
    node.httpPort,
    `POST /api/queue/PlayNext HTTP/1.1\r\n${head}\r\n\r\n`,
  )
  assert.equal(renamed.status, 403)
})

test('CORS: with API_TOKEN set, an allowed origin without the token passes the preflight but gets a readable 401', async () => {
  const env = { PAGES, API_TOKEN: 'a-token-for-this-test' }
  await using cluster = await RaftCluster.create({ size: 1, env })
  const node = cluster.node(1)
  node.child.start()
  await eventually('it is ready', async (see) => {
    return see(await node.http('/readyz').catch(() => null))?.status === 200
  })
  assert.deepEqual(await ask(node, 'OPTIONS /api/queue/GetQueue', FELLOW), [204, FELLOW])
  for (const each of ['POST /api/queue/GetQueue', 'POST /api/queue/PlayNext', 'GET /events']) {
    assert.deepEqual(await ask(node, each, FELLOW), [401, FELLOW], each)
  }
})
