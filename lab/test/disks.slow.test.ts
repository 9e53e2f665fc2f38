// A crash at every moment of every lesson, of free play, and of recordings.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { Turn } from '../../common/recording/format.ts'
import { commitLessons, freePlay, raftLessons, replicatedLessons } from '../lessons/all.ts'
import type { Course } from '../run/course.ts'
import type { Lesson } from '../run/lesson.ts'
import { Run } from '../run/run.ts'
import { fuzz } from '../run/search.ts'
import type { Types } from '../world/process.ts'
import { Random } from '../world/random.ts'
import { bundledCourses } from './bundled.ts'
import {
  assertSafeEntriesAgree,
  assertSurvivesCrashes,
  commitClaims,
  raftClaims,
} from './crashes.ts'
import { played } from './follow.ts'
import { kept, openCommit, openRaft } from './recorded/shown.ts'

const { raft, commit, replicated } = await bundledCourses()

/** The last records of a lesson become durable within this time after its end. */
const AFTERWARDS_MS = 1_500
const RANDOM_PLAY_MS = 12_000
const SEEDS = [1, 2]

/** With each rule on and off: a run that follows the card, and runs with random clicks. */
function* runsOf<T extends Types, L extends Lesson<T>>(
  course: Course<T, L>,
  lesson: L,
): Generator<Run<T>> {
  const rules = lesson.without === undefined ? (lesson.rules ?? []) : [lesson.without]
  for (const bug of [null, ...rules.map((rule) => rule.bug)]) {
    const run = played(course, lesson, bug)
    run.advanceTo(run.now + AFTERWARDS_MS)
    yield run
    for (const seed of bug === null ? SEEDS : SEEDS.slice(0, 1)) {
      const random = new Run<T>({ lesson, bug, actions: [] }, course.protocol(lesson, bug))
      fuzz(course, random, new Random(seed, lesson.id).next, lesson.begin + RANDOM_PLAY_MS)
      yield random
    }
  }
}

const RULE = 'at no moment does a crash undo what is shown as on disk'

for (const lesson of [...raftLessons, freePlay.raft]) {
  test(`lesson ${lesson.id}: ${RULE}`, () => {
    for (const run of runsOf(raft, lesson)) {
      assertSurvivesCrashes(raft, run, raftClaims)
      if (run.bug === null) assertSafeEntriesAgree(run)
    }
  })
}

for (const lesson of [...commitLessons, freePlay.commit]) {
  test(`lesson ${lesson.id}: ${RULE}`, () => {
    for (const run of runsOf(commit, lesson)) assertSurvivesCrashes(commit, run, commitClaims)
  })
}

for (const lesson of replicatedLessons) {
  test(`lesson ${lesson.id}: ${RULE}`, () => {
    for (const run of runsOf(replicated, lesson))
      assertSurvivesCrashes(replicated, run, commitClaims)
  })
}

test(`a recording of Raft: ${RULE}`, async () => {
  for (const name of ['leader-killed', '../lab/test/recorded/c5c72d9b-lost-disk']) {
    const run = openRaft(await kept(`${name}.recording`))
    run.replayAll()
    assertSurvivesCrashes(raft, run, raftClaims)
    assertSafeEntriesAgree(run)
  }
})

test(`a recording of two-phase commit: ${RULE}`, async () => {
  const run = openCommit(await kept('in-doubt.recording'))
  run.replayAll()
  assertSurvivesCrashes(commit, run, commitClaims)
})

test(`a recording of a participant that died while it forced a commit: ${RULE}`, async () => {
  const recording = await kept('in-doubt.recording')
  const node = 'grpc-node1'
  const first = recording.parts.find((part) => part.node === node) ?? assert.fail()
  const last = first.turns.findIndex(([, , , outputs]) => outputs.includes('force commit'))
  assert.notEqual(last, -1)
  // The process lives 4 ms longer. In that time, only its memory has the commit.
  const idle: Turn = [(first.turns[last]?.[0] ?? 0) + 4, [], [], []]
  const dead = { ...first, turns: [...first.turns.slice(0, last + 1), idle], isDead: true }
  const others = recording.parts.filter((part) => part.node !== node)
  const run = openCommit({ ...recording, parts: [dead, ...others] })
  run.replayAll()
  assertSurvivesCrashes(commit, run, commitClaims)
})
