import assert from 'node:assert/strict'
import { test } from 'node:test'
import { setTimeout as sleep } from 'node:timers/promises'
import { type Recording, readRecording } from '../../../common/recording/format.ts'
import { RaftCluster } from '../../../music-raft/test/cluster.ts'
import { PictureCluster } from '../../../picture-2pc/test/cluster.ts'
import type { Child } from '../../../test/support/child.ts'
import { Lines } from '../../run/lines.ts'
import type { Types } from '../../world/process.ts'
import type { Recording as Replayed } from '../../world/recording.ts'
import { ALL, commit, openCommit, openRaft, raft, repeated } from './shown.ts'

const env = { RECORD: 'test' }
/** The lab aligns the clocks of the nodes by their fastest messages. On a busy machine, even those take a while. */
const SKEW_MS = 300

async function save(url: string, query = ''): Promise<Recording> {
  const get = () => fetch(`${url}/recording${query}`)
  // The server may just have closed the connection of the call before.
  const response = await get().catch(get)
  return readRecording((await response.blob()).stream())
}

/** The times between which something really happened. */
async function timed(work: () => Promise<unknown>): Promise<readonly [number, number]> {
  const from = Date.now() - SKEW_MS
  await work()
  return [from, Date.now() + SKEW_MS]
}

const kill = (child: Child) => timed(() => child.end('SIGKILL'))

function assertStop<T extends Types>(
  seen: Replayed<T>,
  [from, to]: readonly [number, number],
): void {
  const { at, stop } = seen.power[0] ?? assert.fail('no stop')
  assert.ok(
    stop !== undefined && stop.earliest <= to && stop.latest >= from,
    JSON.stringify({ stop, from, to }),
  )
  assert.ok(seen.clockAt(at) >= from, 'it is not shown dead while it lived')
}

test('lab: a replay dates an idle participant’s crash to when it was killed, not to its last recorded activity', async () => {
  await using cluster = await PictureCluster.start({ env })
  const uploaded = await timed(() => cluster.upload('a.png', 'bytes'))
  await sleep(3000)
  const victim = cluster.participant('grpc-node2')
  const killed = await kill(victim)
  await cluster.like('a.png')
  const started = await timed(() => {
    victim.start()
    return cluster.ready()
  })
  const run = openCommit(await save(cluster.url))
  const { recording: seen, why } = repeated(run)
  assert.match(why, ALL)
  assertStop(seen, killed)
  const began = seen.events.find(({ event }) => event.kind === 'began')
  for (const [at = -1, [from, to]] of [
    [began?.at, uploaded],
    [seen.power[1]?.at, started],
  ] as const) {
    assert.ok(seen.clockAt(at) >= from && seen.clockAt(at) <= to)
  }
  const story = new Lines(commit, run).all().map(({ text }) => text)
  assert.match(
    story.join('\n'),
    /Node 2 stopped between \d\d:\d\d:\d\d\.\d and \d\d:\d\d:\d\d\.\d\./,
  )
})

test('lab: the replay of a real cluster’s trace has a caption for each music queue command, and shows the leader’s crash at its real time', async () => {
  await using cluster = await RaftCluster.start({ env })
  const leader = await cluster.leader()
  const tracks = Array.from({ length: 10 }, (_, n) => ({
    id: `id-${n}`,
    title: `Hey, Jude ${n}`,
    artist: 'A',
    duration: 9,
  }))
  await leader.call('queue', 'AddTracks', { tracks })
  await leader.call('queue', 'VoteTrack', { id: 'id-3', up: true })
  await leader.call('queue', 'VoteTrack', { id: 'id-4', up: false })
  await leader.call('queue', 'PlayNext', {})
  await leader.call('queue', 'RemoveTrack', { id: 'id-5' })
  const killed = await kill(leader.child)
  const next = await cluster.leader()
  leader.child.start()
  await cluster.leader()
  await cluster.agree()
  const storyOf = (recording: Recording) => {
    const run = openRaft(recording)
    const { recording: seen, why } = repeated(run)
    assert.match(why, ALL)
    const lines = new Lines(raft, run).all().map(({ text }) => text)
    return {
      seen,
      safe: lines.flatMap((text) => /\(applies\) (.*)\. The queue/.exec(text)?.[1] ?? []),
    }
  }
  const { seen, safe } = storyOf(await save(next.url))
  assert.deepEqual(safe, [
    'a list of 10 songs (“Hey, Jude 0”, “Hey, Jude 1” and 8 more)',
    'one vote more for song Hey, Jude 3',
    'one vote less for song Hey, Jude 4',
    'the request to play the next song',
    'the removal of song Hey, Jude 5',
  ])
  assertStop(seen, killed)
  const replaced = await save(next.url, '?texts=replaced')
  assert.doesNotMatch(JSON.stringify(replaced), /Jude|id-\d/)
  assert.match(storyOf(replaced).safe[1] ?? '', /^one vote more for song [a-z]+$/)
})
