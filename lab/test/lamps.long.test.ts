import assert from 'node:assert/strict'
import { test } from 'node:test'
import { labelOf } from '../../common/sequence/words.ts'
import { participants } from '../commit/queries.ts'
import type { CommitTypes } from '../commit/types.ts'
import { freePlay } from '../lessons/all.ts'
import { threeCoordinators } from '../lessons/three-coordinators.ts'
import type { Course } from '../run/course.ts'
import type { Lesson } from '../run/lesson.ts'
import { Lines } from '../run/lines.ts'
import { Run } from '../run/run.ts'
import { fuzz, search } from '../run/search.ts'
import { sequenceOf } from '../run/sequence.ts'
import type { Types } from '../world/process.ts'
import { Random } from '../world/random.ts'
import { bundledCourses } from './bundled.ts'

const { raft, commit, replicated } = await bundledCourses()

/** What the text of each lamp must speak of. */
const TEXTS: Readonly<Record<string, RegExp>> = {
  oneLeader: /^Election Safety: n\d and n\d lead in term \d+$/,
  kept: /^Leader Completeness: n\d leads in term \d+ without .* \(its (log ends before|entry there is of term \d+)\)$/,
  same: /^(State Machine Safety|Log Matching): /,
  majority: /^\d of \d disks are left/,
  allOrNone: /^agreement: (?=.*: commit)(?=.*: abort)/,
  oneNo: /^unanimity: .* without a yes of n\d/,
  final: /^no reversal: /,
}

/** The lamps that turn red first, or the assertion that keeps the nodes from breaking a promise. */
const BREAKS: Readonly<Record<string, readonly string[] | RegExp>> = {
  'R6-vote-seen-is-vote-given': /a vote is given once in a term/,
  'O4-minority-elects': ['kept'],
  'R6-log-not-compared': ['kept'],
  'R7-consistent-entries-deleted': /may not be dropped: .* are committed/,
  'R24-wiped-disk-votes': ['kept'],
  'P19-ack-before-commit-is-saved': ['allOrNone'],
  'P6-no-taken-for-yes': ['allOrNone', 'oneNo'],
  'P9-decides-by-itself': ['allOrNone'],
}

function assertDisksDiffer(run: Run<CommitTypes>): void {
  const views = participants(run.world.recording, run.now).map(({ view }) => view)
  const deleters = views.filter(({ records }) => records.some(({ type }) => type === 'commit'))
  const isKept = (picture: string) => deleters.some(({ pictures }) => !pictures.includes(picture))
  assert(
    views.some(({ pictures }) => pictures.some(isKept)),
    'all disks agree',
  )
}

