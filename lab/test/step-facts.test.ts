// card.test.ts checks the facts of the steps. These tests show that no claim escapes that check.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { commitLessons, raftLessons, replicatedLessons } from '../lessons/all.ts'
import { allSayYes } from '../lessons/all-say-yes.ts'
import { figure8 } from '../lessons/figure-8.ts'
import type { Lesson } from '../run/lesson.ts'
import type { Types } from '../world/process.ts'
import { type CommitRun, disksWith, keepers, NODES, type RaftRun } from './closing-facts.ts'
import { falseClaims, wordsOf } from './false-claims.ts'
import { commit, raft } from './recorded/shown.ts'
import { COMMIT_STEPS, RAFT_STEPS, TIMELESS } from './step-facts.ts'
import type { Stray } from './strays.ts'

const INSTRUCTION = /^(then |now )?(add|click|delete|do|press|turn|wait|wake|watch) /i

const textsOf = <T extends Types>({ steps, without }: Lesson<T>): readonly string[] =>
  [...steps, ...(without?.steps ?? [])].map(wordsOf)

const TEXTS = [
  ...raftLessons.flatMap(textsOf),
  ...commitLessons.flatMap(textsOf),
  ...replicatedLessons.flatMap(textsOf),
]
const CLAIMS = Object.keys({ ...RAFT_STEPS, ...COMMIT_STEPS })

test('each sentence of a step is an instruction, a question, a timeless rule, or a claim that is checked', () => {
  const unchecked = TEXTS.flatMap((text) => text.split(/(?<=[.!?]) /)).filter(
    (sentence) =>
      !INSTRUCTION.test(sentence) &&
      !sentence.endsWith('?') &&
      !TIMELESS.some((words) => sentence.startsWith(words)) &&
      !CLAIMS.some((words) => words.includes(sentence)),
  )
  assert.deepEqual(unchecked, [])
})

test('each claim that is checked stands in a step', () => {
  const unused = [...CLAIMS, ...TIMELESS].filter((words) => !TEXTS.join().includes(words))
  assert.deepEqual(unused, [])
})

const only = (...strays: readonly Stray[]) => ({ strays: () => strays, strayAfterMs: [0] })

test('the check finds a claim that is true when its step begins, and false some events later', () => {
  const hasNobodyDeleted = (run: CommitRun) => assert.deepEqual(keepers(run, 'sun'), NODES)
  const variant = { course: commit, lesson: allSayYes, bug: null }
  const words = 'Press play for phase 2.'
  const atFirst = { [words]: { always() {}, atFirst: hasNobodyDeleted } }
  assert.deepEqual(falseClaims(variant, atFirst, only()), [])
  assert.equal(falseClaims(variant, { [words]: { always: hasNobodyDeleted } }, only()).length, 1)
})

test('the check finds a claim that only a stray in its own step makes false', () => {
  const always = (run: RaftRun) => assert(disksWith(run, 'B').length >= 3)
  const variant = { course: raft, lesson: figure8, bug: null }
  const facts = { 'Is it safe?': { always } }
  assert.deepEqual(falseClaims(variant, facts, only()), [])
  assert.match(falseClaims(variant, facts, only(['n3 wipe'])).join(), /n3 wipe.*step 2/)
})
