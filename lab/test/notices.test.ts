// What a notice says: its reason for a lost goal, and the order of its advice.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { cutOffLeader } from '../lessons/cut-off-leader.ts'
import { figure8 } from '../lessons/figure-8.ts'
import { inDoubt } from '../lessons/in-doubt.ts'
import { loseNoSong } from '../lessons/lose-no-song.ts'
import { oneNo } from '../lessons/one-no.ts'
import { threeCoordinators } from '../lessons/three-coordinators.ts'
import { throwAway } from '../lessons/throw-away.ts'
import type { Course } from '../run/course.ts'
import { detoursOf, detourWords } from '../run/detours.ts'
import type { Click, Lesson } from '../run/lesson.ts'
import type { Types } from '../world/process.ts'
import { courses } from './card.ts'
import { Student } from './student.ts'

const { raft, commit, replicated } = courses

test('a student who has deleted all pictures is not told that too much time has passed', () => {
  const student = new Student(commit, oneNo, null)
  for (const _picture of oneNo.pictures) {
    assert(student.click('add'))
    student.watch(student.now + 3_000)
  }
  assert.equal(student.notice(), oneNo.needs)
})

test('time is the reason only for a student who has made no stray click', () => {
  const noticeAfter = (...strays: readonly Click[]) => {
    const student = new Student(commit, inDoubt, null)
    for (const click of strays) assert(student.click(click))
    assert.equal(
      student.follow(() => 300, 1),
      'done',
    )
    student.watch(student.now + 400)
    return student.notice()
  }
  assert.equal(noticeAfter(), `Too much time has passed. ${inDoubt.needs}`)
  assert.equal(noticeAfter('n1-n2'), inDoubt.needs)
})

function adviceFor<T extends Types, L extends Lesson<T>>(student: Student<T, L>): string {
  assert.equal(student.notice(), 'a detour')
  return detourWords(student.player.detour.value ?? assert.fail(), student.player.course.nameOf)
}

test('if mending a line that the lesson has cut reaches the goal, the notice names that line', () => {
  const student = new Student(raft, throwAway, null)
  const { recording, names } = student.player.run.value.world
  const isLeader = (node: string) => recording.moment(node, student.now)?.view.role === 'leader'
  const leader = names.find(isLeader) ?? assert.fail()
  const follower = names.findLast((node) => node !== leader)
  assert(student.click(`n1-${follower}`))
  assert.equal(
    adviceFor(student),
    `First mend the line between node 1 and node ${leader.slice(1)}.`,
  )
  assert(student.click(`n1-${leader}`))
  assert.equal(
    student.follow(() => 300),
    'done',
  )
})

test('the advice is first to undo one’s own faults, then to wait, then to mend a line of the lesson, and last to undo one’s faults later', () => {
  const student = new Student(raft, throwAway, null)
  for (const click of ['n5 crash', 'n2-n4', 'n1-n2', 'n1-n3']) assert(student.click(click))
  const advice = detoursOf(student.player.run.value).map((each) => detourWords(each, raft.nameOf))
  assert.deepEqual(advice, [
    'First wake node 5.',
    'First mend the line between node 2 and node 4.',
    'First wake node 5 and mend the line between node 2 and node 4.',
    'First let a few seconds pass.',
    'First wake node 5, mend the line between node 2 and node 4, and let a few seconds pass.',
    'First mend the line between node 1 and node 4.',
    'First mend the line between node 1 and node 5.',
    'First let a few seconds pass.',
  ])
})

/** The nodes and lines that any detour would touch. */
function touchedByDetours<T extends Types, L extends Lesson<T>>({
  player,
}: Student<T, L>): string[] {
  const actions = detoursOf(player.run.value).flatMap((detour) => detour.actions)
  return [
    ...new Set(actions.map((it) => ('a' in it ? `${it.a}-${it.b}` : 'node' in it ? it.node : ''))),
  ]
}

