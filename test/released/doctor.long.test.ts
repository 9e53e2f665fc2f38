import assert from 'node:assert/strict'
import { join } from 'node:path'
import { test } from 'node:test'
import { maintenance } from '../../picture-2pc/operator/maintenance.ts'
import { NO_VOTE_TIMEOUT, PictureCluster, SHIPPED } from '../../picture-2pc/test/cluster.ts'
import { damageLogs, emptyDisk } from '../drill/disks.ts'
import { build, older } from './builds.ts'

/** Its picture nodes cannot check their own disks. */
const RELEASE = '970b523b'

test(`doctor finds damaged disks of 2PC nodes that run the older release ${RELEASE}, and lists the disks it could not verify`, {
  skip: build(RELEASE),
}, async () => {
  await using cluster = await PictureCluster.create({ env: NO_VOTE_TIMEOUT })
  const { coordinator, participantPorts, coordinatorGrpcPort, folder, url } = cluster
  const ports = new Map(cluster.participants.map((each, at) => [each, participantPorts[at]]))
  const children = [coordinator, ...cluster.participants]
  const old = children.map((it) =>
    older(RELEASE, it === coordinator ? SHIPPED.coordinatorMain : SHIPPED.participantMain, it),
  )
  const faults = async (verify: boolean, only?: string) => {
    const nodes = children.map((child) => ({
      name: child.name,
      grpc: `127.0.0.1:${ports.get(child) ?? coordinatorGrpcPort}`,
      http: child === coordinator ? url : null,
      env: (only ?? child.name) === child.name ? child.environment : null,
      exitCode: null,
    }))
    const findings = await maintenance.diagnose({ nodes, progress: () => undefined }, { verify })
    return findings
      .flatMap(({ severity, code, nodes }) => (severity === 'fault' ? `${code} ${nodes}` : []))
      .sort()
  }
  try {
    for (const child of old) child.start()
    await cluster.ready()
    for (const name of ['a.png', 'b.png'])
      assert.equal((await cluster.upload(name, name)).status, 200)
    assert.deepEqual(await faults(true), [])
    assert.deepEqual(await faults(true, 'grpc-node1'), [
      'not-verified grpc-node2',
      'not-verified grpc-node3',
      'not-verified http-node1',
    ])

    for (const name of ['grpc-node1', 'grpc-node2']) await damageLogs(join(folder, name))
    await emptyDisk(join(folder, 'http-node1'))
    assert.deepEqual(await faults(false), ['disk-deleted http-node1'])
    assert.deepEqual(await faults(true), [
      'disk-damaged grpc-node1',
      'disk-damaged grpc-node2',
      'disk-deleted http-node1',
    ])
  } finally {
    for (const child of old) await child.end('SIGKILL')
  }
})
