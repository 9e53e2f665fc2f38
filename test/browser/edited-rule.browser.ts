import assert from 'node:assert/strict'
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { pathToFileURL } from 'node:url'
import { temporaryFolder } from '../support/leftovers.ts'
import { build, copyOfSources, edit } from '../support/working-copy.ts'
import { choose, PLAYS, playToGoal } from './lab-page.ts'
import { openBrowser, Tab } from './tab.ts'

test('edited rules build with one warning, and their lessons say that they have no switch', async () => {
  const copy = copyOfSources(temporaryFolder('C# '))
  // The first edit keeps the rule, so its lesson can be played to the end. The second leaves names unused.
  edit(
    copy,
    'picture-2pc/protocol/coordinator.ts',
    'votes.every((vote) => vote?.vote ===',
    '!votes.some((vote) => vote?.vote !==',
  )
  edit(
    copy,
    'music-raft/raft/election.ts',
    "isUpToDate({ term, index }, state.log.last) ? 'granted' : 'logBehind'",
    "'granted'",
  )
  const { status, stdout, stderr } = build(copy)
  assert.equal(status, 0, stdout + stderr)
  assert.match(stdout + stderr, /^Warning: .*P6-no-taken-for-yes.*R6-log-not-compared.*\n$/)
  for (const file of ['index.js', 'index.d.ts']) {
    assert(existsSync(join(copy, 'dist/music-raft/library', file)), file)
  }

  await using browser = await openBrowser()
  await using tab = await Tab.open(browser, pathToFileURL(join(copy, 'dist/web/lab/lab.html')).href)
  const { page } = tab
  const play = (id: string) =>
    playToGoal(page, PLAYS.find(({ lesson }) => lesson === id) ?? assert.fail(id), 'mouse')
  const counts = () =>
    Promise.all(['no-switch', 'without'].map((id) => page.getByTestId(id).count()))
  await play('one-no')
  assert.deepEqual(await counts(), [1, 0])
  await play('in-doubt')
  assert.deepEqual(await counts(), [0, 1])
  await choose(page, 'free-raft')
  await page.getByTestId('no-switch').waitFor()
  assert.equal(await page.locator('option:disabled').getAttribute('value'), 'R6-log-not-compared')
})
