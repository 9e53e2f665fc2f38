// Plays every lesson, with its rule on and off, with each stray action before each step, and then follows the card.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { commitLessons, raftLessons, replicatedLessons } from '../lessons/all.ts'
import type { Course } from '../run/course.ts'
import type { Lesson } from '../run/lesson.ts'
import { ended, follow } from '../run/reach.ts'
import { Run } from '../run/run.ts'
import type { Types } from '../world/process.ts'
import { bundledCourses } from './bundled.ts'
import { COMMIT_FACTS, RAFT_FACTS } from './closing-facts.ts'
import { straysOf, take } from './strays.ts'

function testLesson<T extends Types, L extends Lesson<T>>(
  course: Course<T, L>,
  lesson: L,
  facts: Readonly<Record<string, (run: Run<T>) => void>>,
): void {
  for (const bug of [null, ...(lesson.without ? [lesson.without.bug] : [])]) {
    const name = bug === null ? lesson.id : `${lesson.id} off`
    const replay = (actions: Run<T>['actions'], until: number) => {
      const run = new Run<T>({ lesson, bug, actions }, course.protocol(lesson, bug))
      run.advanceTo(until)
      return run
    }
    test(`lesson ${name}: wherever it ends after a stray action, its closing text is true`, () => {
      const plain = replay([], lesson.begin)
      assert(ended(follow(course, plain)), 'the card leads to the goal')
      const wrong: string[] = []
      let endings = 0
      for (const [step, since] of [lesson.begin, ...plain.done.slice(0, -1)].entries()) {
        // The click that has finished the step before belongs to it.
        const before = plain.actions.filter(({ at }) => at <= since)
        const needed = [...Array(before.length + 1).keys()].map((count) => before.slice(0, count))
        const actions =
          needed.find((some) => replay(some, since).done.length >= step) ?? assert.fail()
        for (const stray of straysOf(plain.world.names)) {
          const run = replay(actions, since)
          if (!take(course, run, stray)) continue
          if (!ended(follow(course, run))) continue
          endings += 1
          const end = run.done.at(-1) ?? 0
          try {
            assert(bug === null || run.world.recording.violations.length > 0, 'no lamp is red')
            ;(facts[name] ?? assert.fail('no facts'))(
              replay(
                run.actions.filter(({ at }) => at <= end),
                end,
              ),
            )
          } catch (error) {
            wrong.push(
              `before step ${step + 1}, ${JSON.stringify(stray)}: ${(error as Error).message.replace(/\s+/g, ' ').slice(0, 200)}`,
            )
          }
        }
      }
      assert.deepEqual(wrong, [])
      assert(endings > 10 * plain.steps.length, `it ends only ${endings} times`)
    })
  }
}

const { raft, commit, replicated } = await bundledCourses()
for (const lesson of raftLessons) testLesson(raft, lesson, RAFT_FACTS)
for (const lesson of commitLessons) testLesson(commit, lesson, COMMIT_FACTS)
for (const lesson of replicatedLessons) testLesson(replicated, lesson, COMMIT_FACTS)
