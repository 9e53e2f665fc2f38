import assert from 'node:assert/strict'
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { RaftNode } from '../../music-raft/raft/node.ts'
import { Coordinator } from '../../picture-2pc/protocol/coordinator.ts'
import { Participant } from '../../picture-2pc/protocol/participant.ts'
import { commitCluster } from '../commit/cluster.ts'
import { COORDINATOR } from '../commit/coordinator-driver.ts'
import { commitCourse } from '../commit/course.ts'
import { participants } from '../commit/queries.ts'
import { commitLessons, freePlay, raftLessons, replicatedLessons } from '../lessons/all.ts'
import { oneNo } from '../lessons/one-no.ts'
import { raftCourse } from '../raft/course.ts'
import { replicatedCluster } from '../replicated/cluster.ts'
import { costOf, SINGLE_COST } from '../replicated/cost.ts'
import { replicatedCourse } from '../replicated/course.ts'
import type { ReplicatedTypes } from '../replicated/types.ts'
import type { Course } from '../run/course.ts'
import { isOnlyWaiting, type Lesson } from '../run/lesson.ts'
import { Lines } from '../run/lines.ts'
import { Run } from '../run/run.ts'
import type { Types } from '../world/process.ts'
import { World } from '../world/world.ts'
import { played } from './follow.ts'

const cores = { RaftNode, Coordinator, Participant }

function testLesson<T extends Types, L extends Lesson<T>>(course: Course<T, L>, lesson: L): void {
  test(`lesson ${lesson.id}: following the tutorial’s instructions completes all its steps and violates no protocol invariant`, () => {
    const run = played(course, lesson)
    assert.equal(run.done.length, lesson.steps.length)
    assert.deepEqual([...run.world.recording.violations, ...run.world.recording.assertions], [])
  })

  test(`lesson ${lesson.id}: no step keeps prompting for a click that was already made`, () => {
    const { actions } = played(course, lesson)
    const run = new Run<T>({ lesson, bug: null, actions: [] }, course.protocol(lesson, null))
    for (const [place, action] of actions.entries()) {
      run.advanceTo(action.at)
      const step = run.steps[run.done.length]
      const asked = step?.next?.(run.seen)
      run.act(action)
      if (step?.next === undefined || step !== run.steps[run.done.length]) continue
      const isLast = actions[place + 1]?.at !== action.at
      if (isLast && !isOnlyWaiting(course, step, run.seen))
        assert.notEqual(step.next?.(run.seen), asked)
    }
  })

  // Left alone, the timers of this lesson split the vote too.
  if (lesson.id === 'split-vote') return
  test(`lesson ${lesson.id}: the lesson does not complete by itself, only after the user follows its instructions`, () => {
    const isDone = (clicks: number) =>
      played(course, lesson, null, clicks).done.length === lesson.steps.length
    const needed = [0, 1, 2, 3, 4, 5, 6].find(isDone)
    assert.ok(needed !== undefined && needed > 0, `${needed} clicks`)
  })
}

for (const lesson of raftLessons) testLesson(raftCourse(RaftNode, {}), lesson)
for (const lesson of commitLessons) {
  testLesson(commitCourse(cores, { Coordinator: {}, Participant: {} }), lesson)
}
for (const lesson of replicatedLessons) {
  const course = replicatedCourse(cores)
  testLesson(course, lesson)

  test(`lesson ${lesson.id}: following its instructions violates an invariant if the protocol safety rule that it teaches is disabled`, () => {
    const run = played(course, lesson, lesson.without?.bug)
    assert.equal(run.done.length, lesson.without?.steps.length)
  })
}

test('every lesson file is offered in the lab and named in its documentation', () => {
  const root = join(import.meta.dirname, '../../..')
  const files = readdirSync(join(root, 'lab/lessons')).map((name) => name.replace('.ts', ''))
  const lessons = [...raftLessons, ...commitLessons, ...replicatedLessons]
  const offered = [...lessons, ...Object.values(freePlay)].map(({ id }) => id)
  assert.deepEqual(offered.toSorted(), files.filter((name) => name !== 'all').toSorted())
  const page = readFileSync(join(root, 'docs/LAB.md'), 'utf8')
  for (const { id, title, minutes } of lessons) {
    const line = `| \`#${id}\` | ${title} | ${minutes} |`
    assert.ok(page.includes(line), `docs/LAB.md lacks ${line}`)
  }
})

