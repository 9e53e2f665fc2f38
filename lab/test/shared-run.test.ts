// Who plays the run of a link: its author, or the viewer.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { loseNoSong } from '../lessons/lose-no-song.ts'
import { oneWrite } from '../lessons/one-write.ts'
import { splitVote } from '../lessons/split-vote.ts'
import type { RaftLesson } from '../raft/lesson.ts'
import { raft } from './recorded/shown.ts'
import { Student } from './student.ts'

/** A viewer who has opened a link, which its author made after so many steps. */
function viewer(lesson: RaftLesson = loseNoSong, steps = lesson.steps.length) {
  const author = new Student(raft, lesson, null)
  assert.equal(
    author.follow(() => 500, steps),
    'done',
  )
  const student = new Student(raft, lesson, null)
  assert(student.player.follow(author.player.link('build'), 'build'))
  const lastClick = author.player.run.value.actions.at(-1)?.at ?? assert.fail()
  return { student, player: student.player, lastClick }
}

test('the link of a finished lesson is a replay until its goal, and the viewer has no part in its goal', () => {
  const { student, player, lastClick } = viewer()
  const replays = [loseNoSong.begin, lastClick - 1, lastClick, student.now].map((at) => {
    player.goTo(at)
    return player.isReplay
  })
  assert.deepEqual(replays, [true, true, true, false])
  assert.equal(player.hasPlayed, false)
})

test('a click of the viewer takes over, and the shared run stays a replay beside the new run', () => {
  const { student, player } = viewer()
  assert(student.click('add'))
  assert.equal(
    student.follow(() => 500),
    'done',
  )
  player.goTo(loseNoSong.begin)
  assert.deepEqual([player.isReplay, player.hasPlayed], [false, true])
  player.change(player.left.value[0] ?? assert.fail())
  assert.deepEqual([player.isReplay, player.hasPlayed], [true, false])
})

test('after Start again, a look back at one’s own clicks is no replay', () => {
  const { student, player } = viewer()
  player.restart(null)
  assert.equal(
    student.follow(() => 500),
    'done',
  )
  player.goTo(loseNoSong.begin)
  assert.deepEqual([player.isReplay, player.hasPlayed], [false, true])
})

for (const steps of [1, splitVote.steps.length]) {
  test(`a link after step ${steps} is a replay, although all its clicks lie in the first millisecond`, () => {
    const { student, player, lastClick } = viewer(splitVote, steps)
    assert.equal(lastClick, splitVote.begin)
    while (player.card.step !== undefined) {
      assert(player.isReplay, `at ${student.at}`)
      player.frame(100, false)
    }
    assert.deepEqual([player.isReplay, player.hasPlayed], [false, false])
  })
}

test('a link is no replay while the card asks the viewer for a click', () => {
  const { student, player } = viewer(loseNoSong, 1)
  player.goTo(student.now)
  assert.notEqual(player.card.click, null)
  assert.equal(player.isReplay, false)
})

test('a viewer who presses play at a stop after the end of the shared run gets the credit', () => {
  for (const steps of [1, 2, 3, 4]) {
    const { student, player } = viewer(oneWrite, steps)
    const isFinished = steps === oneWrite.steps.length
    player.goTo(student.now)
    assert.equal(player.isReplay, false)
    assert.equal(
      student.follow(() => 500),
      'done',
    )
    assert.deepEqual([student.clicks, player.hasPlayed], [[], !isFinished], `after step ${steps}`)
  }
})

test('Go back takes over a shared run', () => {
  const { student, player } = viewer()
  player.goTo(student.now - 100)
  student.notice()
  player.back()
  assert.equal(player.isReplay, false)
})
