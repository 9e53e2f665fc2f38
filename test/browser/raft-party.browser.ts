// The queue at a party: on phones, with several people, and with a very long list.
import assert from 'node:assert/strict'
import { after, before, test } from 'node:test'
import type { Browser } from 'playwright-core'
import { NO_ELECTIONS, type Node, RaftCluster } from '../../music-raft/test/cluster.ts'
import { RaftPage } from './raft-page.ts'
import { openBrowser } from './tab.ts'

const TITLES = ['Dancing Queen', 'Smells Like Teen Spirit (Remastered)', 'Hey Ya!', 'September']

let browser: Browser
let cluster: RaftCluster
let leader: Node

before(async () => {
  ;[browser, cluster] = await Promise.all([
    openBrowser(),
    RaftCluster.start({ size: 1, env: { ...NO_ELECTIONS, RECORD: 'party' } }),
  ])
  leader = await cluster.leader()
  const tracks = TITLES.map((title) => ({ id: title, title, artist: 'Somebody', duration: 200 }))
  await leader.call('queue', 'AddTracks', { tracks })
})

after(async () => {
  await browser?.close()
  await cluster?.stop()
})

test('queue page: on a phone, the first song is visible without scrolling, titles are not cut off, and an upvote does not shift the list', async (t) => {
  await using raft = await RaftPage.open(browser, leader, { size: 'phone' })
  const { page } = raft
  const recording = page.getByRole('button', { name: 'Save what happened' })
  await recording.waitFor()
  await raft.show('Queue')
  await recording.waitFor({ state: 'detached' })
  const top = async () => (await page.getByTestId('track').first().boundingBox())?.y ?? Infinity
  const first = await top()
  t.diagnostic(`the first song stands at ${first} px`)
  assert.ok(first < 340, `${first} px`)
  const cut = await page
    .locator('[data-testid=track] .track-words > .user-text')
    .evaluateAll((all) =>
      all.map((it) => it.scrollWidth > it.clientWidth || it.scrollHeight > it.clientHeight + 1),
    )
  assert.deepEqual(cut, [false, false, false, false])

  await page.getByRole('button', { name: 'Upvote Dancing Queen' }).tap()
  const latest = page.getByTestId('latest-change')
  await latest.getByText('Done').waitFor()
  await raft.assertInFirstScreen(latest)
  assert.equal(await top(), first, 'the list does not move under the finger')
  assert.equal(await page.getByTestId('toast').count(), 0)
  await raft.assertLooksRight('the queue on a phone')
})

test('queue page: if two people press Play next at the same time, the queue advances by only one song', async () => {
  await using one = await RaftPage.open(browser, leader)
  await using two = await RaftPage.open(browser, leader, { size: 'phone' })
  const [next = '', ...rest] = await leader.ids()
  let release: () => void = () => undefined
  const bothPressed = new Promise<void>((resolve) => {
    release = resolve
  })
  for (const raft of [one, two]) {
    await raft.page.route('**/Play*', (route) => bothPressed.then(() => route.continue()))
    await raft.show('Queue')
    await raft.page.getByTestId('up-next').getByText(next).waitFor()
    await raft.page.getByRole('button', { name: 'Play next' }).click()
  }
  release()
  const stateOf = async (raft: RaftPage) => {
    await raft.settled()
    return raft.page.getByTestId('change').getAttribute('data-state')
  }
  assert.deepEqual([await stateOf(one), await stateOf(two)].sort(), ['done', 'noEffect'])
  assert.deepEqual([await leader.ids('GetHistory'), await leader.ids()], [[next], rest])
})

test('queue page: among 50,000 songs, search finds the last one, and one that was added since the last search', async (t) => {
  for (let from = 0; from < 50_000; from += 500) {
    const tracks = Array.from({ length: 500 }, (_, at) => {
      return { id: `${from + at}`, title: `Song number ${from + at}`, artist: 'Many' }
    })
    await leader.call('queue', 'AddTracks', { tracks }, { deadlineMs: 30_000 })
  }
  await using raft = await RaftPage.open(browser, leader)
  const { page } = raft
  await raft.show('Queue')
  const box = page.getByRole('searchbox')
  const began = Date.now()
  await box.fill('number 49999')
  await raft.track('49999').waitFor()
  t.diagnostic(`the first search took ${Date.now() - began} ms`)
  await box.fill('Wonderwall')
  const nothing = page.getByText('No track matches')
  await nothing.waitFor()
  await box.fill('')
  await raft.add({ id: 'new', title: 'Wonderwall' })
  await page.locator('[data-testid=change][data-state=done]').waitFor()
  await box.fill('Wonderwall')
  await raft.track('new').or(nothing).waitFor()
  assert.equal(await nothing.count(), 0)
  await raft.tab.assertSound()
})
