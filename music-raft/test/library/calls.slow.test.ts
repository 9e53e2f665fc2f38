import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { concurrency } from '../../../test/runner/budget.ts'
import { eventually } from '../../../test/support/child.ts'
import { MAX_BATCH_BYTES, MAX_WAITING_CALLS } from '../../library/calls/call-queue.ts'
import { defineMachine, RaftError } from '../../library/index.ts'
import { Cluster } from './cluster.ts'

const list = defineMachine({
  name: 'list',
  initial: (): unknown[] => [],
  commands: {
    append: (items, item: unknown) => items.push(item),
    'any name, ünd long enough': (items) => items,
    typeOf: (_items, input: unknown) => [typeof input, new Date(0), undefined],
    repeat: (_items, times: number) => '€'.repeat(times),
    measure: (_items, text: string) => text.length,
    nothing: () => undefined,
    appendAndThrow(items, item: string) {
      items.push(item)
      throw new RangeError(`no room for ${item}`)
    },
    throwNoText() {
      throw Object.create(null)
    },
    returnBigInt: () => 1n,
    returnPromise: () => Promise.reject(new Error('later')),
  },
  save: (items) => items,
  load: (rows) => rows,
})
const NO_EFFECT = { name: 'RaftError', code: 'NO_EFFECT' }
const numbers = (count: number) => Array.from({ length: count }, (_, at) => at)

test('the library’s API works with three nodes in one process', async (context) => {
  const cluster = await Cluster.start(context, list, 3)
  const both = [await cluster.leader(), await cluster.follower()] as const
  const length = () => cluster.node(1).read((items) => items.length)

  await context.test('a write on any node is seen by the next read on every node', async () => {
    for (const writer of cluster.nodes) {
      const count = await writer.write('append', 'x')
      const seen = await Promise.all(cluster.nodes.map((node) => node.read((it) => it.length)))
      assert.deepEqual(seen, [count, count, count])
    }
  })

  await context.test('inputs and results are JSON, on the leader too', async () => {
    for (const node of both) {
      const asJson = ['string', '1970-01-01T00:00:00.000Z', null]
      assert.deepEqual(await node.write('typeOf', new Date()), asJson)
      assert.equal(await node.write('nothing'), undefined)
      const input = { changed: false }
      const written = node.write('append', input)
      input.changed = true
      await written
      const result = await node.write('any name, ünd long enough')
      assert.deepEqual(result.pop(), { changed: false })
      assert.deepEqual(await node.read((items) => items.at(-1)), { changed: false })
    }
  })

  await context.test(
    'a command that throws rejects only its write, and its changes stay',
    async () => {
      for (const node of both) {
        const before = await length()
        const [first, thrown, last] = await Promise.allSettled([
          node.write('append', 'a'),
          node.write('appendAndThrow', 'b'),
          node.write('append', 'c'),
        ])
        assert.deepEqual(first, { status: 'fulfilled', value: before + 1 })
        assert.deepEqual(last, { status: 'fulfilled', value: before + 3 })
        assert(thrown.status === 'rejected' && thrown.reason instanceof RaftError)
        assert.equal(thrown.reason.code, 'COMMAND_THREW')
        assert.match(thrown.reason.message, /"appendAndThrow" threw: no room for b$/)
        for (const name of ['throwNoText', 'returnBigInt', 'returnPromise'] as const) {
          await assert.rejects(node.write(name), { code: 'COMMAND_THREW' })
        }
      }
      for (const node of cluster.nodes) {
        assert.deepEqual(await node.read((items) => items.slice(-3)), ['a', 'b', 'c'])
      }
    },
  )

  await context.test(
    'a wrong call has no effect, and a query that throws rejects its read',
    async () => {
      const [node] = both
      const before = await length()
      const loop: unknown[] = []
      loop.push(loop)
      await assert.rejects(node.write('append', loop), NO_EFFECT)
      await assert.rejects(node.write('append', 1n), NO_EFFECT)
      for (const name of ['missing', 'constructor', undefined]) {
        await assert.rejects(node.write(name as 'nothing'), NO_EFFECT)
      }
      await assert.rejects(node.read('length' as never), NO_EFFECT)
      const failing = node.read(() => assert.fail('mine'))
      const [, after] = await Promise.all([
        assert.rejects(failing, /mine/),
        node.read((it) => it.length),
      ])
      assert.equal(after, before)
    },
  )

  await context.test('the largest write is taken, and one more byte is not', async () => {
    const room = MAX_BATCH_BYTES - '["measure",""]'.length
    for (const node of both) {
      const writes = [room, 1, room].map((size) => node.write('measure', 'x'.repeat(size)))
      assert.deepEqual(await Promise.all(writes), [room, 1, room])
      await assert.rejects(node.write('measure', 'x'.repeat(room + 1)), NO_EFFECT)
    }
  })

  await context.test('results may be larger than a message between nodes', async () => {
    for (const node of both) {
      const sizes = [2_000_000, 1, 500_000]
      const texts = await Promise.all(sizes.map((size) => node.write('repeat', size)))
      assert(texts.every((text, at) => text === '€'.repeat(sizes[at] ?? 0)))
    }
  })

  await context.test(
    'as many writes as may wait take effect in their order, and one more is refused',
    async () => {
      const [, node] = both
      const before = await length()
      const writes = numbers(MAX_WAITING_CALLS).map((at) => node.write('append', at))
      await assert.rejects(node.write('append', 'one more'), NO_EFFECT)
      assert((await Promise.all(writes)).every((count, at) => count === before + at + 1))
      assert.equal(await length(), before + MAX_WAITING_CALLS)
    },
  )

  await context.test('status', async () => {
    const [leader, follower] = [
      (await cluster.leader()).status(),
      (await cluster.follower()).status(),
    ]
    assert.deepEqual(follower, {
      id: follower.id,
      role: 'follower',
      leader: leader.id,
      term: leader.term,
      ready: true,
      appliedIndex: follower.appliedIndex,
      commitIndex: follower.commitIndex,
      lastIndex: follower.lastIndex,
      snapshotIndex: 0,
      members: cluster.ids.map((id) => ({ id, address: cluster.peers[id], voter: true })),
      diverged: false,
    })
    assert(leader.appliedIndex > 100)
  })
})

