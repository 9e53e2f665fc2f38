import assert from 'node:assert/strict'
import { test } from 'node:test'
import { freePlay } from '../lessons/all.ts'
import { Player, type SearchProgress } from '../web/player.ts'
import { bundledCourses } from './bundled.ts'

const { raft, commit } = await bundledCourses()

test('lab: Start again ends a search, at any moment of it, and the run of the viewer stays', async () => {
  const bug = 'P6-no-taken-for-yes'
  for (let turns = 0, isOver = false; !isOver; turns += 1) {
    const player = new Player(commit, freePlay.commit)
    player.restart(bug)
    const search = player.search()
    for (let turn = 0; turn < turns; turn += 1) await new Promise((resolve) => setTimeout(resolve))
    isOver = player.searchProgress.value?.isOver === true
    player.restart(bug)
    const own = player.run.value
    await search
    assert(player.run.value === own, `after ${turns} turns`)
    assert.equal(player.searchProgress.value, null)
    turns *= 2
  }
})

test('lab: a search names one number of clicks, and shows its run from before the first of them', async () => {
  const player = new Player(raft, freePlay.raft)
  player.restart('O4-minority-elects')
  const found: SearchProgress[] = []
  player.searchProgress.subscribe((progress) => {
    if (progress?.clicks != null) found.push(progress)
  })
  await player.search()
  const { actions } = player.run.value
  assert.deepEqual(
    found.map(({ clicks }) => clicks),
    [actions.length],
  )
  assert(player.at.value < (actions[0]?.at ?? 0))
})
