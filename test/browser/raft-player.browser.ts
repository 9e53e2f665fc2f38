// The queue as a listener uses it, on a small screen and on a phone.
import assert from 'node:assert/strict'
import { after, before, beforeEach, test } from 'node:test'
import type { Browser } from 'playwright-core'
import { NO_ELECTIONS, type Node, RaftCluster } from '../../music-raft/test/cluster.ts'
import { eventually } from '../support/child.ts'
import { RaftPage, SCREENS, votesOf } from './raft-page.ts'
import { openBrowser } from './tab.ts'

let browser: Browser
let cluster: RaftCluster
let leader: Node

before(async () => {
  ;[browser, cluster] = await Promise.all([
    openBrowser(),
    RaftCluster.start({ size: 3, env: { ...NO_ELECTIONS, FAULTS: 'true' } }),
  ])
  leader = await cluster.leader()
})

beforeEach(async () => {
  for (const id of await leader.ids()) await leader.call('queue', 'RemoveTrack', { id })
})

after(async () => {
  await browser?.close()
  await cluster?.stop()
})

for (const screen of SCREENS) {
  test(`${screen.size}: songs can be added and played by keyboard, and the current song is visible without scrolling`, async () => {
    await using raft = await RaftPage.open(browser, leader, screen)
    const { page } = raft
    await raft.show('Queue')
    const form = page.getByTestId('add-form')
    await page.getByTestId('up-next').getByText('Nothing is queued').waitFor()
    await raft.assertInFirstScreen(form)
    assert.equal(await form.getByLabel('Id').count(), 0)
    await form.getByLabel('Title').focus()
    for (const text of ['Heartbeat', 'Term Seven']) {
      await page.keyboard.type(text)
      await page.keyboard.press('Tab')
    }
    await page.keyboard.type('2:37\n')
    await raft.track('Term Seven - Heartbeat').waitFor()
    await page.keyboard.type('Retry\n')
    await raft.track('Term Seven - Retry').waitFor()
    await page.getByTestId('up-next').getByText('Heartbeat').waitFor()
    await page.getByRole('button', { name: 'Play next' }).press('Enter')
    await page.getByTestId('playing').getByText('Heartbeat').waitFor()
    await page.getByTestId('playing').getByText('Term Seven · 2:37').waitFor()
    await page.getByTestId('up-next').getByText('Retry').waitFor()
    await raft.assertInFirstScreen(page.getByRole('region', { name: 'Player' }))
    await raft.assertInFirstScreen(raft.track('Term Seven - Retry'))
    await leader.call('queue', 'PlayNext')
    await page.getByTestId('playing').getByText('Retry').waitFor()
    await raft.assertLooksRight('the queue')
  })

  test(`${screen.size}: a user has one vote per song, which the browser remembers and the user can withdraw`, async () => {
    await leader.add('first')
    await leader.add('second')
    await using raft = await RaftPage.open(browser, leader, screen)
    const { page } = raft
    await raft.show('Queue')
    const arrow = (name: string, pressed: boolean) =>
      page.getByRole('button', { name: `${name} T second`, pressed })
    const counts = async (votes: number) => {
      await raft.settled()
      await raft
        .track('second')
        .getByTestId('votes')
        .getByText(`${votes}`, { exact: true })
        .waitFor()
      assert.equal(await votesOf(leader, 'second'), votes)
    }
    await arrow('Upvote', false).press('Enter')
    await counts(1)
    // The row has moved, and has kept the focus.
    await page.keyboard.press('Enter')
    await counts(0)
    for (let times = 0; times < 5; times += 1) await page.keyboard.press('Enter')
    await counts(1)
    assert.doesNotMatch(await page.locator('body').innerText(), /has votes|"second"/)
    await page.reload()
    await arrow('Upvote', true).waitFor()
    await raft.assertLooksRight('a vote')
    await arrow('Downvote', false).click()
    await counts(-1)
    await page.getByTestId('track').last().getByText('T second').waitFor()
    await raft.noticed()
    await arrow('Upvote', false).click()
    await counts(1)

    // While the page is closed, the song is played and queued again.
    await raft.tab.assertSound()
    const address = page.url()
    await page.goto('about:blank')
    await leader.call('queue', 'PlayNext')
    await leader.add('second')
    await page.goto(address)
    await arrow('Upvote', false).click()
    await counts(1)
  })

  test(`${screen.size}: the form refuses a song if one with the same title and artist, or the same id, is already queued`, async () => {
    await leader.add('other')
    await using raft = await RaftPage.open(browser, leader, screen)
    await raft.show('Queue')
    const alert = raft.page.getByTestId('add-form').getByRole('alert')
    await raft.add({ title: 't OTHER', artist: 'a' })
    await alert.getByText('“t OTHER” is already queued, at place 1.').waitFor()
    await raft.add({ id: 'other', title: 'New' })
    await alert.getByText('A track with the id “other” is already queued.').waitFor()
    assert.deepEqual(await leader.ids(), ['other'])
    await raft.assertLooksRight('the form with an id')
  })

  test(`${screen.size}: the cluster view starts with the logs collapsed; the queue view has no fault injection buttons`, async (t) => {
    await using raft = await RaftPage.open(browser, leader, screen)
    const { page } = raft
    await eventually('all are heard', async (see) => see(await raft.heard()) === 3)
    await page
      .getByTestId(/^commands-/)
      .first()
      .waitFor()
    t.diagnostic(`${await page.evaluate('document.documentElement.scrollHeight')} px long`)
    assert.equal(await page.getByText(/^(Heard|Work)$/).count(), 0)
    const log = page.getByTestId(`log-${leader.id}`)
    assert.equal(await log.count(), 0)
    await page.getByRole('button', { name: 'Logs', exact: true, expanded: false }).press('Enter')
    await log.waitFor()
    await raft.assertLooksRight('the unfolded cluster')
    await page.keyboard.press('Space')
    await log.waitFor({ state: 'detached' })
    await raft.show('Queue')
    await page.getByTestId('playing').waitFor()
    assert.equal(await page.getByTestId(/^commands-/).count(), 0)
  })
}

test('queue page: an upvote cast in one tab can be withdrawn in another, and a refused upvote is not shown as cast', async () => {
  await leader.add('song')
  await using raft = await RaftPage.open(browser, leader)
  raft.tab.expect(/status of 400/)
  await raft.show('Queue')
  const other = await raft.page.context().newPage()
  await other.goto(raft.page.url())
  const up = (pressed: boolean, page = raft.page) =>
    page.getByRole('button', { name: 'Upvote T song', pressed })
  await up(false, other).waitFor()
  const json = { outcome: 'refused', retryable: false, message: 'not today' }
  await raft.page.route('**/VoteTrack', (route) => route.fulfill({ status: 400, json }), {
    times: 1,
  })
  await up(false).click()
  await raft.page.locator('[data-testid=change][data-state=refused]').waitFor()
  await up(false).click()
  await eventually('it is counted', async (see) => see(await votesOf(leader, 'song')) === 1)
  await up(true, other).click()
  await eventually('it is taken back', async (see) => see(await votesOf(leader, 'song')) === 0)
  await up(false).waitFor()
  await raft.tab.assertSound()
})
