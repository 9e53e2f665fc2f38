import assert from 'node:assert/strict'
import { after, before, describe, test } from 'node:test'
import { LONG_TIMEOUTS, RaftCluster } from './cluster.ts'
import { commandLine } from './programs.ts'

describe('the command line while nodes are hung or down', { timeout: 300_000 }, () => {
  let cluster: RaftCluster
  before(async () => {
    // As shipped, an attempt of the command line ends before a read has waited for two elections.
    cluster = await RaftCluster.start({ env: LONG_TIMEOUTS })
  })
  after(() => cluster.stop())

  const cli = (...words: string[]) => commandLine(cluster.nodes, ...words)

  test('if the first endpoint hangs, every command still finishes in three seconds', async () => {
    const leader = await cluster.leader()
    const [first] = cluster.nodes
    assert(first !== undefined)
    if (leader === first) {
      await cli('transfer', '--to', '2')
      await cluster.leader(cluster.nodes.slice(1))
    }
    first.child.signal('SIGSTOP')
    for (const words of [['add', '--id', 'a'], ['queue'], ['vote', '--id', 'a', '--up', 'true']]) {
      const { code, stderr } = await cli(...words, '--timeout', '3')
      assert.equal(code, 0, `${words.join(' ')}: ${stderr}`)
    }
    first.child.signal('SIGCONT')
  })

  test('with three of five nodes down, CLI reads and writes report that there is no leader', async () => {
    await cluster.leader()
    for (const { child } of cluster.nodes.slice(0, 3)) await child.end('SIGKILL')
    const read = await cli('queue', '--timeout', '8')
    assert.equal(read.code, 1)
    assert.match(read.stderr, /No Leader Elected Yet/)
    const write = await cli('add', '--id', 'b', '--timeout', '8')
    assert.match(write.stdout, /^AddTrack response: message: "No Leader Elected Yet"$/m)
  })
})
