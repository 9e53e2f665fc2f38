import assert from 'node:assert/strict'
import { test } from 'node:test'
import { toText } from '../../common/sequence/text.ts'
import { foundIn } from '../../common/sequence/trace.ts'
import type { RaftTraceEvent } from '../../music-raft/diagram/events.ts'
import { raftSequence } from '../../music-raft/diagram/sequence.ts'
import { LONG_TIMEOUTS, type Node, RaftCluster } from '../../music-raft/test/cluster.ts'
import type { PictureTraceEvent } from '../../picture-2pc/diagram/events.ts'
import { pictureSequence } from '../../picture-2pc/diagram/sequence.ts'
import { PictureCluster, SHIPPED } from '../../picture-2pc/test/cluster.ts'
import { eventually } from '../child.ts'
import { build, older } from './builds.ts'

const WITHOUT_TRACES = '2521509a'
const skip = build(WITHOUT_TRACES)
const WITH_TRACES = '33c21bcb'
const withTraces = { skip: build(WITH_TRACES) }
const WIDE = 400

async function drawnBy(node: Node, subject: string): Promise<string> {
  const found = foundIn<RaftTraceEvent>((await node.http(`/trace?of=${subject}`)).body)
  return found === null || 'missing' in found ? '' : toText(raftSequence(found), WIDE)
}

test('in a mixed music cluster, diagrams show an older node as unknown, whether it follows or leads', {
  skip,
}, async () => {
  await using cluster = await RaftCluster.create({ size: 3, env: LONG_TIMEOUTS })
  const [old, fresh] = [cluster.node(1), cluster.node(2)]
  const before = older(WITHOUT_TRACES, 'music-raft/server/main.js', old.child)
  for (const child of [before, fresh.child, cluster.node(3).child]) child.start()
  for (const to of [fresh, old]) {
    await eventually(`node ${to.id} leads`, async (see) => {
      const { leaderId } = see(await fresh.status().catch(() => ({ leaderId: 0 })))
      if (leaderId === to.id) return see(await to.http('/readyz')).status === 200
      if (leaderId === 0) return false
      const transfer = cluster.node(leaderId).call('admin', 'TransferLeadership', { to: to.id })
      return transfer.then(
        () => false,
        (error) => !see(error),
      )
    })
    await fresh.add(`song-${to.id}`)
    await eventually('both new nodes have applied it', async (see) => {
      const text = see(await drawnBy(fresh, 'write'))
      return text.includes(`song-${to.id}`) && text.split('applies').length - 1 === 2
    })
    const [election, write] = [await drawnBy(fresh, 'election'), await drawnBy(fresh, 'write')]
    assert.match(election, new RegExp(`Node ${to.id} wins`))
    // An older leader does not tell the follower which entry the forwarded call has become.
    const ofOld = /sending unknown.*The client's call is unknown/s
    assert.match(write, to === old ? ofOld : /AddTrack.*arrival unknown.*Answer · OK/s)
    for (const text of [election, write]) {
      assert.match(text, /Node 1 runs a release that keeps no events/)
      assert.doesNotMatch(text, /[23] (runs?|do(es)? not answer|ha(s|ve) kept no)/)
    }
  }
})

test('in a mixed picture cluster, the diagram of a delete shows an older participant as unknown', {
  skip,
}, async () => {
  await using cluster = await PictureCluster.create()
  const [old, ...others] = cluster.participants
  assert(old !== undefined)
  const before = older(WITHOUT_TRACES, SHIPPED.participantMain, old)
  for (const child of [before, ...others, cluster.coordinator]) child.start()
  await cluster.ready()
  await cluster.upload('demo.png', 'bytes')
  assert.equal((await cluster.deleteEverywhere('demo.png')).status, 200)
  const found = foundIn<PictureTraceEvent>((await cluster.get('/trace?of=transaction')).body)
  assert(found !== null && !('missing' in found))
  const text = toText(pictureSequence(found), WIDE)
  assert.match(text, /delete demo.png, committed/)
  assert.match(text, /VoteRequest.*arrival unknown.*VoteCommit.*sending unknown/s)
  assert.match(text, new RegExp(`${old.name} runs a release that keeps no events`))
  assert.equal(text.split('forces “prepare”').length - 1, 2)
  await before.end()
})

test(
  'with a music node of the first release that keeps events, both builds give whole traces',
  withTraces,
  async () => {
    await using cluster = await RaftCluster.create({ size: 3, env: LONG_TIMEOUTS })
    const [old, fresh] = [cluster.node(1), cluster.node(2)]
    const before = older(WITH_TRACES, 'music-raft/server/main.js', old.child)
    for (const child of [before, fresh.child, cluster.node(3).child]) child.start()
    for (const node of [old, fresh, cluster.node(3)]) {
      await eventually(
        'it is ready',
        async (see) => see(await node.http('/readyz').catch(() => null))?.status === 200,
      )
    }
    for (const called of [old, fresh]) {
      await called.add(`song-${called.id}`)
      for (const asked of [old, fresh]) {
        const whole = new RegExp(`AddTrack “[^”]*song-${called.id}.*(applies.*){3}`, 's')
        await eventually('all have applied it', async (see) =>
          whole.test(see(await drawnBy(asked, 'write'))),
        )
        assert.match(await drawnBy(asked, 'election'), /wins: leader/)
      }
    }
    await before.end()
  },
)

test('with a participant of that release, a delete is drawn whole', withTraces, async () => {
  await using cluster = await PictureCluster.create()
  const [old, ...others] = cluster.participants
  assert(old !== undefined)
  const before = older(WITH_TRACES, SHIPPED.participantMain, old)
  for (const child of [before, ...others, cluster.coordinator]) child.start()
  await cluster.ready()
  await cluster.upload('demo.png', 'bytes')
  await cluster.deleteEverywhere('demo.png')
  const found = foundIn<PictureTraceEvent>((await cluster.get('/trace?of=transaction')).body)
  assert(found !== null && !('missing' in found))
  const text = toText(pictureSequence(found), WIDE)
  assert.match(text, /delete demo.png, committed.*(forces “prepare”.*){3}/s)
  assert.doesNotMatch(text, /unknown/)
  await before.end()
})
