import assert from 'node:assert/strict'
import { readdirSync } from 'node:fs'
import { join } from 'node:path'
import { type TestContext, test } from 'node:test'
import { pathToFileURL } from 'node:url'
import * as current from '../../music-raft/library/index.ts'
import { eventually } from '../support/child.ts'
import { temporaryFolder } from '../support/leftovers.ts'
import { freePorts } from '../support/ports.ts'
import { sampleOf } from '../support/thorough.ts'
import { build, folderOf } from './builds.ts'
import { PEER_RELEASES } from './releases.ts'

/** Their disks and backups must open. */
const EARLIER = [
  '4277d271',
  'c5c72d9b',
  '2521509a',
  '33c21bcb',
  'aee655f2',
  'c7354ed6',
  '7df6bb1f',
  'f47d9b64',
  '52524cc8',
  'c39aae8a',
  '0a00acbc',
  '23e26810',
  '821d9d20',
  'b2ec18bc',
]
const SAMPLE = [...sampleOf(EARLIER, 5)]
const skip =
  [...new Set([...PEER_RELEASES, 'c5c72d9b', ...SAMPLE])].map(build).find(Boolean) ?? false
const IDS = [1, 2, 3]

const machine = current.defineMachine({
  name: 'list',
  initial: (): unknown[] => [],
  commands: {
    push: (items, item: unknown) => items.push(item),
    repeat: (_items, times: number) => 'x'.repeat(times),
    fail: () => assert.fail('mine'),
    asMap: () => new Map([[1, 2]]),
    draft: (items) => void items.push({ owner: undefined, seats: Number.POSITIVE_INFINITY }),
    assign: (items) => Object.assign(items.at(-1) ?? {}, { owner: 'me' }),
    fill: (_items, _filler: string) => undefined,
  },
  save: (items) => items,
  load: (rows) => rows,
})

/** Three nodes, each of which runs this build or the release. None is open yet. */
async function mixedCluster(context: TestContext, release: string) {
  const url = pathToFileURL(join(folderOf(release), 'dist/music-raft/library/index.js'))
  const released = (await import(url.href)) as typeof current
  const folder = temporaryFolder('mixed-')
  const ports = await freePorts(IDS.length)
  const peers = Object.fromEntries(IDS.map((id) => [id, `127.0.0.1:${ports[id - 1]}`]))
  const nodes = new Map<number, current.NodeOf<typeof machine>>()
  const node = (id: number) => nodes.get(id) ?? assert.fail()
  const lines: string[] = []
  const closeAll = () => Promise.all([...nodes.values()].map((each) => each.close()))
  context.after(closeAll)
  const start = async (id: number, library: typeof current, name = `${id}`, joins = false) => {
    await nodes.get(id)?.close()
    const log = (_level: string, line: string) => lines.push(line)
    nodes.set(
      id,
      await library.openRaft({ id, peers, dataDir: join(folder, name), machine, log, join: joins }),
    )
  }
  const open = async (id: number, library: typeof current, name?: string) => {
    await start(id, library, name)
    await node(id).ready()
  }
  let length = 0
  const work = async () => {
    for (const each of nodes.values()) {
      assert.equal(await each.write('push', length), ++length)
      assert.deepEqual(await each.write('asMap'), {})
      await assert.rejects(each.write('fail'), { code: 'COMMAND_THREW' })
      const sizes = [400_000, 1, 400_000]
      const texts = await Promise.all(sizes.map((size) => each.write('repeat', size)))
      assert.deepEqual(
        texts.map((text) => text.length),
        sizes,
      )
      assert.deepEqual(await each.read((items) => items), [...Array(length).keys()])
    }
  }
  const snapshots = async () => {
    lines.length = 0
    const hasAll = () =>
      IDS.every((id) => lines.some((line) => line.startsWith(`Node ${id} took a snapshot`)))
    while (!hasAll()) await node(1).write('fill', 'f'.repeat(500_000))
  }
  return { released, folder, peers, nodes, node, lines, start, open, work, snapshots, closeAll }
}

for (const release of PEER_RELEASES) {
  test(`${release} opens and recovers a directory with the log file that this build keeps`, {
    skip,
  }, async (context) => {
    const { released, folder, node, open, work, closeAll } = await mixedCluster(context, release)
    await Promise.all(IDS.map((id) => open(id, current)))
    for (let left = 20; left > 0; left -= 1) await node(1).write('fill', 'f'.repeat(900_000))
    await work()
    await Promise.all(IDS.map((id) => node(id).close({ snapshot: true })))
    const files = readdirSync(join(folder, '1/data-1')).filter((name) => /^\d+\.log$/.test(name))
    assert.deepEqual(files.map((name) => Number.parseInt(name, 10)).sort(), [2, 3])
    const dataDirs = IDS.map((id) => join(folder, `${id}`))
    const { rows } = await released.recoverBackup(join(folder, 'recovered'), { dataDirs, machine })
    assert.equal(rows, IDS.length)
    await Promise.all(IDS.map((id) => open(id, released)))
    await work()
    await closeAll()
  })
}

