import assert from 'node:assert/strict'
import { describe, type TestContext, test } from 'node:test'
import { status } from '@grpc/grpc-js'
import { eventually } from '../../../test/support/child.ts'
import { listedTrack } from '../../queue/test/tracks.ts'
import { run } from '../program.ts'
import type { NodeStatus } from '../status.ts'
import { FakeCluster, FakeTerminal } from '../test/fake-cluster.ts'

/** A read that is retried for this long does not fail during a test. */
const NEVER = ['--timeout', '600']
const NO_LEADER = { code: status.UNAVAILABLE, details: 'no leader', error: 'NO_LEADER' }

/** Five nodes with one song, and what `watch` shows of them, as `1245 a`: the nodes that answer, and the queue. */
async function watched(t: TestContext) {
  const cluster = await FakeCluster.start(5)
  const stop = new AbortController()
  const terminal = new FakeTerminal(cluster, stop.signal)
  t.after(() => {
    stop.abort()
    cluster.stop()
  })
  const add = (id: string) => cluster.tracks.push(listedTrack({ id }))
  add('a')
  const views = () =>
    (terminal.stdout.match(/.+/g) ?? []).map((line) => {
      const { nodes, queue } = JSON.parse(line)
      const alive = nodes.map((node: NodeStatus) => node.status?.id ?? '').join('')
      return `${alive} ${queue?.queue.map(({ id }: { id: string }) => id).join('') ?? 'failed'}`
    })
  return {
    cluster,
    add,
    views,
    terminal,
    interrupt: () => stop.abort(),
    watch: (...words: string[]) =>
      run(['watch', '--json', '--interval', '10ms', ...words], terminal.environment, terminal),
    shows: (view: string) => eventually(view, (see) => see(views()).at(-1) === view, 30_000),
    /** Resolves when a read has been refused. */
    loseLeader: async () => {
      const from = cluster.seen.length
      cluster.leader = 0
      cluster.behave = ({ rpc }) => (rpc === 'Status' ? 'serve' : NO_LEADER)
      await eventually('a read', () => cluster.seen.slice(from).some(({ rpc }) => rpc !== 'Status'))
    },
    elect: (node: number) => {
      cluster.leader = node
      cluster.behave = () => 'serve'
    },
  }
}

describe('music-queue watch', { concurrency: true }, () => {
  test('without a leader it shows each node that dies, and keeps the queue until a leader is elected', async (t) => {
    const { cluster, watch, shows, views, loseLeader, elect, add } = await watched(t)
    void watch(...NEVER)
    await shows('12345 a')
    await loseLeader()
    for (const node of [1, 2, 3]) cluster.kill(node)
    await shows('45 a')
    cluster.kill(4)
    await shows('5 a')
    add('b')
    elect(5)
    await shows('5 ab')
    assert.doesNotMatch(views().join(), /failed/)
  })

  test('a queue that no leader confirms is marked with its age, until one does', async (t) => {
    const { terminal, loseLeader, elect } = await watched(t)
    void run(['watch', '--interval', '10ms', ...NEVER], terminal.environment, terminal)
    const isMarked = () =>
      /Not confirmed: this is the queue of \d+ s ago\.\n#[^#]*$/.test(terminal.stdout)
    await eventually('the queue is shown', () => terminal.stdout.includes('VOTES'))
    assert.equal(isMarked(), false)
    await loseLeader()
    await eventually('it is marked', isMarked)
    elect(2)
    await eventually('the mark goes', () => !isMarked())
  })

  test('the queue goes when a read has failed, and comes back when one succeeds', async (t) => {
    const { watch, shows, loseLeader, elect } = await watched(t)
    void watch('--timeout', '4')
    await shows('12345 a')
    await loseLeader()
    await shows('12345 failed')
    elect(2)
    await shows('12345 a')
  })

  test('if it begins without a leader, it shows the nodes before the read ends, and can be interrupted', async (t) => {
    const { cluster, watch, shows, loseLeader, interrupt } = await watched(t)
    const lost = loseLeader()
    const ended = watch(...NEVER)
    await lost
    await shows('12345 failed')
    cluster.kill(1)
    await shows('2345 failed')
    interrupt()
    assert.equal(await ended, 0)
  })

  test('if every answer of the leader takes two seconds, its status too, every view has the queue', async (t) => {
    const { cluster, watch, shows, views, add } = await watched(t)
    cluster.delays.set(1, 2000)
    void watch(...NEVER)
    await shows('2345 a')
    cluster.kill(5)
    await shows('234 a')
    add('b')
    await shows('234 ab')
    assert.doesNotMatch(views().join(), /failed/)
    assert.ok(cluster.seen.some(({ node, rpc }) => node === 1 && rpc === 'GetQueue'))
  })

  test('--count gives one view for each read, with the status after that read', async (t) => {
    const { cluster, watch, views, loseLeader } = await watched(t)
    const lost = loseLeader()
    const ended = watch('--count', '1', '--timeout', '6')
    await lost
    await eventually('the read is retried', () => cluster.seen.length > 20)
    cluster.kill(4)
    assert.equal(await ended, 0)
    assert.deepEqual(views(), ['1235 failed'])
  })

  test('--count waits for a slow leader', async (t) => {
    const { cluster, watch, views, shows, add } = await watched(t)
    cluster.delays.set(1, 2000)
    const ended = watch('--count', '2', ...NEVER)
    await shows('2345 a')
    add('b')
    assert.equal(await ended, 0)
    assert.deepEqual(views(), ['2345 a', '2345 ab'])
  })
})
