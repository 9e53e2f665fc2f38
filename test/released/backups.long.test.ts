import assert from 'node:assert/strict'
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { test } from 'node:test'
import { clusters } from '../../cli/clusters/clusters.ts'
import { OLDEST_PEER } from '../../common/oldest-peer.ts'
import { Installation } from '../drill/installation.ts'
import { missing, write } from '../drill/users.ts'
import { Child, eventually } from '../support/child.ts'
import { sampleOf } from '../support/thorough.ts'
import { build, older } from './builds.ts'
import { PEER_RELEASES } from './releases.ts'

const HALVES = [
  ['2pc', 'http-node1'],
  ['raft', 'raft-node1'],
] as const

async function assertRefused(at: Installation): Promise<void> {
  const refusal = new RegExp(
    `-node\\d runs a version that is older than ${OLDEST_PEER.release}\\. Stop all nodes`,
    'g',
  )
  const doctor = await at.run(['doctor'])
  assert.deepEqual([doctor.code, doctor.text.match(refusal)?.length], [1, 2], doctor.text)
  for (const node of ['grpc-node2', 'raft-node2']) {
    const repair = await at.run(['repair', node, '--yes'])
    assert.deepEqual([repair.code, repair.text.match(refusal)?.length], [1, 1], repair.text)
  }
}

for (const release of [
  ...PEER_RELEASES,
  'b2ec18bc',
  ...sampleOf(['d9225b2', '83386c0', '970b523b'], 3),
]) {
  const isPeer = PEER_RELEASES.includes(release)
  const verdict = isPeer ? 'flags an unfinished upgrade from' : 'and repair stop at nodes of'
  test(`doctor ${verdict} ${release}, and backups made by that release can be restored`, {
    skip: build(release),
  }, async () => {
    await using at = await Installation.create()
    const nodes = Object.values(clusters(at.data))
      .flatMap(({ members }) => members)
      .map(({ name, main, env }) => {
        const current = new Child(name, main, { ...env, HOST: '127.0.0.1' })
        return { name, current, old: older(release, main, current) }
      })
    try {
      for (const { old } of nodes) old.start()
      for (const [cluster, node] of HALVES) {
        await write(at, cluster, 'one')
        const response = await at.fetch(node, '/backup')
        assert.equal(response.status, 200)
        await writeFile(join(at.folder, cluster), Buffer.from(await response.arrayBuffer()))
      }
      if (!isPeer) await assertRefused(at)
      else {
        for (const { old, current } of nodes.filter(({ name }) => name.endsWith('node2'))) {
          await old.end()
          current.start()
        }
        await eventually('doctor names the versions of both halves', async (see) => {
          const { text } = see(await at.run(['doctor']))
          const fault = `FAULT .*commit ${release}\\) on .*\\n +Finish the upgrade`
          return text.match(new RegExp(fault, 'g'))?.length === 2
        })
      }
    } finally {
      const all = nodes.flatMap(({ old, current }) => [old, current])
      await Promise.all(all.filter(({ running }) => running).map((child) => child.end()))
    }
    await at.succeed('reset')
    for (const [cluster] of HALVES) await at.succeed('restore', cluster)
    await at.start()
    for (const [cluster] of HALVES) {
      await write(at, cluster, 'two')
      assert.deepEqual(await missing(at, cluster, ['one', 'two']), [])
    }
  })
}
