import assert from 'node:assert/strict'
import { readdir, readFile, rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { describe, test } from 'node:test'
import { setTimeout as sleep } from 'node:timers/promises'
import { SEGMENT_HEADER_BYTES } from '../../common/record-log/segment.ts'
import { eventually } from '../../test/support/child.ts'
import { Client } from './client.ts'
import { RaftCluster } from './cluster.ts'

/** Makes a node one of the next build, whose log entries for ADD are of a new kind, QUEUE. */
const NEXT_BUILD = { NODE_OPTIONS: `--import=${new URL('next-build.js', import.meta.url)}` }
const isNewEntry = (line: string) => line.includes('cmd=QUEUE')

describe('restarts', { timeout: 180_000 }, () => {
  test('a rolling upgrade under load loses no write, and new log entry types are used only once every node is upgraded', async () => {
    await using cluster = await RaftCluster.start({ size: 3 })
    const clients = Array.from({ length: 4 }, () => new Client(cluster))
    let rolling = true
    let count = 0
    const writing = Promise.all(
      clients.map(async (client, place) => {
        const written: string[] = []
        for (let i = 0; rolling; i += 1) {
          await client.add(`c${place}-${i}`)
          written.push(`c${place}-${i}`)
          count += 1
          await sleep(50)
        }
        return written
      }),
    )
    const usesNew = () => cluster.nodes.some(({ child }) => child.lines.some(isNewEntry))
    for (const node of cluster.nodes) {
      assert.equal(usesNew(), false, `a new kind of entry was used before Node ${node.id} knew it`)
      const wasLeader = (await node.status()).role === 'leader'
      const from = node.child.lines.length
      const { code } = await node.child.end('SIGTERM')
      assert.equal(code, 0)
      if (wasLeader) await node.child.line(/hands leadership to Node/, { from })
      node.child.start(NEXT_BUILD)
      await eventually('it is ready again', async (see) => {
        return see(await node.http('/readyz').catch(() => null))?.status === 200
      })
    }
    await eventually('the new kind of entry is used', usesNew)
    rolling = false
    const written = (await writing).flat()
    assert.equal(written.length, count)
    await cluster.leader()
    await cluster.agree()
    const queued = await cluster.node(1).ids()
    assert.deepEqual(queued.toSorted(), written.toSorted(), 'each once, none lost')
    const gap = Math.max(...clients.map(({ longestMs }) => longestMs))
    console.log(`longest write in a rolling upgrade: ${gap.toFixed(0)} ms, ${count} writes`)

    const back = cluster.node(1).child
    await back.end('SIGTERM')
    back.start({ NODE_OPTIONS: '' })
    await back.line(/written by a newer build, nothing was changed.* entries of the kind QUEUE/)
  })

  test('a node that was away catches up by snapshot, and restarts from it', async () => {
    const env = { SNAPSHOT_ENTRIES: '40' }
    await using cluster = await RaftCluster.start({ size: 3, env })
    const leader = await cluster.leader()
    const [away, other] = cluster.followers(leader)
    assert(away !== undefined && other !== undefined)
    await away.child.end('SIGKILL')
    const ids = Array.from({ length: 150 }, (_, i) => `while-away-${i}`)
    for (const id of ids) assert.equal((await leader.add(id)).message, 'Queued by Leader')
    await leader.child.line(/took a snapshot up to log\[\d+\]; the log begins at \d{2,}/)
    away.child.start()
    await away.child.line(/installs the snapshot up to log\[\d+\]/)
    await cluster.agree()
    assert.deepEqual(await away.ids(), ids)
    assert((await away.status()).snapshotIndex > 0)
    await away.child.end('SIGKILL')
    away.child.start()
    await cluster.leader()
    await cluster.agree()
    assert.deepEqual(await away.ids(), ids)
  })

  // A follower that receives a damaged snapshot stops, because it takes its own disk for damaged.
  test('a damaged snapshot on the leader is reported and replaced, and stops no node', async () => {
    await using cluster = await RaftCluster.start({ size: 3, env: { SNAPSHOT_ENTRIES: '40' } })
    const leader = await cluster.leader()
    const [away] = cluster.followers(leader)
    assert(away !== undefined)
    const ids = Array.from({ length: 60 }, (_, i) => `t${i}`)
    for (const id of ids) await leader.add(id)
    await leader.child.line(/took a snapshot up to/)
    await away.child.end('SIGKILL')
    await rm(away.dataDir, { recursive: true })
    const path = join(leader.dataFolder, 'snapshot')
    const bytes = await readFile(path)
    bytes[bytes.length - 9] = (bytes.at(-9) ?? 0) ^ 1
    await writeFile(path, bytes)
    away.child.start()
    await leader.child.line(/snapshot on this disk is damaged: a new one takes its place/)
    await cluster.agree()
    assert.deepEqual(await away.ids(), ids)
  })

  test('three of five nodes bootstrap the cluster, and the others join as they start', async () => {
    await using cluster = await RaftCluster.create()
    const [a, b, c, d, e] = cluster.nodes
    assert(a && b && c && d && e)
    a.child.start()
    assert.equal((await eventuallyAnswers(a)).message, 'No Leader Elected Yet')
    for (const { child } of [b, c]) child.start()
    await cluster.leader([a, b, c])
    assert.equal((await a.add('early')).message, 'Queued by Leader')
    for (const { child } of [d, e]) child.start()
    await cluster.leader()
    await cluster.agree()
    const ids = await Promise.all(
      cluster.nodes.map(async (node) => (await node.status()).clusterId),
    )
    assert.equal(new Set(ids).size, 1)
    assert.deepEqual(await e.ids(), ['early'])
  })

  test('a single-node cluster keeps its acknowledged writes across a restart', async () => {
    await using cluster = await RaftCluster.start({ size: 1 })
    const node = cluster.node(1)
    await node.add('a')
    await node.child.end('SIGKILL')
    node.child.start()
    await cluster.leader()
    assert.deepEqual(await node.ids(), ['a'])
    assert.equal((await node.child.end('SIGTERM')).code, 0)
  })

  test('a node with a damaged log refuses to start and says what to do', async () => {
    await using cluster = await RaftCluster.start({ size: 1 })
    const node = cluster.node(1)
    for (let i = 0; i < 5; i += 1) await node.add(`t${i}`)
    await node.child.end('SIGKILL')
    const segment = (await readdir(node.dataFolder)).find((name) => /^\d+\.log$/.test(name))
    assert(segment !== undefined)
    const path = join(node.dataFolder, segment)
    const bytes = await readFile(path)
    const at = SEGMENT_HEADER_BYTES + 40 // in the first of several batches
    bytes[at] = (bytes[at] ?? 0) ^ 1
    await writeFile(path, bytes)
    node.child.start()
    assert.equal((await node.child.exit).code, 74)
    await node.child.line(/is damaged.*restore this node from its peers/)
  })
})

async function eventuallyAnswers(node: RaftCluster['nodes'][number]) {
  let answer: { message: string } | null = null
  await eventually('it answers', async (see) => {
    answer = see(await node.add('x').catch(() => null))
    return answer !== null
  })
  assert(answer !== null)
  return answer as { message: string }
}