for (const release of PEER_RELEASES) {
  test(`votelab/raft is upgraded from ${release} and downgraded node by node, and each build reads the other’s data`, {
    skip,
  }, async (context) => {
    const { released, folder, peers, nodes, node, open, work, snapshots, closeAll } =
      await mixedCluster(context, release)
    await Promise.all(IDS.map((id) => open(id, released)))
    await work()
    await snapshots()
    await open(1, current)
    await work()
    // The nodes compare their hashes every 1,024 entries.
    while (node(1).status().appliedIndex < 1100) await node(2).write('repeat', 1)
    await open(2, current, 'an empty disk')
    await work()
    await snapshots()
    assert.deepEqual(
      IDS.map((id) => node(id).status().diverged),
      [false, false, false],
    )
    await node(3).backup(join(folder, 'released.gz'))
    await open(3, current)
    await node(3).backup(join(folder, 'current.gz'))
    const backedUp = await node(3).read((items) => items.length)
    await work()
    await open(1, released)
    await open(3, released, 'another empty disk')
    await work()
    await closeAll()

    for (const [library, file] of [
      [current, 'released.gz'],
      [released, 'current.gz'],
    ] as const) {
      const options = {
        id: 1,
        peers: { 1: peers[1] ?? '' },
        dataDir: join(folder, `${file}.data`),
        machine,
      }
      await library.restoreBackup(join(folder, file), options)
      nodes.set(1, await library.openRaft(options))
      assert.equal(await node(1).read((items) => items.length), backedUp)
      await node(1).close()
    }
  })
}

for (const release of PEER_RELEASES) {
  test(`a node of ${release} takes the snapshot of a close, and after the upgrade the order of keys does not count`, {
    skip,
  }, async (context) => {
    const { released, node, lines, start, open, work, snapshots } = await mixedCluster(
      context,
      release,
    )
    const compare = async (): Promise<void> => {
      const end = node(1).status().appliedIndex + 1100
      while (node(1).status().appliedIndex < end)
        await Promise.all(IDS.map((id) => node(id).write('repeat', 1)))
      for (const id of IDS) await node(id).ready()
      assert.deepEqual(
        lines.filter((line) => line.includes('DIVERGED')),
        [],
      )
    }
    await Promise.all(IDS.map((id) => open(id, released)))
    await work()
    await snapshots()
    for (const id of [1, 2]) await open(id, current)
    await node(1).write('draft')
    for (const id of [1, 2]) {
      await node(id).close({ snapshot: true })
      await open(id, current)
    }
    await start(3, released, 'empty', true)
    await node(3).ready()
    assert.deepEqual(await node(3).read((items) => items.at(-1)), {
      seats: Number.POSITIVE_INFINITY,
    })
    await compare()

    await open(3, current, 'empty')
    await node(1).write('draft')
    await node(1).close({ snapshot: true })
    await open(1, current)
    await node(1).write('assign')
    await compare()
  })
}

for (const release of SAMPLE) {
  test(`votelab/raft opens the disks and a backup of ${release}`, { skip }, async (context) => {
    const { released, folder, peers, nodes, node, open, work, snapshots, closeAll } =
      await mixedCluster(context, release)
    await Promise.all(IDS.map((id) => open(id, released)))
    await work()
    await snapshots()
    await node(1).backup(join(folder, 'backup.gz'))
    await work()
    await closeAll()
    await Promise.all(IDS.map((id) => open(id, current)))
    await work()
    await closeAll()

    const dataDir = join(folder, 'restored')
    const options = { id: 1, peers: { 1: peers[1] ?? '' }, dataDir, machine }
    await current.restoreBackup(join(folder, 'backup.gz'), options)
    nodes.set(1, await current.openRaft(options))
    assert.deepEqual(await node(1).read((items) => items), [0, 1, 2])
  })
}

for (const hasSnapshots of [false, true]) {
  test(`a node whose disk of c5c72d9b names no members rejoins, ${hasSnapshots ? 'after' : 'before'} a snapshot`, {
    skip,
    timeout: 300_000,
  }, async (context) => {
    const { released, nodes, node, lines, start, open, work, snapshots, closeAll } =
      await mixedCluster(context, 'c5c72d9b')
    await Promise.all(IDS.map((id) => open(id, released)))
    await work()
    lines.length = 0
    await start(3, released, 'empty', true)
    await eventually('it votes', (see) =>
      see(lines).some((line) => /Node 3 hears that Node 3 caught up/.test(line)),
    )
    if (hasSnapshots) await snapshots()
    assert.deepEqual(node(3).status().members, [])
    await closeAll()
    await start(3, current, 'empty', true)
    await Promise.all([1, 2].map((id) => open(id, current)))
    await node(3).ready()
    const leader = node(3).status().leader ?? 1
    await node(leader).close()
    nodes.delete(leader)
    await work()
  })
}
