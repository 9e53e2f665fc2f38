// node scripts/run.mjs .test-build/test/released/record-archive.js COMMIT CHECKOUT
// Makes COMMIT-every-kind.tar.gz: disks on which a built checkout has written every kind of entry and record, and what it
// answered on them (content.json). A new kind needs a step here. The checkout also needs its test build, which `npm test` makes.
import { execFileSync } from 'node:child_process'
import { cpSync, readFileSync, writeFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { pathToFileURL } from 'node:url'
import * as grpc from '@grpc/grpc-js'
import { loadService } from '../../common/rpc/proto.ts'
import type * as Library from '../../music-raft/library/index.ts'
import { LONG_TIMEOUTS, RaftCluster } from '../../music-raft/test/cluster.ts'
import { NO_VOTE_TIMEOUT, PictureCluster } from '../../picture-2pc/test/cluster.ts'
import { MAINS } from '../../picture-2pc/test/crash-cluster.ts'
import { Child, eventually } from '../support/child.ts'
import { temporaryFolder } from '../support/leftovers.ts'
import { freePorts } from '../support/ports.ts'
import {
  LIBRARY_NODES,
  MUSIC_NODES,
  machine,
  musicContent,
  PARTICIPANTS,
  pictureContent,
} from './every-kind.ts'
import { storedKinds } from './stored-kinds.ts'

const [, , commit = '', checkout = '.'] = process.argv
const measured = resolve(checkout)
const archive = temporaryFolder('archive-')
const times = (count: number): number[] => [...Array(count).keys()]
const track = (id: string) => ({ id, title: `Lied ${id} – ü`, artist: 'A', duration: 7 })

function keep(folder: string): void {
  cpSync(folder, archive, {
    recursive: true,
    filter: (path) => !/(LOCK|\.tmp|node\d\.log)$/.test(path),
  })
}

async function kill(children: readonly Child[]): Promise<void> {
  await Promise.all(children.map((child) => child.end('SIGKILL')))
}

async function music(): Promise<unknown> {
  const env = { ...LONG_TIMEOUTS, SNAPSHOT_ENTRIES: '20' }
  await using cluster = await RaftCluster.start({ size: MUSIC_NODES, env, measured })
  const children = cluster.nodes.map(({ child }) => child)
  let leader = await cluster.leader()
  const call = (rpc: string, request: object, sent = {}) =>
    leader.call('queue', rpc, request, { sent })
  const everyCommand = async (prefix: string): Promise<void> => {
    const session = { 'x-client-id': crypto.randomUUID(), 'x-request-id': '1' }
    await call('AddTracks', { tracks: times(5).map((at) => track(prefix + at)) })
    await call('AddTrack', track(`${prefix}retried`), { ...session, 'x-first-tried-ms': '1' })
    await call('VoteTrack', { id: `${prefix}3`, up: true })
    await call('VoteTrack', { id: `${prefix}1`, up: false })
    await call('PlayNext', {})
    await call('PlayTrack', { id: `${prefix}2` })
    await call('RemoveTrack', { id: `${prefix}4` })
  }

  // A follower misses a snapshot, and discards its log.
  await cluster.agree()
  await everyCommand('early')
  const late = cluster
    .followers(leader)
    .slice(0, 1)
    .map(({ child }) => child)
  await kill(late)
  for (const at of times(60)) await leader.add(`s${at}`)
  for (const child of late) child.start()
  await cluster.agree()
  await kill(children)

  // From here on all entries stay in the log. The leader's last one is never committed, and is truncated.
  for (const child of children) child.start({ SNAPSHOT_ENTRIES: '100000' })
  const deposed = await cluster.leader()
  await cluster.agree()
  const others = cluster.followers(deposed).map(({ child }) => child)
  await kill(others)
  await deposed.add('lost', { deadlineMs: 500 }).catch(() => undefined)
  await kill([deposed.child])
  for (const child of others) child.start()
  leader = await cluster.leader()
  deposed.child.start()
  await cluster.agree()

  await everyCommand('late')
  await leader.call('admin', 'AddLearner', { id: 9, address: '127.0.0.1:1' })
  await leader.call('admin', 'RemoveServer', { id: 9 })
  // The nodes compare their states every 1,024 entries.
  for (const _ of times(1100)) await call('VoteTrack', { id: 's7', up: true })
  const content = await musicContent(cluster)
  await kill(children)
  keep(cluster.folder)
  return content
}

async function pictures(): Promise<unknown> {
  const options = { participants: PARTICIPANTS, env: NO_VOTE_TIMEOUT, measured }
  await using cluster = await PictureCluster.start(options)
  // Long names fill the logs soon, and then checkpoints are written.
  const names = times(16).map((at) => `${at} ü`.padEnd(250, 'x'))
  for (const name of names) await cluster.upload(name, name.slice(0, 4))
  const checkpoints = ['coordinator checkpoint', 'participant checkpoint']
  while (
    !(await storedKinds(cluster.folder).then(
      (kinds) => checkpoints.every((it) => kinds.has(it)),
      () => false,
    ))
  ) {
    for (const _ of times(100)) await Promise.all(names.map((name) => cluster.like(name)))
  }
  await kill(cluster.all)
  for (const child of cluster.all) child.start()
  await cluster.ready()

  for (const name of ['kept', 'deleted']) await cluster.upload(name, name)
  for (const name of ['alone', 'gone']) await cluster.upload(name, name, 'grpc-node1')
  await cluster.deleteEverywhere('deleted')
  await cluster.deleteEverywhere('alone') // aborts
  const { definition } = loadService<grpc.ServiceDefinition>('picture.proto', 'PictureService')
  const Participant = grpc.makeClientConstructor(definition, 'PictureService')
  const client = new Participant(
    `127.0.0.1:${cluster.participantPorts[0]}`,
    grpc.credentials.createInsecure(),
  )
  for (const [rpc, request] of [
    ['Like', { filename: 'alone' }],
    ['Delete', { filename: 'gone' }],
    ['Settle', { transactionId: crypto.randomUUID(), decision: 'abort' }],
  ] as const) {
    await new Promise((done) => client[rpc]?.(request, done))
  }
  client.close()
  await cluster.like('kept')
  await leaveUploadInDoubt(cluster)
  keep(cluster.folder)
  for (const child of cluster.all) child.start()
  return await pictureContent(cluster)
}

/** Kills all nodes when an upload that carries likes has been committed at the coordinator, and nowhere else. */
async function leaveUploadInDoubt(cluster: PictureCluster): Promise<void> {
  const { name, environment } = cluster.coordinator
  const main = join(measured, '.test-build', MAINS.coordinatorMain)
  const aside = temporaryFolder('crash-')
  const [ORDERS, log] = [join(aside, 'orders'), join(aside, 'log')]
  const settings = { ...environment, ORDERS, HISTORY_DIR: join(aside, 'history') }
  const crashing = new Child(name, { command: [process.execPath, main], log }, settings)
  await cluster.coordinator.end()
  crashing.start()
  await cluster.ready()
  writeFileSync(ORDERS, 'after commit')
  crashing.signal('SIGUSR2')
  await eventually('it is armed', () => readFileSync(log, 'utf8').includes('crash point armed'))
  await cluster.upload('alone', 'alone').catch(() => undefined)
  await crashing.exit
  await kill(cluster.participants)
}

async function library(): Promise<unknown> {
  const url = pathToFileURL(join(measured, 'dist/music-raft/library/index.js'))
  const { openRaft } = (await import(url.href)) as typeof Library
  const folder = temporaryFolder('library-')
  const ports = await freePorts(LIBRARY_NODES.length)
  const peers = Object.fromEntries(LIBRARY_NODES.map((id) => [id, `127.0.0.1:${ports[id - 1]}`]))
  let snapshots = 0
  const log = (_level: string, line: string) => {
    if (line.includes('took a snapshot')) snapshots += 1
  }
  const open = (id: number) =>
    openRaft({ id, peers, dataDir: join(folder, `library${id}`), machine, log })
  const nodes = await Promise.all(LIBRARY_NODES.map(open))
  await Promise.all(nodes.map((node) => node.ready()))
  const [leader, follower] = nodes[0]?.status().role === 'leader' ? nodes : [...nodes].reverse()
  if (leader === undefined || follower === undefined) throw new Error('two nodes are needed')
  while (snapshots < nodes.length) await leader.write('push', 'x'.repeat(500_000))
  // A write whose leader has lost its majority is retried.
  const { id } = follower.status()
  await follower.close()
  const retried = leader.write('push', 'retried').catch(() => undefined)
  await eventually('the leader steps down', (see) => see(leader.status()).role !== 'leader')
  await sleep(2000)
  const returned = await open(id)
  await retried
  await returned.write('push', 'last')
  const content = await leader.read((items) => items)
  await Promise.all([leader.close(), returned.close()])
  keep(folder)
  return content
}

const content = { music: await music(), pictures: await pictures(), library: await library() }
writeFileSync(join(archive, 'content.json'), JSON.stringify(content))
const file = join(import.meta.dirname, `../../../test/released/${commit}-every-kind.tar.gz`)
execFileSync('tar', ['-czf', file, '-C', archive, '.'])
console.log([...(await storedKinds(archive))].sort().join('\n'))