test('lab: after a no vote every participant keeps the picture, including the one that voted no', () => {
  const course = commitCourse(cores, { Coordinator: {}, Participant: {} })
  const { world } = played(course, oneNo)
  const held = participants(world.recording, world.now).map(({ view }) => view.pictures.length)
  assert.deepEqual(held, [3, 3, 3])
})

test('lab: the display of a powered-off node still shows its committed Raft entries and 2PC commit records', () => {
  const playlists = raftLessons.find(({ id }) => id === 'lose-no-song')
  const [log] = replicatedLessons
  assert(playlists !== undefined && log !== undefined)
  const { recording, now } = played(raftCourse(RaftNode, {}), playlists).world
  assert.deepEqual(
    [recording.moment('n1', now)?.health, recording.moment('n1', now)?.view.committed],
    ['down', 2],
  )
  const shared = played(replicatedCourse(cores), log).world
  const dead = shared.recording.moment('c1', shared.now)
  assert.equal(dead?.health, 'down')
  assert.ok(dead.view.records.some(({ type }) => type === 'commit'))
})

test('lab: a 2PC delete takes more messages and forced writes with three Raft-replicated coordinators than with a single one', () => {
  const request = { kind: 'deleteAll', filename: 'sun' } as const
  const setup = { pictures: ['sun'] }
  const one = new World({ seed: 1, protocol: commitCluster(cores, setup), delay: [160, 220] })
  one.act({ at: 500, kind: 'ask', node: COORDINATOR, request })
  one.runTo(8_000)
  assert.deepEqual(costOf(one.recording, one.now), {
    messages: 12,
    messageDelays: 4,
    forcedWrites: 7,
  })
  assert.deepEqual(SINGLE_COST, costOf(one.recording, one.now))
  const protocol = replicatedCluster(cores, setup, false)
  const three = new World<ReplicatedTypes>({ seed: 1, protocol, delay: [160, 220] })
  three.act({ at: 0, kind: 'ask', node: 'c1', request: { kind: 'timeout' } })
  three.act({ at: 2_500, kind: 'ask', node: 'c1', request })
  three.runTo(10_000)
  assert.deepEqual(costOf(three.recording, three.now), {
    messages: 16,
    messageDelays: 6,
    forcedWrites: 9,
  })
})

test('lab: the narration of a simulated 2PC run describes a partitioned participant as silent, not as voting no', () => {
  const course = commitCourse(cores, { Coordinator: {}, Participant: {} })
  const run = played(course, freePlay.commit)
  run.advanceTo(2_000)
  for (const b of [COORDINATOR, 'n1', 'n2']) run.act({ kind: 'cut', a: 'n3', b })
  run.act({ kind: 'ask', node: COORDINATOR, request: { kind: 'deleteAll', filename: 'sun' } })
  run.advanceTo(8_000)
  const told = new Lines(course, run).all().map(({ text }) => text)
  assert.equal(told[0], 'You cut node 3 off.')
  assert.match(told.join(), /counts 2 yes, 0 no, and no vote from 1 of them/)
})

test('lab: if two 2PC deletes run back to back, the cost shown (messages and forced log writes) is that of one, not of both', () => {
  const protocol = commitCluster(cores, { pictures: ['sun', 'sea'] })
  const world = new World({ seed: 1, protocol, delay: [160, 220] })
  for (const [at, filename] of [
    [500, 'sun'],
    [1_500, 'sea'],
  ] as const) {
    world.act({ at, kind: 'ask', node: COORDINATOR, request: { kind: 'deleteAll', filename } })
  }
  world.runTo(8_000)
  assert.deepEqual(costOf(world.recording, world.now), {
    messages: 12,
    messageDelays: 4,
    forcedWrites: 7,
  })
})
