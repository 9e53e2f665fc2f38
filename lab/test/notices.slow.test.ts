// The rules of notices.test.ts, at every step of every lesson.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { sampleOf } from '../../test/support/thorough.ts'
import { commitLessons, raftLessons, replicatedLessons } from '../lessons/all.ts'
import type { Course } from '../run/course.ts'
import type { Click, Lesson } from '../run/lesson.ts'
import { ended, follow, replayed } from '../run/reach.ts'
import type { Types } from '../world/process.ts'
import { courses } from './card.ts'
import type { Variant } from './follow.ts'
import { straysOf } from './strays.ts'
import { Student } from './student.ts'

/** One of so many stray clicks is tried at each step. */
const ONE_OF = 8

function studentAt<T extends Types, L extends Lesson<T>>(
  { course, lesson, bug }: Variant<T, L>,
  steps: number,
  clickMs = 300,
): Student<T, L> {
  const student = new Student(course, lesson, bug)
  assert.equal(
    student.follow(() => clickMs, steps),
    'done',
  )
  return student
}

/** The lines that are cut, and whose mending alone lets the steps reach the goal. */
function savingLines<T extends Types, L extends Lesson<T>>({
  player,
  now,
}: Student<T, L>): readonly string[] {
  const { bug, actions, world } = player.run.value
  return [...world.recording.cutAt(now)].filter((line) => {
    const [a = '', b = ''] = line.split('-')
    const mended = [...actions, { kind: 'join', a, b, at: now } as const]
    const run = ended(replayed(player.course, player.lesson, { bug, actions: mended }, now))
    return ended(follow(player.course, run))
  })
}

let lostGoals = 0

function assertFairNotice<T extends Types, L extends Lesson<T>>(
  student: Student<T, L>,
  stray: Click,
): void {
  if (student.notice() !== null || stray === student.asked || !student.click(stray)) return
  for (const waitMs of [0, 4_000]) {
    student.watch(student.now + waitMs)
    student.player.goTo(student.now)
    if (student.notice() === null || student.player.whyLost.value === null) continue
    lostGoals += 1
    const what = student.clicks.join(', ')
    assert.doesNotMatch(student.player.whyLost.value, /Too much time/, what)
    assert.deepEqual(savingLines(student), [], what)
  }
}

function assertNotBlamed<T extends Types, L extends Lesson<T>>(student: Student<T, L>): void {
  const { player } = student
  player.goTo(player.run.value.done.at(-1) ?? student.now)
  const { click, isAwaited } = player.card
  if (click === null || !isAwaited) return
  player.step(-1)
  if (student.click(click))
    assert.doesNotMatch(student.notice() ?? '', /^You/, student.clicks.join(', '))
}

function testLesson<T extends Types, L extends Lesson<T>>(course: Course<T, L>, lesson: L): void {
  for (const bug of [null, ...(lesson.without ? [lesson.without.bug] : [])]) {
    const name = `lesson ${lesson.id}${bug === null ? '' : ' without its rule'}`
    const variant = { course, lesson, bug }
    const { steps, world } = studentAt(variant, 0).player.run.value
    const clicks = straysOf(world.names).flatMap(([first, second]) =>
      typeof first === 'string' && second === undefined ? first : [],
    )
    test(`${name}: after a stray, no notice blames time, or calls a goal lost that one mended line reaches`, () => {
      for (const step of steps.keys()) {
        for (const stray of sampleOf(clicks, ONE_OF))
          assertFairNotice(studentAt(variant, step), stray)
      }
    })
    test(`${name}: after one step back from a stop, the click that the card had asked for is not blamed`, () => {
      for (const step of steps.keys()) {
        for (const clickMs of [0, 130, 310, 777, 1_900])
          assertNotBlamed(studentAt(variant, step, clickMs))
      }
    })
  }
}
for (const lesson of raftLessons) testLesson(courses.raft, lesson)
for (const lesson of commitLessons) testLesson(courses.commit, lesson)
for (const lesson of replicatedLessons) testLesson(courses.replicated, lesson)
test('the strays of these tests lost the goal often enough to judge the notices', () =>
  assert(lostGoals >= 10, `${lostGoals} times`))
