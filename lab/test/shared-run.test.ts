// Who plays the run of a link: its author, or the viewer.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { loseNoSong } from '../lessons/lose-no-song.ts'
import { raft } from './recorded/shown.ts'
import { Student } from './student.ts'

/** A viewer who has opened the link of a finished lesson. */
function viewer() {
  const author = new Student(raft, loseNoSong, null)
  assert.equal(
    author.follow(() => 500),
    'done',
  )
  const student = new Student(raft, loseNoSong, null)
  assert(student.player.follow(author.player.link('build'), 'build'))
  const lastClick = author.player.run.value.actions.at(-1)?.at ?? assert.fail()
  return { student, player: student.player, lastClick }
}

test('a link is a replay until its last click, and the viewer has no part in its goal', () => {
  const { student, player, lastClick } = viewer()
  const replays = [loseNoSong.begin, lastClick - 1, lastClick, student.now].map((at) => {
    player.goTo(at)
    return player.isReplay
  })
  assert.deepEqual(replays, [true, true, false, false])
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
