import assert from 'node:assert/strict'
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { after, before, test } from 'node:test'
import { eventually, type See } from '../support/child.ts'
import { temporaryFolder } from '../support/leftovers.ts'
import { Compose, command, docker } from './engine.ts'

const ROOT = join(import.meta.dirname, '../../..')
const PICTURES = ['http-node1', 'grpc-node1', 'grpc-node2', 'grpc-node3']
const MUSIC = [1, 2, 3, 4, 5].map((id) => `raft-node${id}`)
const ALL = [...PICTURES, ...MUSIC, 'nginx-grpc']
/** Nobody listens there. */
const PROXY = 'http://127.0.0.1:9'

let compose: Compose

before(async () => {
  const folder = temporaryFolder('fresh-clone-')
  const clone = join(folder, 'clone')
  await command('sh', '-c', 'umask 077 && git clone --quiet "$0" "$1"', ROOT, clone)
  compose = await Compose.prepare('', 'fresh-clone-test', ALL, clone)
  await compose.run(['build'])
  // The engine gives these variables to every container that is started with this configuration.
  const proxies = { default: { httpProxy: PROXY, httpsProxy: PROXY } }
  await writeFile(join(folder, 'config.json'), JSON.stringify({ proxies }))
  await compose.run(['up', '-d'], { DOCKER_CONFIG: folder })
})

after(() => compose?.down())

test('both Compose clusters accept writes when built from a clone made under umask 077, with an unusable http_proxy set', async () => {
  assert.equal(await docker('exec', 'grpc-node1', 'printenv', 'http_proxy'), PROXY)
  const curl = (...words: readonly string[]) => command('curl', '--noproxy', '*', '-sS', ...words)
  const isReady = (see: See) =>
    curl('-f', 'localhost:5001/readyz').then(
      () => true,
      (error) => !see(error),
    )
  await eventually('the coordinator reaches all participants', isReady)
  await curl('-F', `file=@${join(ROOT, 'samples/demo.png')}`, 'localhost:5001/upload')
  const deleted = await curl('-X', 'DELETE', 'localhost:5001/delete-2pc/demo.png')
  assert.equal(JSON.parse(deleted).status, 'COMMITTED', deleted)

  const queue = (...words: readonly string[]) =>
    compose.run(['exec', '-T', 'raft-node1', 'music-queue', '--timeout', '60s', ...words])
  assert.match(await queue('add', '--id', '123', '--title', 'Retry'), /"Queued by Leader"/)
  await eventually('the command line finds every node', async (see) => {
    const { length } = see(await queue('status')).match(/ (leader|follower) /g) ?? []
    return length === MUSIC.length
  })
})

test('votelab diagram in a container draws that delete, that song and the election', async () => {
  const drawn = (node: string, subject: string) =>
    compose.run(['exec', '-T', node, 'votelab', 'diagram', subject])
  for (const node of ['http-node1', 'grpc-node1']) {
    const text = await drawn(node, 'transaction')
    assert.match(text, /delete demo.png, committed.*VoteRequest.*GlobalCommit/s)
    assert.doesNotMatch(text, /do(es)? not answer/)
  }
  assert.match(await drawn('raft-node2', 'write'), /AddTrack “Retry”.*appends.*commits/s)
  assert.match(await drawn('raft-node1', 'election'), /Node \d wins.*RequestVote/s)
})

test('the nginx gateway resolves the Raft nodes’ host names and serves their web page', async () => {
  const page = () => command('curl', '--noproxy', '*', '-sS', 'localhost:18080/')
  await eventually('the page comes', async (see) => /<!doctype html>/i.test(see(await page())))
})

test('every container becomes healthy with an unusable http_proxy set, and no health check starts Node.js', async () => {
  for (const name of ALL) {
    const isHealthy = async (see: See) =>
      see(await compose.inspect(name)).State.Health?.Status === 'healthy'
    await eventually(`${name} is healthy`, isHealthy)
    const asked = await docker('inspect', '--format', '{{.Config.Healthcheck.Test}}', name)
    assert.doesNotMatch(asked, /node /, name)
  }
})

test('after the first election, the output of docker compose up shows the URLs of both clusters’ web pages', async () => {
  const output = await compose.run(['logs', '--no-color'])
  const music =
    /^(raft-node\d) .* LEADER for term [\s\S]*^\1 .* Watch the music queue at http:\/\/localhost:18080\//m
  assert.match(output, music)
  assert.match(output, /http-node1 .* Watch the pictures at http:\/\/localhost:5001\//)
})
