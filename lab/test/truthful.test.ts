// Cards, rows and figures agree with the run.
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { gunzipSync, gzipSync } from 'node:zlib'
import { readRecording } from '../../common/recording/format.ts'
import { labelOf, remarksOf, timeOf } from '../../common/sequence/words.ts'
import { RaftNode } from '../../music-raft/raft/node.ts'
import { Coordinator } from '../../picture-2pc/protocol/coordinator.ts'
import { Participant } from '../../picture-2pc/protocol/participant.ts'
import { logLines } from '../commit/shelves.ts'
import { freePlay } from '../lessons/all.ts'
import { figure8 } from '../lessons/figure-8.ts'
import { oneNo } from '../lessons/one-no.ts'
import { threeCoordinators } from '../lessons/three-coordinators.ts'
import { costOf } from '../replicated/cost.ts'
import { HASTY, replicatedCourse } from '../replicated/course.ts'
import { actionsOf } from '../run/click.ts'
import type { Course } from '../run/course.ts'
import { type Click, isOnlyWaiting, type Lesson } from '../run/lesson.ts'
import { Lines } from '../run/lines.ts'
import { Run } from '../run/run.ts'
import { sequenceOf } from '../run/sequence.ts'
import type { Types } from '../world/process.ts'
import { played } from './follow.ts'
import { commit, kept, openCommit, raft } from './recorded/shown.ts'

const replicated = replicatedCourse({ RaftNode, Coordinator, Participant })

/** A number is a wait in milliseconds. */
function clicked<T extends Types, L extends Lesson<T>>(
  course: Course<T, L>,
  lesson: L,
  ...clicks: readonly (Click | number)[]
): Run<T> {
  const run = new Run<T>({ lesson, bug: null, actions: [] }, course.protocol(lesson, null))
  for (const click of clicks) {
    if (typeof click === 'number') run.advanceTo(run.now + click)
    else
      for (const action of actionsOf(course, run.world.recording, run.now, click) ??
        assert.fail(click))
        run.act(action)
  }
  return run
}

function storyOf<T extends Types, L extends Lesson<T>>(course: Course<T, L>, run: Run<T>): string {
  return new Lines(course, run)
    .all()
    .map(({ text, why = '' }) => `${text} ${why}`)
    .join('\n')
}

test('lab: a card waits for the client’s request, and does not take a full disk for it', () => {
  const isWaiting = (...clicks: readonly Click[]) => {
    const run = clicked(commit, oneNo, ...clicks)
    return isOnlyWaiting(commit, run.steps[1] ?? assert.fail(), run.seen)
  }
  assert.deepEqual(
    [isWaiting('n2 fill'), isWaiting('n2 fill', 'n1 fill'), isWaiting('n2 fill', 'add')],
    [false, false, true],
  )
})

test('lab: a disk that has nothing to remember yet is not lost, and two lost disks of three have a lamp', () => {
  const broken = (...clicks: readonly Click[]) =>
    clicked(raft, freePlay.raft, 207, ...clicks).world.recording.violations.map(({ what }) => what)
  assert.deepEqual(broken('n4 wipe', 'n5 wipe'), [])
  assert.deepEqual(broken('n3 wipe', 'n4 wipe', 'n5 wipe'), ['2 of 5 disks are left, 3 are needed'])
  const run = clicked(replicated, threeCoordinators, 'c2 wipe', 'c3 wipe')
  assert.match(storyOf(replicated, run), /Broken promise: “Most disks remember”/)
})

test('lab: an abort stands only beside the coordinator that decided it, and only while that runs', () => {
  const beside = <T extends Parameters<typeof logLines>[0]>({
    now,
    world,
  }: {
    now: number
    world: { recording: T; names: readonly string[] }
  }) =>
    world.names.filter((node) =>
      logLines(world.recording, node, now).some(({ types }) => types.length === 0),
    )
  assert.deepEqual(beside(clicked(replicated, threeCoordinators, 'n2 fill', 'add', 2000)), ['c1'])
  assert.deepEqual(beside(clicked(commit, oneNo, 'n2 fill', 'add', 2000, 'c crash', 100, 'c')), [])
  assert.deepEqual(beside(played(replicated, threeCoordinators)), [])
})

