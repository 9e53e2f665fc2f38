import assert from 'node:assert/strict'
import { once } from 'node:events'
import { readdir } from 'node:fs/promises'
import { createServer } from 'node:net'
import { test } from 'node:test'
import { Installation } from '../../test/drill/installation.ts'
import { eventually } from '../../test/support/child.ts'
import { gatewayPort } from '../clusters/clusters.ts'
import { readPortMap } from '../clusters/port-map.ts'

async function voters(at: Installation): Promise<string> {
  const { code, stdout } = await at.run(['client', '--json', 'members'])
  const members: { id: number; voter: boolean }[] =
    code === 0 ? JSON.parse(String(stdout)).members : []
  return members.flatMap(({ id, voter }) => (voter ? id : [])).join()
}

const isHealthy = (at: Installation) =>
  eventually(
    'the music is healthy',
    async (see) => see(await at.doctor('--cluster', 'raft')).healthy,
  )

test('npm start: a sixth music node joins, and belongs to the cluster until its folder is deleted', async () => {
  await using at = await Installation.create()
  at.settings['LOG_LEVEL'] = 'info'
  assert.notEqual(gatewayPort(at.data), gatewayPort(''), 'another test may have the usual port')
  const portFor = readPortMap(at.data)
  const gateway = `http://127.0.0.1:${gatewayPort(at.data)}`
  const atGateway = async () =>
    Object.keys((await (await fetch(`${gateway}/nodes`)).json()) as object).join()

  // Its ports need not be free before it is wanted.
  const other = createServer().listen(portFor(50056), '127.0.0.1').unref()
  await once(other, 'listening')
  await at.start('raft')
  await isHealthy(at)
  assert.doesNotMatch(await at.succeed('nodes'), /raft-node6/)
  assert.equal(await atGateway(), '1,2,3,4,5')
  assert.match(
    (await at.run(['nodes', 'start', 'raft-node6'])).text,
    /is in use by another process/,
  )
  other.close()

  await at.succeed('nodes', 'start', 'raft-node6')
  assert.equal(await voters(at), '1,2,3,4,5,6')
  assert.equal(await atGateway(), '1,2,3,4,5,6')
  assert.match(await at.succeed('client', 'transfer', '--to', '6'), /Leader: 6/)

  // The buttons of its card, at another node and at the gateway.
  assert.equal((await at.fetch('raft-node1', '/nodes/6/kill', { method: 'POST' })).status, 200)
  await eventually('it is dead', async (see) =>
    /raft-node6 +dead/.test(see(await at.succeed('nodes'))),
  )
  assert.equal((await fetch(`${gateway}/nodes/6/start`, { method: 'POST' })).status, 200)
  await isHealthy(at)

  // A removed node stays removed, until somebody starts it by name.
  await at.succeed('client', 'member', 'remove', '6')
  await at.stop()
  await at.start('raft')
  assert.match(await at.succeed('nodes'), /raft-node6 +running/)
  await eventually('doctor names its address', async (see) =>
    see(await at.run(['doctor'])).text.includes(`member add 6 127.0.0.1:${portFor(15156)} --voter`),
  )
  assert.equal(await voters(at), '1,2,3,4,5')
  await at.succeed('nodes', 'stop', '6')
  await at.succeed('nodes', 'start', '6')
  await eventually('it votes again', async (see) => see(await voters(at)) === '1,2,3,4,5,6')

  await at.succeed('reset', '--cluster', 'raft')
  assert.doesNotMatch(await at.succeed('nodes'), /raft-node6/)
  assert.deepEqual((await readdir(at.data)).sort(), ['control-raft', 'ports.json'])
})

test('npm start: the sixth node also joins a cluster that has certificates and an admin token', async () => {
  await using at = await Installation.create()
  await at.protect()
  at.settings['ADMIN_TOKEN'] = 'a-token-of-the-operator'
  await at.start('raft')
  await isHealthy(at)
  await at.succeed('nodes', 'start', 'raft-node6')
  assert.equal(await voters(at), '1,2,3,4,5,6')
})
