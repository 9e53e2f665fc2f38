import assert from 'node:assert/strict'
import { join } from 'node:path'
import { describe, test } from 'node:test'
import { setTimeout as sleep } from 'node:timers/promises'
import { concurrency } from '../../../test/runner/budget.ts'
import { eventually, type See } from '../../../test/support/child.ts'
import { freePort } from '../../../test/support/ports.ts'
import { type NodeOf, type RaftError, type RaftStatus, restoreBackup } from '../../library/index.ts'
import { exampleMachine } from '../../library/test/example.ts'
import { Cluster } from './cluster.ts'

const machine = await exampleMachine()
const ONE = { key: 'n', amount: 1 }
const STALE = { stale: true }
const count = (values: Map<string, unknown>) => values.get('n')

describe('listeners, status, errors and backups in the library’s API', { concurrency }, () => {
  test('library: on every node, an onChange listener gets to see the latest write, even if other listeners throw', async (context) => {
    const cluster = await Cluster.start(context, machine, 3)
    assert.deepEqual(cluster.linesWith(/^\d (warn|error)/), [], 'a start is no trouble')
    const seen = new Map<NodeOf<typeof machine>, unknown>()
    let calls = 0
    const offs = cluster.nodes.map((node) => {
      node.onChange(() => assert.fail('at once'))
      node.onChange(async () => assert.fail('later'))
      return node.onChange(async () => {
        calls += 1
        seen.set(node, await node.read(count, STALE))
      })
    })
    for (let round = 1; round <= 10; round += 1) {
      await Promise.all(cluster.nodes.map((node) => node.write('add', ONE)))
      const hasAll = (see: See) => cluster.nodes.every((node) => see(seen.get(node)) === 3 * round)
      await eventually('all have seen the last write', hasAll)
    }
    await cluster.logs(/error A listener of onChange threw: at once/)
    await cluster.logs(/error A listener of onChange threw: later/)

    const before = calls
    await cluster.node(1).read(count)
    await sleep(300)
    for (const off of offs) off()
    await cluster.node(1).write('add', ONE)
    await Promise.all(cluster.nodes.map((node) => node.read(count)))
    assert.equal(calls, before, 'neither without a change, nor after its end')
    assert.throws(() => cluster.node(1).onChange(1 as never), { code: 'NO_EFFECT', final: true })
    assert.deepEqual(cluster.linesWith(/Applying/), [])
  })

  test('library: onStatus fires only on a new leader, the node’s removal and its shutdown', async (context) => {
    const cluster = await Cluster.start(context, machine, 3)
    const [leader, follower] = [await cluster.leader(), await cluster.follower()]
    const told = new Map(cluster.nodes.map((node) => [node, [] as RaftStatus[]]))
    for (const [node, list] of told) node.onStatus((status) => list.push(status))
    const last = (node: typeof leader) => told.get(node)?.at(-1)
    await follower.write('add', ONE)
    assert.deepEqual([...told.values()].flat(), [])

    const { id } = leader.status()
    await leader.removeMember(id)
    await eventually('another one leads', (see) => {
      const status = see(last(follower))
      return status?.ready === true && status.leader !== id && status.members.length === 2
    })
    await eventually('it knows', (see) =>
      /no member/.test(see(last(leader)?.notReadyBecause ?? '')),
    )
    const waiting = assert.rejects(leader.ready(), { final: true })
    await cluster.logs(new RegExp(`^${id} warn .*no member`))
    await leader.close()
    await waiting
    await eventually('it has stopped', (see) => see(last(leader)?.role) === 'stopped')
  })

  test('library: status() shows the positions in the log and the lag of a follower, and they call no listener', async (context) => {
    const cluster = await Cluster.start(context, machine, 3)
    const [leader, { id }] = [await cluster.leader(), (await cluster.follower()).status()]
    assert.equal(cluster.node(id).status().matchIndex, undefined)
    await cluster.node(id).close({ snapshot: true })
    const closed = cluster.node(id).status()
    let calls = 0
    leader.onStatus(() => (calls += 1))
    for (const _ of [1, 2, 3]) await leader.write('add', ONE)
    const { appliedIndex, commitIndex, lastIndex, snapshotIndex, matchIndex } = leader.status()
    assert(lastIndex >= commitIndex && commitIndex >= appliedIndex)
    assert(appliedIndex >= closed.lastIndex + 3)
    assert.deepEqual([snapshotIndex, Object.keys(matchIndex ?? {})], [0, ['1', '2', '3']])
    assert(lastIndex - (matchIndex?.[id] ?? lastIndex) >= 3)

    await (await cluster.open(id)).ready()
    assert.equal(cluster.node(id).status().snapshotIndex, closed.appliedIndex)
    await eventually('it has no lag', (see) => {
      const now = see(leader.status())
      return now.matchIndex?.[id] === now.lastIndex
    })
    assert.equal(calls, 0)
  })

  test('library: status() reports the new addresses of nodes that have moved', async (context) => {
    const cluster = await Cluster.start(context, machine, 2)
    await cluster.close()
    cluster.peers[2] = `127.0.0.1:${await freePort()}`
    await cluster.openAll()
    for (const node of cluster.nodes) {
      const addresses = node.status().members.map(({ address }) => address)
      assert.deepEqual(addresses, Object.values(cluster.peers))
    }
    await (await cluster.leader()).addMember(2, cluster.peers[2])
  })

  test('library: an error thrown by a command reaches the caller with its stack trace, on any node', async (context) => {
    const cluster = await Cluster.start(context, machine, 3)
    await cluster.node(1).write('put', { key: 'n', value: 'text' })
    for (const node of cluster.nodes) {
      const error = await node.write('add', ONE).catch((thrown: RaftError) => thrown)
      assert.match(
        ((error as RaftError).cause as Error).stack ?? '',
        /^TypeError: only.*\n.*machine\.mjs/,
      )
    }
  })

  test('library: retrying a failed call in a loop does not starve timers', async (context) => {
    const node = (await Cluster.start(context, machine, 1)).node(1)
    const repeat = async (call: () => Promise<unknown>) => {
      let hasTurned = false
      setTimeout(() => {
        hasTurned = true
      })
      for (let times = 0; !hasTurned; times += 1) {
        assert(times < 10_000, `${call} keeps the event loop from turning`)
        await assert.rejects(call, { code: 'NO_EFFECT', final: true })
      }
    }
    await repeat(() => node.write('missing' as 'add', ONE))
    await repeat(() => node.read(1 as never))
    await repeat(() => node.addMember(0, ''))
    await node.close()
    await repeat(() => node.write('add', ONE))
    await repeat(() => node.read(count))
    await repeat(() => node.read(count, STALE))
    await repeat(() => node.ready())
    await repeat(() => node.backup('never'))
    await repeat(() => node.removeMember(1))
  })

  for (const isRestarted of [false, true]) {
    test(`library: a backup of the only survivor of three nodes includes even its uncommitted entries${isRestarted ? ', after a restart' : ''}`, async (context) => {
      const cluster = await Cluster.start(context, machine, 3)
      const leader = await cluster.leader()
      const { id } = leader.status()
      for (let sum = 1; sum <= 20; sum += 1) await leader.write('add', ONE)
      await Promise.all(cluster.nodes.filter((node) => node !== leader).map((node) => node.close()))
      // To this node, the entry looks like one that was acknowledged just before its leader died.
      leader.write('add', ONE).catch(() => undefined)
      await sleep(100)
      if (isRestarted) await leader.close()
      const survivor = isRestarted ? await cluster.open(id) : leader

      assert.equal(await survivor.read(count, STALE), 20)
      const file = join(cluster.folder, 'backup')
      await survivor.backup(file, STALE)
      assert.equal(await survivor.read(count, STALE), 20, 'a read shows only what is committed')
      const fresh = await Cluster.plan(context, machine, 1)
      await restoreBackup(file, fresh.options(1))
      assert.equal(await (await fresh.open(1)).read(count), 21)
    })
  }

  test('library: backup() fails on a node that holds no data yet, instead of writing an empty backup', async (context) => {
    const cluster = await Cluster.plan(context, machine, 3)
    const node = await cluster.open(1)
    assert.equal(await node.read(count, STALE), undefined)
    await assert.rejects(node.backup(join(cluster.folder, 'backup'), STALE), /holds no data/)
  })
})
