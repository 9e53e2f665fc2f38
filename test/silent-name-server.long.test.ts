import assert from 'node:assert/strict'
import { test } from 'node:test'
import { setTimeout as sleep } from 'node:timers/promises'
import { Client } from '../music-raft/test/client.ts'
import { RaftCluster } from '../music-raft/test/cluster.ts'
import { PictureCluster } from '../picture-2pc/test/cluster.ts'
import { eventually, type See } from './support/child.ts'
import { whyNoDisks } from './support/disk-mount.ts'
import { NameServer } from './support/name-server.ts'

// To mount a file over /etc/resolv.conf needs the same rights as to mount a disk.
const skip = (await whyNoDisks()) ?? false

/** Without a limit a look-up takes a minute here. */
const SOON_MS = 20_000

function startByNames({ nodes }: RaftCluster, { resolvConf }: NameServer): void {
  const peers = nodes.map(
    ({ id, peerAddress }) => `${id}=${peerAddress.replace('127.0.0.1', `raft-node${id}`)}`,
  )
  for (const { child } of nodes) {
    child.resolvConf = resolvConf
    child.start({ PEERS: peers.join(',') })
  }
}

for (const [delayMs, domain] of [
  [1200, ''],
  [4000, 'lab.test'],
] as const) {
  test(`a cluster starts with a name server that answers after ${delayMs} ms${domain && ', in a search domain'}`, {
    skip,
  }, async () => {
    await using names = await NameServer.start(domain && `search ${domain}\n`)
    Object.assign(names, { delayMs, saysUnknown: true })
    await using cluster = await RaftCluster.create()
    for (const { child } of cluster.nodes) names.known.add(child.name + (domain && `.${domain}`))
    startByNames(cluster, names)
    await new Client(cluster).add('first', 3 * SOON_MS)
  })
}

test('the log and /readyz name the peers whose names do not resolve', { skip }, async () => {
  await using names = await NameServer.start()
  await using cluster = await RaftCluster.create({ size: 3 })
  startByNames(cluster, names)
  const first = cluster.nodes[0] ?? assert.fail()
  for (const id of [2, 3])
    await first.child.line(new RegExp(`the name raft-node${id} does not resolve`))
  const readyz = async () => JSON.stringify((await first.http('/readyz')).body)
  assert.match(await readyz(), /does not resolve: raft-node2, raft-node3/)
  for (const { child } of cluster.nodes) names.known.add(child.name)
  await new Client(cluster).add('first', SOON_MS)
  assert.equal(first.child.lines.filter((line) => line.includes('does not resolve')).length, 2)
})

test('a new leader accepts writes although DNS lookups of the dead leader get no answer', {
  skip,
}, async () => {
  await using names = await NameServer.start()
  await using cluster = await RaftCluster.create()
  for (const { child } of cluster.nodes) names.known.add(child.name)
  startByNames(cluster, names)
  const leader = await cluster.leader()
  const client = new Client(cluster)
  await client.add('before')
  names.known.delete(leader.child.name)
  await leader.child.end('SIGKILL')
  await client.add('after', SOON_MS)
  await eventually('a lookup gets no answer', (see) => see(names.missed).has(leader.child.name))
})

test('a coordinator connects to the third participant although DNS lookups of the other two get no answer', {
  skip,
}, async () => {
  await using names = await NameServer.start()
  await using cluster = await PictureCluster.create()
  const { coordinator, participants, participantPorts } = cluster
  const addresses = participants.map(
    ({ name }, place) => `${name}=${name}:${participantPorts[place]}`,
  )
  const third = participants[2]
  assert(third !== undefined)
  names.known.add(third.name)
  third.start()
  coordinator.resolvConf = names.resolvConf
  coordinator.start({ PARTICIPANTS: addresses.join(',') })
  const isStored = async (see: See) => {
    const upload = cluster.upload('a.png', 'a', third.name).catch(() => null)
    const answer = see(await Promise.race([upload, sleep(SOON_MS, null, { ref: false })]))
    return answer?.status === 200
  }
  await eventually('the third takes a picture', isStored, SOON_MS)
  await eventually('a lookup gets no answer', (see) => see(names.missed).has('grpc-node1'))
})

test('a coordinator that starts before its participants’ DNS names exist connects once they start', {
  skip,
}, async () => {
  await using names = await NameServer.start()
  names.saysUnknown = true
  await using cluster = await PictureCluster.create()
  const { coordinator, participants, participantPorts } = cluster
  const addresses = participants.map(
    ({ name }, place) => `${name}=${name}:${participantPorts[place]}`,
  )
  coordinator.resolvConf = names.resolvConf
  coordinator.start({ PARTICIPANTS: addresses.join(',') })
  await coordinator.line(/serves on port/)
  await eventually('each lookup has failed', (see) =>
    participants.every(({ name }) => see(names.missed).has(name)),
  )
  for (const participant of participants) {
    names.known.add(participant.name)
    participant.start()
  }
  const isReady = async (see: See) => see(await cluster.get('/readyz')).status === 200
  await eventually('all are found', isReady, SOON_MS)
})
