import assert from 'node:assert/strict'
import { test } from 'node:test'
import { containerCommands } from '../../common/operator/container-commands.ts'
import { adviceFor } from './advice.ts'
import { containerDeployment } from './container.ts'
import type { Context } from './deployment.ts'

function clusterOf(STARTED_BY: string, settings = {}) {
  const environment = { STARTED_BY, NODE_ID: '2', PEERS: '1=a:1,2=b:1,3=c:1', ...settings }
  const docker = containerCommands(environment) ?? assert.fail()
  const context = { environment, cwd: '' } as unknown as Context
  return containerDeployment(context, {}, docker).clusters[0] ?? assert.fail()
}

for (const engine of ['compose', 'swarm']) {
  test(`${engine}: the commands suggested for repairing a node first stop its container, unless the repair needs the state in its memory`, () => {
    const cluster = clusterOf(engine)
    const step = { do: 'repair', node: 'raft-node2' } as const
    assert.match(cluster.commands(step)[0] ?? '', / stop /)
    assert.match(cluster.again('repair raft-node2 --yes')[0] ?? '', / stop /)
    for (const commands of [
      cluster.commands({ ...step, keepRunning: true }),
      cluster.again('repair raft-node2 --yes', { keepRunning: true }),
    ]) {
      assert.equal(commands.length, 1)
      assert.match(commands.join(), / run .* votelab repair raft-node2/)
    }
  })

  test(`${engine}: the shell commands suggested for restoring a backup cover every node, starting with the node that prints them`, () => {
    const commands = clusterOf(engine).commands({ do: 'restore' })
    assert.deepEqual(commands.join().match(/node\d/g), ['node2', 'node3', 'node1'])
  })
}

test('the step that deletes disks stops its nodes first, and touches no other node', () => {
  const step = { do: 'erase', nodes: ['raft-node1', 'raft-node3'] } as const
  assert.deepEqual(adviceFor(clusterOf('compose'), [step]), [
    { command: 'docker compose stop raft-node1 raft-node3' },
    { command: 'docker compose run --rm raft-node1 find /data -mindepth 1 -delete' },
    { command: 'docker compose run --rm raft-node3 find /data -mindepth 1 -delete' },
  ])
  assert.deepEqual(adviceFor(clusterOf('swarm'), [step]), [
    { command: 'operating/swarm.sh erase music_raft-node1 music_raft-node3' },
  ])
})

test('in Docker Swarm, the advice for renewing certificates points to the manual instead of a command', () => {
  assert.deepEqual(adviceFor(clusterOf('swarm'), [{ do: 'certificates' }]), [
    { text: 'Renew the certificates as docs/MACHINES.md says.' },
  ])
})

test('only the music under Compose has a joiner, and it is not among the listed nodes', async () => {
  const cluster = clusterOf('compose')
  assert.equal(cluster.joiner?.grpc, 'raft-node6:50051')
  assert.equal((await cluster.nodes()).length, 3)
  assert.equal(clusterOf('swarm').joiner, undefined)
  assert.equal(clusterOf('compose', { PEERS: '2=b:1,6=c:1' }).joiner, undefined)
  assert.equal(clusterOf('compose', { NODE_ID: '', NODE_NAME: 'grpc-node1' }).joiner, undefined)
})

test('the command that starts all listed nodes starts the gateway too, with or without node 6', () => {
  const startsGateway = (...ids: number[]) =>
    clusterOf('compose')
      .commands({ do: 'start', nodes: ids.map((id) => `raft-node${id}`) })
      .join()
      .includes('nginx-grpc')
  assert.deepEqual(
    [startsGateway(1, 2, 3), startsGateway(1, 2, 3, 6), startsGateway(2, 3, 6)],
    [true, true, false],
  )
})