describe('when nodes stop', { concurrency }, () => {
  test('library: each write takes effect exactly once while successive leaders are shut down', async (context) => {
    const cluster = await Cluster.start(context, list, 3)
    for (let round = 0; round < 2; round++) {
      const [leader, writer] = [await cluster.leader(), await cluster.follower()]
      let count = await writer.read((items) => items.length)
      let isClosed = false
      const closed = leader.close().then(() => {
        isClosed = true
      })
      while (!isClosed) assert.equal(await writer.write('append', round), ++count)
      await closed
      assert.equal(await writer.write('append', round), count + 1)
      await (await cluster.open(leader.status().id)).ready()
    }
  })

  test('library: close() finishes earlier writes, rejects later ones, and releases the disk and the port', async (context) => {
    const cluster = await Cluster.plan(context, list, 1)
    const node = await cluster.open(1)
    await node.ready()
    const [count] = await Promise.all([node.write('append', 'last'), node.close(), node.close()])
    assert.equal(count, 1)
    await node.stopped
    assert.deepEqual([node.status().role, node.status().ready], ['stopped', false])
    for (const call of [
      node.ready(),
      node.write('nothing'),
      node.read(() => 1),
      node.removeMember(1),
    ]) {
      await assert.rejects(call, { ...NO_EFFECT, message: 'The node is closed.' })
    }
    assert.deepEqual(await (await cluster.open(1)).read((items) => items), ['last'])
  })

  test('library: without a majority, a write that the leader accepted fails with OUTCOME_UNKNOWN, and later calls with NO_EFFECT', async (context) => {
    const cluster = await Cluster.start(context, list, 3)
    const leader = await cluster.leader()
    const others = cluster.nodes.filter((node) => node !== leader)
    await Promise.all(others.map((node) => node.close()))
    const unknown = assert.rejects(leader.write('append', 'maybe'), { code: 'OUTCOME_UNKNOWN' })
    await eventually('the leader steps down', (see) => see(leader.status()).role !== 'leader')
    const read = assert.rejects(
      leader.read(() => 1),
      NO_EFFECT,
    )
    await Promise.all([unknown, read, assert.rejects(leader.write('append', 'never'), NO_EFFECT)])

    const ready = leader.ready()
    await Promise.all(others.map((node) => cluster.open(node.status().id)))
    await ready
    await leader.write('append', 'again')
    assert.match((await leader.read((items) => items)).join(), /^(maybe,)?again$/)
  })

  test('library: close() fails the calls that are waiting for a cluster to form', async (context) => {
    const node = await (await Cluster.plan(context, list, 3)).open(1)
    const calls = [node.ready(), node.write('nothing'), node.read(() => 1)]
    await Promise.all([...calls.map((call) => assert.rejects(call, NO_EFFECT)), node.close()])
  })
})
