import assert from 'node:assert/strict'
import { test } from 'node:test'
import { gunzipSync } from 'node:zlib'
import { type Recording, readRecording } from '../../../common/recording/format.ts'
import { RaftCluster } from '../../../music-raft/test/cluster.ts'
import {
  arm,
  dead,
  heal,
  settled,
  startCrashCluster,
} from '../../../picture-2pc/test/crash-cluster.ts'
import { participants } from '../../commit/queries.ts'
import { leaders } from '../../raft/queries.ts'
import type { RaftRequest } from '../../raft/raft-process.ts'
import type { Action } from '../../world/world.ts'
import { ALL, openCommit, openRaft, repeated } from './shown.ts'

const env = { RECORD: 'test' }

/** `GET /recording`, and its text. */
async function save(url: string, query = ''): Promise<{ recording: Recording; text: string }> {
  const get = () => fetch(`${url}/recording${query}`)
  // The server may just have closed the connection of the call before.
  const response = await get().catch(get)
  assert.equal(response.status, 200)
  const file = await response.blob()
  const text = gunzipSync(await file.bytes()).toString()
  return { recording: await readRecording(file.stream()), text }
}

test('lab: a recording of five Raft nodes with an election, a leader kill and a restart replays identically', async () => {
  await using cluster = await RaftCluster.start({ env })
  const leader = await cluster.leader()
  for (let i = 0; i < 20; i += 1) await leader.add(`before-${i}`)
  await leader.child.end('SIGKILL')
  const next = await cluster.leader()
  for (let i = 0; i < 20; i += 1) await next.add(`after-${i}`)
  const without = await save(next.url)
  assert.deepEqual(without.recording.missing, [String(leader.id)])
  assert.match(repeated(openRaft(without.recording)).why, ALL)
  leader.child.start()
  await cluster.leader()
  await cluster.agree()
  const { recording, text } = await save(next.url)
  assert.deepEqual([recording.missing, recording.parts.length], [[], 6])
  assert.match(text, /T before-7/)
  const { why, recording: seen } = repeated(openRaft(recording))
  assert.match(why, ALL)
  assert.ok(seen.events.filter(({ event }) => event.kind === 'becameLeader').length >= 2)

  const replaced = await save(next.url, '?texts=replaced')
  assert.doesNotMatch(replaced.text, /before-|after-|127\.0\.0\.1/)
  assert.match(repeated(openRaft(replaced.recording)).why, ALL)
  forkRaft(recording, seen.power)
})

/** Goes back to before the leader was killed, and branches off without that or with something else. */
function forkRaft(
  recording: Recording,
  [kill]: readonly { readonly at: number; readonly node: string }[],
): void {
  assert.ok(kill !== undefined)
  const before = Math.floor(kill.at) - 1
  const fork = (action: Action<RaftRequest>) => {
    const run = openRaft(recording)
    run.advanceTo(before)
    run.act(action)
    run.advanceTo(before + 10_000)
    assert.deepEqual([...run.world.recording.violations, ...run.world.recording.assertions], [])
    return run
  }
  const other = ['n1', 'n2'].find((name) => name !== kill.node) ?? ''
  const { recording: quiet, now } = fork({ kind: 'crash', node: other }).world
  assert.deepEqual(leaders(quiet, now), [kill.node], 'another node dies, and the leader goes on')
  const killed = fork({ kind: 'crash', node: kill.node })
  assert.equal(leaders(killed.world.recording, killed.now).length, 1, 'the others elect a leader')
  killed.act({ kind: 'start', node: kill.node })
  killed.advanceTo(killed.now + 5_000)
  const logs = killed.world.names.map(
    (name) => killed.world.recording.moment(name, killed.now)?.view.log,
  )
  assert.ok((logs[0]?.length ?? 0) > 20)
  for (const log of logs) assert.deepEqual(log, logs[0])
}

test('lab: a recording of a real 2PC delete, in which the coordinator crashed after deciding, replays with the same outcome', async () => {
  await using cluster = await startCrashCluster({ env })
  assert.equal((await cluster.upload('kept.png', 'bytes')).status, 200)
  await arm(cluster, cluster.coordinator, 'after commit')
  await assert.rejects(cluster.deleteEverywhere('kept.png'))
  await dead(cluster.coordinator)
  const [first] = cluster.participants
  await first?.line(/in doubt/)
  await heal(cluster)
  await settled(cluster)
  const { recording } = await save(cluster.url)
  assert.deepEqual([recording.missing, recording.parts.length], [[], 5])
  const real = openCommit(recording)
  const { why, recording: seen } = repeated(real)
  assert.match(why, ALL)
  assert.deepEqual(pictures(real), [[], [], []], 'the real delete was finished')
  assert.deepEqual(
    seen.power.map(({ node, isOn }) => [node, isOn]),
    [
      ['c', false],
      ['c', true],
    ],
  )

  const replaced = await save(cluster.url, '?texts=replaced')
  assert.doesNotMatch(replaced.text, /kept\.png|127\.0\.0\.1/)
  assert.match(repeated(openCommit(replaced.recording)).why, ALL)

  // It was killed when it had just decided. If that comes a moment earlier, nothing was decided, so the delete
  // is aborted, and everybody keeps the picture.
  const earlier = openCommit(recording)
  earlier.advanceTo(Math.floor(seen.power[0]?.at ?? 0) - 1)
  for (const { view } of participants(earlier.world.recording, earlier.now)) {
    assert.deepEqual(
      view.locks.map(([filename]) => filename),
      ['kept.png'],
    )
  }
  earlier.act({ kind: 'crash', node: 'c' })
  earlier.advanceTo(earlier.now + 5_000)
  earlier.act({ kind: 'start', node: 'c' })
  earlier.advanceTo(earlier.now + 10_000)
  assert.deepEqual(pictures(earlier), [['kept.png'], ['kept.png'], ['kept.png']])

  // If nobody is killed, it is deleted at once.
  const quiet = openCommit(recording)
  const began = seen.events.findLast(({ event }) => event.kind === 'began')
  quiet.advanceTo(Math.floor(began?.at ?? 0) - 1)
  quiet.act({ kind: 'ask', node: 'c', request: { kind: 'deleteAll', filename: 'kept.png' } })
  quiet.advanceTo(quiet.now + 3_000)
  assert.deepEqual(pictures(quiet), [[], [], []])
  for (const { world } of [earlier, quiet])
    assert.deepEqual([...world.recording.violations, ...world.recording.assertions], [])
})

/** The pictures that each participant has at the end. */
function pictures({ world: { recording, now } }: ReturnType<typeof openCommit>) {
  return participants(recording, now).map(({ view }) => view.pictures)
}
