import assert from 'node:assert/strict'
import { test } from 'node:test'
import { setTimeout as sleep } from 'node:timers/promises'
import { Client } from '../music-raft/test/client.ts'
import { RaftCluster } from '../music-raft/test/cluster.ts'
import { PictureCluster } from '../picture-2pc/test/cluster.ts'
import { eventually } from './child.ts'
import { whyNoDisks } from './disk-mount.ts'
import { NameServer } from './name-server.ts'

// To mount a file over /etc/resolv.conf needs the same rights as to mount a disk.
const skip = (await whyNoDisks()) ?? false

/** Without a limit a look-up takes a minute here. */
const SOON_MS = 20_000

test('a leader dies and its name is not answered any more: the next one takes writes', {
  skip,
}, async () => {
  await using names = await NameServer.start()
  await using cluster = await RaftCluster.create()
  const peers = cluster.nodes.map(({ id, peerAddress }) => {
    names.known.add(`raft-node${id}`)
    return `${id}=${peerAddress.replace('127.0.0.1', `raft-node${id}`)}`
  })
  for (const { child } of cluster.nodes) {
    child.resolvConf = names.resolvConf
    child.start({ PEERS: peers.join(',') })
  }
  const leader = await cluster.leader()
  const client = new Client(cluster)
  await client.add('before')
  names.known.delete(leader.child.name)
  await leader.child.end('SIGKILL')
  await client.add('after', SOON_MS)
})

test('a coordinator starts while the names of two participants are not answered: it finds the third', {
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
  const isStored = async () => {
    const upload = cluster.upload('a.png', 'a', third.name).catch(() => null)
    const answer = await Promise.race([upload, sleep(SOON_MS, null, { ref: false })])
    return answer?.status === 200
  }
  await eventually('the third takes a picture', isStored, SOON_MS)
})

test('a coordinator starts before the names of the participants exist: it finds them when they start', {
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
  await sleep(2000)
  for (const participant of participants) {
    names.known.add(participant.name)
    participant.start()
  }
  const isReady = async () => (await cluster.get('/readyz')).status === 200
  await eventually('all are found', isReady, SOON_MS)
})
