import assert from 'node:assert/strict'
import { join } from 'node:path'
import { test } from 'node:test'
import { setTimeout as sleep } from 'node:timers/promises'
import { Random } from '../../../lab/world/random.ts'
import { Child, eventually } from '../../../test/support/child.ts'
import { temporaryFolder } from '../../../test/support/leftovers.ts'
import { freePorts } from '../../../test/support/ports.ts'
import { TIMEOUT_MS } from '../../library/calls/call-queue.ts'
import { defineMachine, type NodeOf, restoreBackup } from '../../library/index.ts'
import { sample } from '../../library/test/values.ts'
import { Cluster } from './cluster.ts'

const FILLER = 'f'.repeat(990_000)
/** With so many writes of the filler, a snapshot is due. */
const DUE = 35

const list = defineMachine({
  name: 'list',
  initial: (): unknown[] => [],
  commands: {
    push: (items, item: unknown) => items.push(item),
    pushSet: (items, item: string) => items.push({ tags: new Set([item]) }),
    pop: (items) => void items.pop(),
    fill: (_items, _filler: string) => undefined,
  },
  save: (items): Iterable<unknown> => items,
  load: (rows) => rows,
})

async function fill(node: NodeOf<typeof list>, writes: number): Promise<void> {
  for (let at = 0; at < writes; at += 1) await node.write('fill', FILLER)
}

test('library: after a restart or a restore from backup, each randomly generated value that was accepted reads back as JSON.parse(JSON.stringify(value))', async (context) => {
  const cluster = await Cluster.start(context, list, 1)
  const samples = Array.from({ length: 300 }, (_, at) => sample(new Random(at + 1, 'value'), 0.2))
  const pushAll = () =>
    Promise.allSettled(samples.map(({ value }) => cluster.node(1).write('push', value)))
  await pushAll()
  await fill(cluster.node(1), DUE)
  await cluster.logs(/took a snapshot/)
  await pushAll()
  await cluster.close()
  const accepted = samples.filter(({ dropped, isNulled }) => dropped === null && !isNulled)
  const expected = [...accepted, ...accepted].map(({ json }) => json)
  assert.deepEqual(await (await cluster.open(1)).read((items) => items), expected)

  const file = join(cluster.folder, 'backup')
  await cluster.node(1).backup(file)
  const fresh = await Cluster.plan(context, list, 1)
  await restoreBackup(file, fresh.options(1))
  assert.deepEqual(await (await fresh.open(1)).read((items) => items), expected)
})

test('library: if the state contains a Set, which JSON cannot hold, snapshots and backups fail, but the log still restores the state', async (context) => {
  const cluster = await Cluster.start(context, list, 1)
  const file = join(cluster.folder, 'backup')
  await cluster.node(1).write('pushSet', 'kept')
  await assert.rejects(cluster.node(1).backup(file), /No backup.*row 1: row\.tags is a Set/)
  await fill(cluster.node(1), 2 * DUE + 5)
  await cluster.logs(/error no snapshot was taken.*row\.tags is a Set/)
  await cluster.close()
  const node = await cluster.open(1)
  assert.deepEqual(await node.read((items) => items), [{ tags: new Set(['kept']) }])
  await node.write('pop')
  await node.backup(file)
  await cluster.logs(/took a snapshot/)
})

test('library: an initial state that JSON cannot hold is logged, and the node runs', async (context) => {
  const cluster = await Cluster.plan(
    context,
    { ...list, initial: () => [{ a: new Map() }] } as typeof list,
    1,
  )
  const node = await cluster.open(1)
  assert.equal(cluster.linesWith(/error .*initial state.*row\.a is a Map/).length, 1)
  assert.equal(await node.write('push', 1), 2)
})

test('library: large command results all reach their callers without exhausting the heap', async () => {
  const addresses = (await freePorts(3)).map((port) => `127.0.0.1:${port}`)
  const env = { NODE_OPTIONS: '--max-old-space-size=128' }
  const child = new Child('host', 'music-raft/test/library/large-results-main.js', env)
  child.start({}, undefined, [temporaryFolder('results-'), ...addresses])
  assert.deepEqual(await child.exit, { code: 0, signal: null }, child.lines.join('\n'))
})

test('library: while the leader is busy serializing a snapshot or backup, another node takes over and writes succeed', async (context) => {
  /** The `save` of this node goes on until that is changed. */
  let slow = 0
  let isSaving = false
  const machineOf = (id: number) => ({
    ...list,
    *save(items: unknown[]) {
      yield items.length
      const until = performance.now() + 120_000 // also if the test has failed
      while (slow === id && performance.now() < until) {
        isSaving = true
        Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 0.05)
        yield 'a row that is slow to make'
      }
      yield items.length
    },
    load: (rows: unknown[]) => {
      assert.equal(rows.at(-1), rows[0], 'the state has changed during save')
      return Array(Number(rows[0])).fill(0)
    },
  })
  const cluster = await Cluster.plan(context, list, 3)
  await cluster.openAll((id) => ({ machine: machineOf(id) }))
  cluster.lines.length = 0
  const file = join(cluster.folder, 'backup')
  const fillUntilSaving = async (node: NodeOf<typeof list>) => {
    while (!isSaving) await fill(node, 1)
  }
  let length = 0
  for (const begin of [
    (node: NodeOf<typeof list>) => fillUntilSaving(node),
    (node: NodeOf<typeof list>) => node.backup(file),
  ]) {
    const leader = await cluster.leader()
    slow = leader.status().id
    isSaving = false
    const begun = begin(leader)
    await eventually('the leader saves', () => isSaving)
    for (const node of [leader, ...cluster.nodes])
      assert.equal(await node.write('push', 0), ++length)
    assert.notEqual(leader.status().role, 'leader')
    assert.equal(await (await cluster.leader()).read((items) => items.length), length)
    const waiting = leader.read((items) => items.length)
    assert((await leader.read((items) => items.length, { stale: true })) < length)
    slow = 0
    assert.equal(await waiting, length)
    await begun
  }
  assert.deepEqual(cluster.linesWith(/Election Timeout/), [])
  await restoreBackup(file, {
    ...(await Cluster.plan(context, list, 1)).options(1),
    machine: machineOf(1),
  })
  await cluster.close()
  await cluster.openAll((id) => ({ machine: machineOf(id) }))
  for (const node of cluster.nodes) assert.equal(await node.read((items) => items.length), length)
})

test('library: in a one-node cluster, reads and writes wait for a slow backup to finish instead of timing out', async (context) => {
  let until = 0
  function* save() {
    while (performance.now() < until) {
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 0.1)
      yield 0
    }
  }
  const cluster = await Cluster.start(context, { ...list, save }, 1)
  const node = cluster.node(1)
  until = performance.now() + TIMEOUT_MS + 4000
  const backup = node.backup(join(cluster.folder, 'backup'))
  await sleep(500)
  const write = node.write('push', 0)
  await sleep(100)
  const read = node.read(() => 'read')
  assert.deepEqual(await Promise.all([write, read, backup]), [1, 'read', undefined])
})