function testRules<T extends Types, L extends Lesson<T>>(course: Course<T, L>, lesson: L): void {
  for (const { bug } of lesson.rules ?? []) {
    test(`lab: without the rule of ${bug}, the search names the moment of the break, and lamp, story and diagram tell it`, () => {
      const { found, at } = [...search(course, lesson, bug, 1)].at(-1) ?? assert.fail()
      assert(found !== null)
      const run = new Run({ lesson, bug, actions: found }, course.protocol(lesson, bug))
      run.advanceTo(Math.ceil(at))
      const { violations, assertions } = run.world.recording
      assert(
        found.every((click) => click.at <= at),
        'a click comes after the break',
      )
      assert.equal([...violations, ...assertions][0]?.at, at)
      const story = new Lines(course, run).all()
      const rows = sequenceOf(course, run, run.now).rows.map(labelOf)
      const expected = BREAKS[bug] ?? assert.fail()
      if (expected instanceof RegExp) {
        assert.deepEqual(violations, [])
        const line = story.find(({ weight }) => weight === 'broken')
        assert.match(
          line?.text ?? '',
          /^Node \d gives up rather than .+, which would break the promise “.+”\.$/,
        )
        assert.match(line?.why ?? '', expected)
        const notes = rows.filter((row) => /gives up|assertion/.test(row))
        assert.deepEqual(
          notes.map((row) => expected.test(row)),
          assertions.map(() => true),
        )
      } else {
        assert.deepEqual([...new Set(violations.map(({ invariant }) => invariant))], expected)
        for (const { title } of course.lamps.filter(({ id }) => expected.includes(id))) {
          assert(story.some(({ text }) => text === `Broken promise: “${title}”.`))
          assert(rows.some((row) => row.startsWith(`Broken promise: “${title}”.`)))
        }
      }
      // Whatever else breaks, it is a promise of its own lamp, and the story agrees with the disks.
      run.advanceTo(run.now + 10_000)
      if (lesson.id === 'free-commit') assertDisksDiffer(run as unknown as Run<CommitTypes>)
      for (const { invariant, what } of violations) assert.match(what, TEXTS[invariant] ?? /^$/)
      for (const { why = '' } of new Lines(course, run).all()) {
        const [, label] = /has no commit record of (T\d+)/.exec(why) ?? []
        const disk = course.nodeDetails(run.world.names[0] ?? '', run.world.recording, run.now)
        assert(!JSON.stringify(disk).includes(`${label} commit`), why)
      }
    })
  }
}

testRules(raft, freePlay.raft)
testRules(commit, freePlay.commit)

function testNoRuleOff<T extends Types, L extends Lesson<T>>(
  course: Course<T, L>,
  lesson: L,
  disks: RegExp,
): void {
  test(`lab: with no rule off and most disks kept, random play in ${lesson.id} turns no lamp red and stops no node`, () => {
    for (let seed = 1; seed <= 200; seed += 1) {
      const run = new Run<T>({ lesson, bug: null, actions: [] }, course.protocol(lesson, null))
      fuzz(course, run, new Random(seed, 'clicks').next, 25_000)
      const { violations, assertions } = run.world.recording
      const wiped = new Set(
        run.actions.flatMap((each) =>
          each.kind === 'wipe' && disks.test(each.node) ? each.node : [],
        ),
      )
      const isMostKept = 2 * wiped.size < run.world.names.filter((node) => disks.test(node)).length
      const wrong = violations.filter(
        ({ invariant }) =>
          isMostKept || !course.lamps.some(({ id, hasLimit }) => id === invariant && hasLimit),
      )
      assert.deepEqual([...wrong, ...assertions], [], `seed ${seed}`)
    }
  })
}

function testWords<T extends Types, L extends Lesson<T>>(course: Course<T, L>, lesson: L): void {
  test(`lab: with any rule off, story and diagram of random play in ${lesson.id} have no raw name, and say why a node gives up`, () => {
    for (const { bug } of (lesson.rules ?? []).concat(lesson.without ?? [])) {
      for (let seed = 1; seed <= 40; seed += 1) {
        const run = new Run<T>({ lesson, bug, actions: [] }, course.protocol(lesson, bug))
        fuzz(course, run, new Random(seed, 'clicks').next, 25_000)
        run.advanceTo(run.now + 5_000)
        const texts = [
          ...new Lines(course, run).all().map(({ text, why }) => `${text} ${why}`),
          ...sequenceOf(course, run, run.now).rows.map(labelOf),
        ]
        const raw = /\b(n\d|c\d?)\b|promise: “[a-z]|a check in its own code/
        assert.deepEqual(
          texts.filter((text) => raw.test(text)),
          [],
          `${bug}, seed ${seed}`,
        )
      }
    }
  })
}

testWords(raft, freePlay.raft)
testWords(commit, freePlay.commit)
testWords(replicated, { ...threeCoordinators, steps: [] })

testNoRuleOff(raft, freePlay.raft, /n/)
testNoRuleOff(commit, freePlay.commit, /./)
testNoRuleOff(replicated, { ...threeCoordinators, steps: [] }, /c/)
