import assert from 'node:assert/strict'
import { test } from 'node:test'
import { eventually } from '../../test/support/child.ts'
import { PictureCluster } from './cluster.ts'

test('participants acknowledge a finished commit again if the coordinator lost its end record', async () => {
  await using cluster = await PictureCluster.start()
  await cluster.upload('kept.png', 'bytes')
  // An abort, because that forces nothing to the disk.
  assert.equal((await cluster.deleteEverywhere('unknown.png')).body['status'], 'ABORTED')
  const { coordinator } = cluster
  await coordinator.end('SIGKILL')
  const from = coordinator.lines.length
  coordinator.start()
  await coordinator.line(/serves on port/, { from })
  await cluster.ready()
  await eventually('nothing is left to deliver', async (see) => {
    const metrics = see(await fetch(`${cluster.url}/metrics`))
    return /^\w*committing(\{.*\})? 0$/m.test(see(await metrics.text()))
  })
  assert.deepEqual(
    coordinator.lines.slice(from).filter((line) => line.includes('failed to respond')),
    [],
  )
})
