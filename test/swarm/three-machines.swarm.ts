import assert from 'node:assert/strict'
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, before, type TestContext, test } from 'node:test'
import { createLogger } from '../../common/process/logger.ts'
import { QueueClient } from '../../music-raft/client/client.ts'
import { parseEndpoints } from '../../music-raft/client/endpoints.ts'
import { fetchStatus } from '../../music-raft/client/status.ts'
import { eventually } from '../support/child.ts'
import { protectTest } from '../support/protected.ts'
import { FireClient } from './fire-client.ts'
import { FirePictures } from './fire-pictures.ts'
import { addressOf, deploy, machine, remove } from './machines.ts'
import { PictureHttp } from './picture-http.ts'

// Runs both stacks on three machines. One machine loses its power, and another one its network, while clients work.

const STACKS = { 'docker-stack.raft.yml': 'test-music', 'docker-stack.2pc.yml': 'test-pictures' }
const PARTICIPANTS = ['grpc-node1', 'grpc-node2', 'grpc-node3']
/** How long it may take until the swarm notices that a machine is back, and starts containers on it. */
const BACK_MS = 180_000

let cluster: QueueClient
let songs: FireClient
let http: PictureHttp
let pictures: FirePictures

let folder = ''

before(async () => {
  const machines = await Promise.all([1, 2, 3].map(addressOf))
  folder = await mkdtemp(join(tmpdir(), 'three-machines-'))
  const protection = await protectTest(folder, machines)
  const { API_TOKEN } = protection.env('client')
  process.env['CERTIFICATES'] = folder // the stack files read the certificates from this folder
  for (const [file, stack] of Object.entries(STACKS)) await deploy(file, stack)
  const endpoints = [0, 1, 2, 0, 1].map((at, node) => `${machines[at]}:${50_051 + node}`).join()
  const { log } = createLogger({ node: '0', level: 'silent', format: 'json' })
  cluster = new QueueClient({ endpoints: parseEndpoints(endpoints), log, timeoutMs: 30_000 })
  http = new PictureHttp(`https://${machines[0]}:5001`, API_TOKEN)
  await whole()
  songs = new FireClient(endpoints)
  pictures = new FirePictures(http)
})

after(async () => {
  await songs?.stop().catch(() => undefined)
  await pictures?.stop().catch(() => undefined)
  songs?.close()
  cluster?.close()
  for (const stack of Object.values(STACKS)) await remove(stack)
  await rm(folder, { recursive: true })
})

/** Waits until all nodes of both clusters run and have a leader or a coordinator. */
async function whole(): Promise<void> {
  await eventually(
    'five nodes follow one leader',
    async (see) => see(await followers()) === 5,
    BACK_MS,
  )
  await eventually('pictures can be committed', () => http.isReady(), BACK_MS)
}

/** How many music nodes follow the same leader. */
async function followers(): Promise<number> {
  const nodes = await fetchStatus(cluster.cluster, 2000)
  const leader = nodes.find(({ status }) => status?.role === 'leader')?.status?.id
  return nodes.filter(({ status }) => status !== null && status.leaderId === leader).length
}

/** Checks what clients see while a machine is away, and after it has come back. */
async function without(
  context: TestContext,
  away: () => Promise<unknown>,
  back: () => Promise<unknown>,
) {
  songs.mark()
  pictures.mark()
  await away()
  await eventually(
    'three nodes follow one leader',
    async (see) => see(await followers()) === 3,
    BACK_MS,
  )
  const { acknowledged } = songs
  const before = acknowledged.size
  await eventually(
    'songs are queued without it',
    (see) => see(acknowledged.size) > before + 50,
    BACK_MS,
  )
  await back()
  await whole()
  const { committed } = pictures
  await eventually('pictures are committed again', (see) => see(pictures.committed) > committed + 3)
  const { ms, requests } = songs.pause()
  context.diagnostic(`songs: ${requests} requests answered, the longest pause was ${ms} ms`)
  context.diagnostic(`pictures: ${pictures.committed} committed, ${pictures.aborted} aborted`)
}

test('the clusters survive a machine’s power loss and restart', (context) =>
  without(
    context,
    () => machine('crash', 2),
    () => machine('start', 2),
  ))

test('the clusters survive a machine being partitioned and reconnected', (context) =>
  without(
    context,
    () => machine('unplug', 1),
    () => machine('plug', 1),
  ))

test('a three-machine Swarm that went through machine failures has every acknowledged song once, and the same pictures on all participants', async () => {
  await songs.stop()
  await eventually('all music nodes are equal', async (see) => {
    const nodes = see(await fetchStatus(cluster.cluster, 2000))
    const states = nodes.map(({ status }) => `${status?.lastApplied} ${status?.stateHash}`)
    return new Set(states).size === 1 && nodes.every(({ status }) => status !== null)
  })
  assert.deepEqual((await songs.queued()).toSorted(), [...songs.acknowledged].toSorted())
  await pictures.checked(PARTICIPANTS)
})
