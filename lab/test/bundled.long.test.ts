import assert from 'node:assert/strict'
import { test } from 'node:test'
import { RaftNode } from '../../music-raft/raft/node.ts'
import { Coordinator } from '../../picture-2pc/protocol/coordinator.ts'
import { Participant } from '../../picture-2pc/protocol/participant.ts'
import { commitCourse } from '../commit/course.ts'
import { commitLessons, raftLessons } from '../lessons/all.ts'
import { allSayYes } from '../lessons/all-say-yes.ts'
import { figure8 } from '../lessons/figure-8.ts'
import { raftCourse } from '../raft/course.ts'
import type { Course } from '../run/course.ts'
import type { Lesson } from '../run/lesson.ts'
import { Lines } from '../run/lines.ts'
import { Run } from '../run/run.ts'
import { firstViolationAt } from '../run/search.ts'
import { sequenceOf } from '../run/sequence.ts'
import type { Types } from '../world/process.ts'
import { bundledCourses } from './bundled.ts'
import { played } from './follow.ts'

const bundled = await bundledCourses()

/** Everything that happened, as text. Comparing the objects themselves would take minutes. */
function textOf<T extends Types>({ world: { recording } }: Run<T>): string {
  const { flights, events: told, violations: broken, moments } = recording
  return JSON.stringify({ flights, told, broken, moments: [...moments] })
}

test('lab: every lesson runs identically on the browser bundle of the Raft and 2PC code and on the build that the servers use', () => {
  const built = {
    raft: raftCourse(RaftNode, {}),
    commit: commitCourse({ Coordinator, Participant }, { Coordinator: {}, Participant: {} }),
  }
  for (const lesson of raftLessons) {
    const [here, there] = [built.raft, bundled.raft].map((course) => textOf(played(course, lesson)))
    assert.ok(there === here, lesson.id)
  }
  for (const lesson of commitLessons) {
    const [here, there] = [built.commit, bundled.commit].map((course) =>
      textOf(played(course, lesson)),
    )
    assert.ok(there === here, lesson.id)
  }
})

test('lab: following a lesson’s steps violates an invariant if the protocol safety rule that it teaches is disabled', () => {
  for (const lesson of raftLessons) {
    if (lesson.without === undefined) continue
    const run = played(bundled.raft, lesson, lesson.without.bug)
    assert.equal(run.done.length, lesson.without.steps.length, lesson.id)
    assert.notEqual(firstViolationAt(bundled.raft, run), null, lesson.id)
  }
  for (const lesson of commitLessons) {
    if (lesson.without === undefined) continue
    const run = played(bundled.commit, lesson, lesson.without.bug)
    assert.equal(run.done.length, lesson.without.steps.length, lesson.id)
    assert.notEqual(firstViolationAt(bundled.commit, run), null, lesson.id)
  }
})

test('lab: with a protocol safety rule disabled, the narration describes the unsafe behaviour, such as leading with 2 of 5 votes', () => {
  const told = <T extends Types, L extends Lesson<T>>(
    course: Course<T, L>,
    lessons: readonly L[],
  ) =>
    lessons
      .filter(({ without }) => without !== undefined)
      .map((lesson) => new Lines(course, played(course, lesson, lesson.without?.bug)).all())
      .map((lines) => lines.map(({ text, why = '' }) => `${text} ${why}`).join('\n'))
  const [split, cutOff, old] = told(bundled.raft, raftLessons)
  assert.match(split ?? '', /has 2 of 5 votes: it leads/)
  assert.match(cutOff ?? '', /calls song .* safe .* although only on 2 of 5 disks/)
  assert.match(split ?? '', /although a majority is 3/)
  assert.match(old ?? '', /on 3 of 5 disks .*, although of term 2, and this is term 4/)
  assert.match(old ?? '', /throws away|Broken promise/)
  const [oneNo, inDoubt] = told(bundled.commit, commitLessons)
  assert.match(
    oneNo ?? '',
    /counts 2 yes, 1 no\. It writes “commit”.* although only 2 of 3 said yes/,
  )
  assert.match(inDoubt ?? '', /got no decision, guesses, and keeps the sun/)
  assert.doesNotMatch(
    [split, cutOff, old, oneNo, inDoubt].join(),
    /more than half|asked the coordinator|You cut (node 1|the coordinator) off/,
  )
})

test('lab: without the election restriction, a vote for a candidate with an older log is described as granted, although it is behind', () => {
  const lesson = { ...figure8, script: [], down: [], steps: [], begin: 0 }
  const bug = 'R6-log-not-compared'
  const run = new Run({ lesson, bug, actions: [] }, bundled.raft.protocol(lesson, bug))
  run.act({ kind: 'ask', node: 'n1', request: { kind: 'timeout' } })
  run.advanceTo(1_000)
  const vote = new Lines(bundled.raft, run)
    .all()
    .find(({ text }) => text.startsWith('Node 5 votes'))
  assert.equal(vote?.why, 'Granted, although its last term 2 is lower than my 3.')
})

test('lab: if participants do not force their commit record, neither the story nor the diagram says that they do', () => {
  const run = played(bundled.commit, allSayYes, 'P19-ack-before-commit-is-saved')
  const line = new Lines(bundled.commit, run).all().find(({ text }) => text.includes('1 deletes'))
  assert.match(line?.why ?? '', /do not wait for the disk/)
  const notes = sequenceOf(bundled.commit, run, run.now).rows.flatMap((row) =>
    row.kind === 'note' && row.lane === 'Node 1' ? row.text : [],
  )
  assert.match(notes.at(-1) ?? '', /^writes “commit” unforced/)
})
