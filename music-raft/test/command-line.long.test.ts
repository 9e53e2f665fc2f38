import assert from 'node:assert/strict'
import { afterEach, beforeEach, describe, test } from 'node:test'
import { eventually } from '../../test/support/child.ts'
import { LONG_TIMEOUTS, RaftCluster } from './cluster.ts'
import { commandLine } from './programs.ts'

describe('the command line while nodes are hung or down', { timeout: 300_000 }, () => {
  let cluster: RaftCluster
  beforeEach(async () => {
    // As shipped, an attempt of the command line ends before a read has waited for two elections.
    cluster = await RaftCluster.start({ env: LONG_TIMEOUTS })
  })
  afterEach(() => cluster.stop())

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

  // A node refuses a read at once when it has known no leader for an election timeout, here 2.5 s. The followers of a
  // dead leader get there after two timeouts. A surviving leader must first step down, so its follower needs three, and
  // the last attempt within 8 s begins too early for that. So that read has the default of 15 s.
  for (const [fate, leaderId, timeout] of [
    ['is one of them', 1, ['--timeout', '8']],
    ['survives', 5, []],
  ] as const) {
    test(`with three of five nodes down, CLI reads and writes report that there is no leader, if the leader ${fate}`, async () => {
      await eventually(`node ${leaderId} leads`, async (see) => {
        await cli('transfer', '--to', `${leaderId}`)
        return see((await cluster.leader()).id) === leaderId
      })
      for (const { child } of cluster.nodes.slice(0, 3)) await child.end('SIGKILL')
      const read = await cli('queue', ...timeout)
      assert.equal(read.code, 1)
      assert.match(read.stderr, /No Leader Elected Yet/)
      const write = await cli('add', '--id', 'b', '--timeout', '8')
      assert.match(write.stdout, /^AddTrack response: message: "No Leader Elected Yet"$/m)
    })
  }
})
