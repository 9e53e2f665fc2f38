// Looking back is as safe as playing. At the end of every step of every lesson, a student rewinds, steps and plays on.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { isThorough } from '../../test/support/thorough.ts'
import { commitLessons, raftLessons, replicatedLessons } from '../lessons/all.ts'
import type { Course } from '../run/course.ts'
import type { Click, Lesson } from '../run/lesson.ts'
import { describeActions } from '../run/lines.ts'
import { writeLink } from '../run/link.ts'
import type { Types } from '../world/process.ts'
import { Random } from '../world/random.ts'
import { courses, SEED } from './card.ts'
import { straysOf } from './strays.ts'
import { Student } from './student.ts'

const BUILD = 'test'
/** How many seeds are tried at the end of each step. */
const ROUNDS = isThorough ? 4 : 1

/** A student who has made the clicks of the first `steps` steps, and knows how to look back. */
class Rewinder<T extends Types, L extends Lesson<T>> extends Student<T, L> {
  readonly random: () => number

  constructor(course: Course<T, L>, lesson: L, bug: string | null, steps: number, seed: number) {
    super(course, lesson, bug)
    this.random = new Random(seed, `${lesson.id} ${bug} ${steps}`).next
    assert.equal(
      this.follow(() => this.upTo(2_000), steps),
      'done',
    )
    this.player.goTo(this.now)
  }

  upTo(limit: number): number {
    return Math.floor(this.random() * limit)
  }

  /** With the left arrow key or with the slider. */
  rewind(): void {
    if (this.random() < 0.5) this.player.goTo(this.at - 1 - this.upTo(1_500))
    else for (let presses = 1 + this.upTo(3); presses > 0; presses -= 1) this.player.step(-1)
  }

  /** The moments at which the lesson has stopped time so far. */
  get stops(): readonly number[] {
    const { done, steps } = this.player.run.value
    return [...new Set(done.filter((_, index) => steps[index]?.stops))]
  }

  /** Presses play whenever time stops, up to that moment. Returns where time has stopped. */
  playTo(until: number): readonly number[] {
    const { player } = this
    const stops: number[] = []
    while (this.at < until) {
      player.playing.value = true
      const words = `${player.lesson.situation} ${player.instruction}`
      assert.doesNotMatch(words, /time stands still/i, `while time passes at ${this.at}`)
      player.frame(Math.min(1 + this.upTo(100), until - this.at), false)
      if (!player.playing.value) stops.push(this.at)
    }
    player.playing.value = false
    return stops
  }

  /** Another student opens a link that holds this run up to the moment that is shown, and nothing later. */
  byLink(): Student<T, L> {
    const { course, lesson, run } = this.player
    const actions = run.value.actions.filter(({ at }) => at <= this.at)
    const link = { lesson: lesson.id, build: BUILD, bug: run.value.bug, until: this.at, actions }
    const other = new Student(course, lesson, null)
    assert(other.player.follow(writeLink(link, course.requestCodec), BUILD))
    other.player.goTo(this.at)
    return other
  }
}

function shown<T extends Types, L extends Lesson<T>>(student: Student<T, L>): unknown {
  const { at, player } = student
  return { at, card: player.card, words: player.instruction, notice: student.notice() }
}

function assertSameStops<T extends Types, L extends Lesson<T>>(student: Rewinder<T, L>): void {
  const { player, at: end } = student
  const first = shown(student)
  const stopsAfter = (from: number) => student.stops.filter((stop) => stop > from)
  student.rewind()
  const from = student.at
  assert.deepEqual(student.playTo(end), stopsAfter(from), `played from ${from}`)
  assert.deepEqual(shown(student), first)
  student.rewind()
  const ahead = stopsAfter(student.at)
  const visited: number[] = []
  while (student.at < end) {
    player.step(1)
    visited.push(student.at)
  }
  assert.deepEqual(
    ahead.filter((stop) => !visited.includes(stop)),
    [],
    'the arrow key skips a stop',
  )
  if (student.stops.includes(end)) assert.deepEqual(shown(student), first)
  assert.equal(
    student.follow(() => 300),
    'done',
  )
  assert.deepEqual(player.left.value, [], 'looking back has begun another run')
  assert(player.follow(player.link(BUILD), BUILD))
  assert.deepEqual(student.playTo(student.now), stopsAfter(player.lesson.begin), 'in a link')
}

function assertSameCard<T extends Types, L extends Lesson<T>>(student: Rewinder<T, L>): void {
  const compare = () => assert.deepEqual(shown(student), shown(student.byLink()))
  student.playTo(student.at + student.upTo(2_500))
  compare()
  student.rewind()
  compare()
  student.player.step(1)
  compare()
}

