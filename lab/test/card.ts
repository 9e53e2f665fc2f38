// A student who does what the card says is never told otherwise. Each lesson is played with its rule on and off.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { commitLessons, raftLessons, replicatedLessons } from '../lessons/all.ts'
import type { Course } from '../run/course.ts'
import type { Click, Lesson } from '../run/lesson.ts'
import type { Run } from '../run/run.ts'
import type { Types } from '../world/process.ts'
import { Random } from '../world/random.ts'
import { bundledCourses } from './bundled.ts'
import { falseClaims, type Strays } from './false-claims.ts'
import type { Variant } from './follow.ts'
import { COMMIT_STEPS, RAFT_STEPS, type StepFacts } from './step-facts.ts'
import { straysOf } from './strays.ts'
import { Student } from './student.ts'

/** How much is tried of each lesson. */
export interface Effort extends Strays {
  /** Plays without a stray click. */
  readonly plays: number
  /** Plays in which stray clicks lead to a notice. */
  readonly backs: number
}

export const courses = await bundledCourses()

export const SEED = Number(process.env['SEED'] ?? 1)

/** Clicks that the card offers together, in any order. */
const CHOICES: Readonly<Record<string, readonly Click[]>> = {
  elect: ['n1', 'n4', 'n5'],
  'cut-off-leader': ['n1-n3', 'n1-n4', 'n1-n5'],
}

const pick = <Item>(items: readonly Item[], random: () => number): Item =>
  items[Math.floor(random() * items.length)] ?? assert.fail()

/** Most clicks come soon. */
const clickTimes = (random: () => number) => () => Math.floor(random() ** 2 * 8_000)

function playRight<T extends Types, L extends Lesson<T>>(
  { course, lesson, bug }: Variant<T, L>,
  random: () => number,
): string[] {
  const student = new Student(course, lesson, bug)
  const choose = (click: Click): Click => {
    const all = CHOICES[lesson.id] ?? []
    if (!all.includes(click)) return click
    return pick(
      all.filter((each) => !student.clicks.some((made) => made.endsWith(` ${each}`))),
      random,
    )
  }
  const end = student.follow(clickTimes(random), undefined, choose)
  const { steps, actions } = student.player.run.value
  const requests = actions.filter(
    (each) => each.kind === 'ask' && course.isClientRequest(each.request),
  )
  const asked = steps.filter(({ text }) => /\b(add a song|delete (the sun|a|another) )/i.test(text))
  const wrong = end === 'done' && requests.length !== asked.length ? 'a request too many' : end
  return wrong === 'done' ? [] : [`${student.clicks.join(', ')}: ${wrong}`]
}

/** Strays until a notice appears, goes back, and follows the card. Null: the strays did no harm. */
function playBack<T extends Types, L extends Lesson<T>>(
  { course, lesson, bug }: Variant<T, L>,
  random: () => number,
): string[] | null {
  const student = new Student(course, lesson, bug)
  const { steps, world } = student.player.run.value
  const strays = straysOf(world.names).flatMap(([first]) =>
    typeof first === 'string' ? first : [],
  )
  student.follow(clickTimes(random), Math.floor(random() * steps.length))
  for (let count = 0; count < 2 && student.notice() === null; count += 1) {
    if (random() < 0.5) student.watch(student.now + Math.floor(random() ** 2 * 3_000))
    student.click(random() < 0.2 ? 'add' : pick(strays, random))
  }
  const first = student.follow(clickTimes(random))
  if (first === 'done') return null
  student.player.back()
  student.clicks.push(`back to ${student.now}`)
  const end = first === 'no end' ? 'no notice' : student.follow(clickTimes(random))
  return end === 'done' ? [] : [`${student.clicks.join(', ')}: ${end}`]
}

function testLesson<T extends Types, L extends Lesson<T>>(
  course: Course<T, L>,
  lesson: L,
  facts: StepFacts<Run<T>>,
  effort: Effort,
): void {
  for (const bug of [null, ...(lesson.without ? [lesson.without.bug] : [])]) {
    const name = `lesson ${lesson.id}${bug === null ? '' : ' without its rule'}`
    const variant = { course, lesson, bug }
    test(`${name}: whenever the student makes the clicks of the card, it ends without a notice`, () => {
      const random = new Random(SEED, name).next
      const wrong = Array.from({ length: effort.plays }, () => playRight(variant, random))
      assert.deepEqual(wrong.flat(), [])
    })
    test(`${name}: harmful strays are noticed, and after Back the card leads to the goal`, () => {
      const random = new Random(SEED, name).next
      const backs: string[][] = []
      for (let tries = 0; backs.length < effort.backs; tries += 1) {
        assert(tries < 50 * effort.backs, 'no stray is noticed')
        const wrong = playBack(variant, random)
        if (wrong !== null) backs.push(wrong)
      }
      assert.deepEqual(backs.flat(), [])
    })
    const texts = (bug === null ? lesson : lesson.without)?.steps.map(({ text }) => text).join()
    if (!Object.keys(facts).some((words) => texts?.includes(words))) continue
    test(`${name}: with and without a stray, the text of a step is true at every event while the card shows it`, () => {
      assert.deepEqual(falseClaims(variant, facts, effort), [])
    })
  }
}

export function testCards(effort: Effort): void {
  const { raft, commit, replicated } = courses
  for (const lesson of raftLessons) testLesson(raft, lesson, RAFT_STEPS, effort)
  for (const lesson of commitLessons) testLesson(commit, lesson, COMMIT_STEPS, effort)
  for (const lesson of replicatedLessons) testLesson(replicated, lesson, COMMIT_STEPS, effort)
}