test('lab: a coordinator whose log has the commit is not said to have no commit record', () => {
  const story = storyOf(replicated, played(replicated, threeCoordinators, HASTY))
  assert.match(story, /said abort, although its log has a commit record of T1/)
  assert.doesNotMatch(story, /has no (commit )?record/)
})

test('lab: each node has one vote, also if it restarts after its yes', () => {
  const story = storyOf(
    commit,
    clicked(commit, freePlay.commit, 3363, 'add', 5, 'n1 pause', 644, 'n2 wipe', 4000),
  )
  assert.match(
    story,
    /node 2 has restarted during the vote.*counts 1 yes, 0 no, and no vote from 2 .* 1 of 3 said yes/s,
  )
})

test('lab: the bill is that of a delete that went through', () => {
  const aborted = ['n2 fill', 'add', 4000, 'n2 empty']
  const bill = (...clicks: readonly (Click | number)[]) => {
    const { world } = clicked(replicated, threeCoordinators, ...clicks)
    return costOf(world.recording, world.now)
  }
  assert.equal(bill(...aborted), null)
  assert.deepEqual(bill(...aborted, 'add', 4000), {
    messages: 16,
    messageDelays: 6,
    forcedWrites: 9,
  })
})

test('lab: the figure of Figure 8 names the songs, and says that its rows are in causal order', () => {
  const run = played(raft, figure8)
  const sequence = sequenceOf(raft, run, run.now)
  assert.match(
    sequence.rows.map(labelOf).join('\n'),
    /begins with song A of term 1, song C of term 3.*has log\[2\] \(song B of term 2\) on disk.*drops log\[2\] and later \(song B of term 2\)/s,
  )
  assert.match(remarksOf(sequence).join(), /causal order/)
})

test('lab: the figure of a recording gives a node’s end no time that the story calls unknown', async () => {
  const run = openCommit(await kept('in-doubt.recording'))
  run.replayAll()
  const [span] = / between \S+ and [\d:.]+\d/.exec(storyOf(commit, run)) ?? assert.fail()
  const sequence = sequenceOf(commit, run, run.now)
  const row = sequence.rows.find(({ mark }) => mark === 'kill') ?? assert.fail()
  assert.deepEqual([labelOf(row), timeOf(row, sequence)], [`stops${span}`, ''])
})

test('lab: a node that is not asked is named in the story and the figure as on the stage', () => {
  const run = clicked(commit, freePlay.commit, 'n2 crash', 'add', 5000)
  const rows = sequenceOf(commit, run, run.now).rows.map(labelOf).join('\n')
  for (const text of [storyOf(commit, run), rows]) assert.match(text, /first hear from node 2/)
})

test('lab: a compressed recording that is cut short says so, and a damaged one does not', async () => {
  const file = readFileSync(join(import.meta.dirname, '../../../samples/in-doubt.recording'))
  const read = (bytes: Buffer) => readRecording(new Blob([bytes]).stream())
  for (const length of [2, 11, 200, 3000, file.length - 9, file.length - 1])
    await assert.rejects(read(file.subarray(0, length)), /ends early/, `${length} bytes`)
  for (const place of [2, file.length >> 1, file.length - 6]) {
    const damaged = Buffer.from(file).fill(0xff, place, place + 2)
    await assert.rejects(read(damaged), /damaged/, `at ${place}`)
  }
  await assert.rejects(read(gzipSync('a song\n')), /no recording/)
})

test('lab: an unpacked recording that is cut short says so, within a line or after one', async () => {
  const text = String(
    gunzipSync(readFileSync(join(import.meta.dirname, '../../../samples/leader-killed.recording'))),
  )
  const read = (part: string) => readRecording(new Blob([part]).stream())
  const withoutEnd = text.replace(',"hasEnd":true', '').replace('{"endOfFile":true}\n', '')
  for (const whole of [text, text.trimEnd(), withoutEnd])
    assert.equal((await read(whole)).parts.length, 6)
  for (const share of [0.01, 0.3, 0.6, 0.999]) {
    const after = text.indexOf('\n[', text.length * share - 200) + 1
    for (const part of [
      text.slice(0, after),
      text.slice(0, after + 3),
      `${withoutEnd.slice(0, after)}[`,
    ]) {
      await assert.rejects(read(part), /ends early/)
    }
  }
})
