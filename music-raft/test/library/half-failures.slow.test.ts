import assert from 'node:assert/strict'
import { test } from 'node:test'
import { RelayMesh } from '../../../test/proof/relay-mesh.ts'
import { eventually } from '../../../test/support/child.ts'
import { exampleMachine } from '../../library/test/example.ts'
import { Cluster } from './cluster.ts'

const machine = await exampleMachine()

test('a leader whose inbound connections are blocked is replaced, and a node that cannot reach a leader reports not ready and logs why', async (context) => {
  const cluster = await Cluster.plan(context, machine, 3)
  const names = cluster.ids.map(String)
  const portOf = (name: string) => Number(cluster.peers[Number(name)]?.split(':')[1])
  await using mesh = await RelayMesh.between(
    names,
    names.map((name) => ({ name, port: portOf(name) })),
  )
  const warnings: string[] = []
  await cluster.openAll((id) => ({
    peers: Object.fromEntries(
      names.map((to) => [to, to === `${id}` ? cluster.peers[id] : mesh.address(`${id}`, to)]),
    ),
    log: (level: string, line: string) => level === 'warn' && warnings.push(line),
  }))
  const warns = (text: string) =>
    eventually(text, (see) => see(warnings).some((line) => line.includes(text)))
  const drop = (from: number, to: number) => {
    for (const direction of ['there', 'back'] as const)
      mesh.relay(`${from}`, `${to}`).cut(direction)
  }

  const old = (await cluster.leader()).status().id
  const others = cluster.ids.filter((id) => id !== old)
  for (const id of others) drop(id, old)
  await warns(`Node ${old} is not ready · No leader is known.`)
  assert.equal(cluster.node(old).status().ready, false)
  for (const id of others) await cluster.node(id).ready()
  mesh.heal()
  await cluster.node(old).ready()

  const leader = (await cluster.leader()).status().id
  const follower = await cluster.follower()
  const { id } = follower.status()
  warnings.length = 0
  drop(id, leader)
  await warns(
    `Node ${id} is not ready · Its requests get no answer from its leader, Node ${leader}`,
  )
  await warns(`Node ${leader} finds that Node ${id} answers, but its own requests do not reach`)
  assert.deepEqual([follower.status().ready, follower.status().leader], [false, leader])
  mesh.heal()
  await follower.ready()
  await cluster.close()
})