for (const asked of ['c1-n2', 'c1-n3']) {
  test(`after the asked line ${asked} and a wrong line, the advice mends only the wrong line, and leads to the goal`, () => {
    const student = new Student(
      replicated,
      threeCoordinators,
      threeCoordinators.without?.bug ?? null,
    )
    student.follow(() => 300, 1)
    assert(student.click(asked) && student.click('c1-n1'))
    assert.deepEqual(touchedByDetours(student), ['c1-n1'])
    assert.match(adviceFor(student), /^First mend the line between coordinator 1 and node 1\b/)
    assert(student.click('c1-n1'))
    assert.equal(adviceFor(student), 'First let a few seconds pass.')
    student.watch(student.now + 5_000)
    assert.equal(
      student.follow(() => 300),
      'done',
    )
  })
}

test('no detour undoes a choice in a menu that the card asked for', () => {
  const cutOff = new Student(raft, cutOffLeader, null)
  cutOff.follow(() => 300, 1)
  assert(cutOff.click('n2-n3'))
  assert.deepEqual(touchedByDetours(cutOff), ['n2-n3'])
  assert(cutOff.click('n4-n5'))
  const [both = assert.fail()] = detoursOf(cutOff.player.run.value)
  assert.equal(detourWords(both, raft.nameOf), 'First mend the extra lines that you cut.')

  const crashed = new Student(raft, loseNoSong, null)
  crashed.follow(() => 300, 2)
  assert(crashed.click('n2 crash'))
  assert.deepEqual(touchedByDetours(crashed), ['n2'])
  // Only the first of the two crashes of node 1 was asked for.
  assert(crashed.click('n1') && crashed.click('n1 crash'))
  assert.deepEqual(touchedByDetours(crashed), ['n1', 'n2'])
})

/** Follows the card for some steps, presses the left arrow once, and makes the click that the card had asked for. */
function clickOneEventEarlier<T extends Types, L extends Lesson<T>>(
  course: Course<T, L>,
  lesson: L,
  steps: number,
  clickMs = 300,
): Student<T, L> {
  const student = new Student(course, lesson, null)
  assert.equal(
    student.follow(() => clickMs, steps),
    'done',
  )
  const click = student.asked ?? assert.fail('the card asks for no click')
  student.player.step(-1)
  assert(student.at < student.now && student.click(click))
  return student
}

test('after one step back, the click that the card had asked for leads to the goal', () => {
  const students = [
    clickOneEventEarlier(raft, figure8, 1),
    clickOneEventEarlier(replicated, threeCoordinators, 2),
    // Here the last yes comes in the very millisecond in which the run checks its step.
    clickOneEventEarlier(replicated, threeCoordinators, 2, 1_900),
  ]
  for (const student of students)
    assert.equal(
      student.follow(() => 300),
      'done',
    )
})

test('after a stray that came one step back, Back leads to the beginning of the step', () => {
  const student = new Student(raft, figure8, null)
  student.follow(() => 300, 1)
  const stop = student.now
  student.player.step(-1)
  assert(student.click('n5') && student.click('n5 wipe'))
  assert.notEqual(student.notice(), null)
  student.player.back()
  assert.deepEqual([student.at, student.player.card.done], [stop, 1])
})

for (const afterMs of [500, 3_750]) {
  test(`a goal is not lost if a node must be woken only later (turned off after ${afterMs} ms)`, () => {
    const bug = threeCoordinators.without?.bug ?? null
    const student = new Student(replicated, threeCoordinators, bug)
    student.watch(3_216)
    student.follow(() => 0, 3)
    student.watch(student.now + afterMs)
    assert(student.click('c3 crash'))
    const advice: string[] = []
    while (student.follow(() => 300) !== 'done') {
      assert.equal(student.notice(), 'a detour', advice.join(' '))
      advice.push(adviceFor(student))
      assert(advice.length < 10, advice.join(' '))
      if (advice.at(-1)?.includes('wake coordinator 3')) assert(student.click('c3'))
      else student.watch(student.now + 2_500)
    }
    assert.equal(advice[0], 'First let a few seconds pass.')
  })
}
