import assert from 'node:assert/strict'
import { test } from 'node:test'
import { CLIENT, type Sequence } from '../../common/sequence/sequence.ts'
import { silencesOf } from '../../common/sequence/silences.ts'
import { sentenceOf } from '../../common/sequence/words.ts'
import { RaftNode } from '../../music-raft/raft/node.ts'
import { Coordinator } from '../../picture-2pc/protocol/coordinator.ts'
import { Participant } from '../../picture-2pc/protocol/participant.ts'
import { allSayYes } from '../lessons/all-say-yes.ts'
import { elect } from '../lessons/elect.ts'
import { figure8 } from '../lessons/figure-8.ts'
import { oneWrite } from '../lessons/one-write.ts'
import { threeCoordinators } from '../lessons/three-coordinators.ts'
import { replicatedCourse } from '../replicated/course.ts'
import { Run } from '../run/run.ts'
import { sequenceOf } from '../run/sequence.ts'
import { MAX_EVENTS } from '../run/stretch.ts'
import { played } from './follow.ts'
import { commit, kept, openCommit, openRaft, raft } from './recorded/shown.ts'

/** Fails unless every row is on a lane of the diagram, and these sentences stand in this order. */
function assertTells(sequence: Sequence, ...sentences: readonly string[]): void {
  const lanes = sequence.lanes.map(({ id }) => id)
  for (const row of sequence.rows) {
    for (const lane of row.kind === 'note' ? [row.lane] : [row.from, row.to]) {
      assert.ok(lanes.includes(lane), lane)
    }
  }
  const text = sequence.rows.map((row) => sentenceOf(row, sequence)).join('\n')
  assert.match(text, new RegExp(sentences.join('[^]*')))
}

test('lab: the diagram of a write goes from the client through a majority to the answer, and ends at the moment that is shown', () => {
  const run = played(raft, oneWrite)
  const whole = sequenceOf(raft, run, run.now)
  assertTells(
    whole,
    '^Client to Node 1',
    'Node 1 to Node 2: AppendEntries',
    'Node 2: has .* on disk',
    'Node 2 to Node 1',
    'Node 1: commits',
    'Node 1 to Client',
  )
  const early = sequenceOf(raft, run, run.done[1] ?? 0)
  assert.ok(!early.rows.some((row) => row.kind === 'arrow' && row.to === CLIENT.id))
})

test('lab: a diagram tells of a node that the viewer wakes, but not of those that run from the beginning', () => {
  const run = played(raft, elect)
  const faults = sequenceOf(raft, run, run.now).rows.filter(({ tone }) => tone === 'fault')
  assert.deepEqual(
    faults.map((row) => row.kind === 'note' && row.lane),
    ['Node 1'],
  )
})

test('lab: the diagram of Figure 8 has the lost entry, the refused commit, the faults and the new leader', () => {
  const run = played(raft, figure8)
  assertTells(
    sequenceOf(raft, run, run.now),
    'Node 1 to Node 4: AppendEntries.*\\(lost\\)',
    'Not committed: on 3 of 5',
    'Node 1: is killed',
    'Node 5: wins',
    'Node 2: drops',
  )
})

test('lab: in a diagram, a frozen node gets its message only when it goes on', () => {
  const run = new Run({ lesson: oneWrite, bug: null, actions: [] }, raft.protocol(oneWrite, null))
  run.act({ kind: 'pause', node: 'n2' })
  run.act({ kind: 'ask', node: 'n1', request: { kind: 'add', song: 'A' } })
  run.advanceTo(run.now + 900)
  assertTells(sequenceOf(raft, run, run.now), 'to Node 2: AppendEntries.*arrival unknown')
  run.act({ kind: 'resume', node: 'n2' })
  run.advanceTo(run.now + 900)
  assertTells(
    sequenceOf(raft, run, run.now),
    'Node 2: is paused',
    'Node 2: is resumed',
    'Node 2: has .* on disk',
  )
})

test('lab: the diagram of a commit has its seven forced writes, and with three coordinators also the messages of Raft', () => {
  const run = played(commit, allSayYes)
  const sequence = sequenceOf(commit, run, run.now)
  assertTells(
    sequence,
    'VoteRequest',
    'forces “prepare”',
    'VoteCommit',
    'coordinator: .*forces “commit”',
    'GlobalCommit',
    'Ack',
    'to Client',
  )
  assert.equal(
    sequence.rows.filter((row) => row.kind === 'note' && row.text.includes('forces')).length,
    7,
  )
  const course = replicatedCourse({ RaftNode, Coordinator, Participant })
  const three = played(course, threeCoordinators)
  assertTells(
    sequenceOf(course, three, three.now),
    'VoteCommit',
    'Coordinator 1 to Coordinator 2: AppendEntries',
    'GlobalCommit',
    'Coordinator 1: is killed',
    'takes over',
  )
})

test('lab: the diagram of a replay has the times of the real cluster, and calls no message lost', async () => {
  const recording = await kept('leader-killed.recording')
  const run = openRaft(recording)
  run.replayAll()
  const sequence = sequenceOf(raft, run, run.now)
  assertTells(
    sequence,
    'Node 3: wins',
    'Heartbeat',
    'Node 3: stops',
    'Node 4: wins',
    'Node 3: starts',
  )
  assert.ok(sequence.rows.every(({ time }) => Math.abs(time - recording.savedAt) < 60_000))
  assert.ok(!sequence.rows.some((row) => row.kind === 'arrow' && row.known === 'lost'))
})

test('lab: the diagram of a replay measures its gaps by the times that it shows', async () => {
  const run = openRaft(await kept('leader-killed.recording'))
  const other = openCommit(await kept('in-doubt.recording'))
  run.replayAll()
  other.replayAll()
  for (const sequence of [sequenceOf(raft, run, run.now), sequenceOf(commit, other, other.now)]) {
    const byShownTimes = sequence.rows.map((row) => ({ ...row, at: row.time }))
    assert.deepEqual(
      [...silencesOf(sequence).values()],
      [...silencesOf({ ...sequence, rows: byShownTimes }).values()],
    )
  }
})

test('lab: the diagram of a long run has only its end, and says so', () => {
  const run = new Run({ lesson: oneWrite, bug: null, actions: [] }, raft.protocol(oneWrite, null))
  const isCut = () => sequenceOf(raft, run, run.now).remarks.join().includes('Only the last')
  const addUntil = (events: number) => {
    while (run.world.recording.events.length < events) {
      run.act({ kind: 'ask', node: 'n1', request: { kind: 'add', song: 'A' } })
      run.advanceTo(run.now + 500)
    }
  }
  addUntil(MAX_EVENTS - 50)
  assert.equal(isCut(), false)
  const { length } = sequenceOf(raft, run, run.now).rows
  addUntil(2 * MAX_EVENTS)
  assert.equal(isCut(), true)
  assert.ok(sequenceOf(raft, run, run.now).rows.length < 1.2 * length)
})