/** Clicks, and returns the words for the click if the notice may blame it: it was not asked for, and lost the goal. */
function blameFor<T extends Types, L extends Lesson<T>>(
  student: Rewinder<T, L>,
  click: Click,
): string | null {
  const { player } = student
  const isLost = () => student.notice() !== null && player.whyLost.value !== null
  const wasLost = isLost()
  const isAsked = click === player.card.click
  if (!student.click(click) || wasLost || isAsked || !isLost()) return null
  const { actions, world } = player.run.value
  const deed = describeActions(player.course, actions, world.names.length).at(-1)
  return click.endsWith('add') ? 'Your request' : (deed?.text.split('.')[0] ?? '')
}

/** Returns how many clicks were blamed. */
function assertFairBlame<T extends Types, L extends Lesson<T>>(student: Rewinder<T, L>): number {
  const { player } = student
  const strays = straysOf(player.run.value.world.names).flatMap(([first]) =>
    typeof first === 'string' && first.includes(' ') ? first : [],
  )
  if (student.random() < 0.5) student.playTo(student.at + student.upTo(1_000))
  if (student.random() < 0.5) student.rewind()
  let guilty: string | null = null
  for (let count = 0; count < 4; count += 1) {
    const click = count === 2 ? player.card.click : strays[student.upTo(strays.length)]
    const blame = click == null ? null : blameFor(student, click)
    const notice = student.notice() ?? ''
    guilty = blame ?? guilty
    const what = `${student.clicks.join(', ')}: ${notice}`
    if (blame !== null || notice.startsWith('You'))
      assert(guilty && notice.startsWith(guilty), what)
  }
  if (student.notice() === null) return 0
  player.back()
  const { done } = player.run.value
  assert.equal(student.at, done.at(-1) ?? player.lesson.begin, 'Back leads into a step')
  assert.equal(student.notice(), null, `after Back: ${student.clicks.join(', ')}`)
  return guilty === null ? 0 : 1
}

let blamed = 0
function testLesson<T extends Types, L extends Lesson<T>>(course: Course<T, L>, lesson: L): void {
  for (const bug of [null, ...(lesson.without ? [lesson.without.bug] : [])]) {
    const name = `lesson ${lesson.id}${bug === null ? '' : ' without its rule'}`
    const { length } = (bug === null ? lesson : lesson.without)?.steps ?? []
    const atEachStep = (from: number, to: number, check: (student: Rewinder<T, L>) => void) => {
      for (let seed = SEED; seed < SEED + ROUNDS; seed += 1) {
        for (let steps = from; steps <= to; steps += 1)
          check(new Rewinder(course, lesson, bug, steps, seed))
      }
    }
    test(`${name}: play, the arrow keys and a link come to the same stops`, () =>
      atEachStep(1, length, assertSameStops))
    test(`${name}: the card and the notice do not depend on the way to a moment`, () =>
      atEachStep(0, length - 1, assertSameCard))
    test(`${name}: a notice blames only the click that lost the goal, and Back leads to the beginning of a step`, () =>
      atEachStep(0, length - 1, (student) => {
        blamed += assertFairBlame(student)
      }))
  }
}
for (const lesson of raftLessons) testLesson(courses.raft, lesson)
for (const lesson of commitLessons) testLesson(courses.commit, lesson)
for (const lesson of replicatedLessons) testLesson(courses.replicated, lesson)
test('the strays of these tests were blamed often enough to judge the blame', () =>
  assert(blamed >= 10, `${blamed} times`))

test('the search for a cause gets more of each frame while time stands still, but not while the slider moves', (t) => {
  const lesson = replicatedLessons[0] ?? assert.fail()
  const author = new Student(courses.replicated, lesson, null)
  author.follow(() => 300, 1)
  author.click('n1 fill')
  let clock = 0
  t.mock.method(performance, 'now', () => (clock += 0.1))
  const [playing = 0, paused = 0] = [true, false].map((isPlaying) => {
    const { player } = new Student(courses.replicated, lesson, null)
    assert(player.follow(author.player.link(BUILD), BUILD))
    player.goTo(author.now)
    player.playing.value = isPlaying
    let frames = 0
    for (; !player.whyLost.value?.startsWith('You filled the disk'); frames += 1) {
      assert(frames < 10_000, 'no cause')
      player.frame(0, false)
    }
    return frames
  })
  assert(3 * paused < playing, `${paused} and ${playing} frames`)
  const began = clock
  for (let frames = 0; frames < 50; frames += 1) {
    author.player.goTo(author.at - 1)
    author.player.frame(0, false)
  }
  assert(clock - began < 50 * 3, `${clock - began} ms in 50 frames`)
})
