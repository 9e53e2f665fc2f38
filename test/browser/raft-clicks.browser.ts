// On the page of the music, a click does what was meant, or the page says that it was not taken.
import assert from 'node:assert/strict'
import { after, before, beforeEach, test } from 'node:test'
import { setTimeout as sleep } from 'node:timers/promises'
import type { Browser, Request } from 'playwright-core'
import { LONG_TIMEOUTS, type Node, RaftCluster } from '../../music-raft/test/cluster.ts'
import { eventually } from '../support/child.ts'
import { assertSaysNotTaken, click, clickJustAfter, middleOf, notTaken, tap } from './hand.ts'
import { RaftPage, votesOf } from './raft-page.ts'
import { openBrowser, SIZES, type TabOptions } from './tab.ts'

const SONGS = Array.from({ length: 30 }, (_, at) => `s${at + 1}`)

let browser: Browser
let cluster: RaftCluster
let leader: Node

before(async () => {
  ;[browser, cluster] = await Promise.all([
    openBrowser(),
    RaftCluster.start({ size: 3, env: LONG_TIMEOUTS }),
  ])
})

beforeEach(async () => {
  leader = await cluster.leader()
  for (const id of await leader.ids()) await remove(id)
  await leader.call('queue', 'AddTracks', { tracks: SONGS.map((id) => ({ id, title: id })) })
})

after(async () => {
  await browser?.close()
  await cluster?.stop()
})

async function openQueue(options: TabOptions = {}): Promise<RaftPage> {
  const raft = await RaftPage.open(browser, leader, options)
  await raft.show('Queue')
  await raft.track('s3').waitFor()
  await raft.noticed()
  return raft
}

const remove = (id: string) => leader.call('queue', 'RemoveTrack', { id })
const upvote = (id: string) => leader.call('queue', 'VoteTrack', { id, up: true })
const downvote = (id: string) => leader.call('queue', 'VoteTrack', { id, up: false })
const button = (raft: RaftPage, id: string, name: string) =>
  raft.track(id).getByRole('button', { name })
const playNext = (raft: RaftPage) => middleOf(raft.page.getByRole('button', { name: 'Play next' }))
const played = async () => SONGS.length - (await leader.ids()).length

test('a click on a row that has just gone is not taken, whether another row or nothing has its place', async () => {
  for (const id of SONGS.slice(4)) await remove(id)
  await using raft = await openQueue()
  for (const id of ['s4', 's1']) {
    const place = await middleOf(button(raft, id, 'Upvote'))
    await clickJustAfter(raft.page, '[data-testid=queue-list]', place, () => remove(id))
    await assertSaysNotTaken(raft.page, place)
    await sleep(1100)
  }
  assert.equal(await raft.page.getByTestId('change').count(), 0)
  await click(raft.page, await middleOf(button(raft, 's3', 'Upvote')))
  assert.equal(await notTaken(raft.page).count(), 0)
  await eventually('it counts', async () => (await votesOf(leader, 's3')) === 1)
})

test('in the lower half of the window too, a vote counts for the song that was under the pointer', async () => {
  await using raft = await openQueue({ size: 'phone' })
  const place = await middleOf(button(raft, 's7', 'Upvote'))
  const { height } = SIZES.phone
  assert.ok(place[1] > 0.75 * height && place[1] < height, `the click is at ${place}`)
  await clickJustAfter(raft.page, '[data-testid=track]', place, () => upvote('s30'))
  await raft.page.locator('[data-testid=change][data-state=done]').waitFor()
  assert.deepEqual([await votesOf(leader, 's6'), await votesOf(leader, 's7')], [0, 1])
})

test('a row that has gone from a held list is dimmed, its buttons are off, and a tap on it says so', async () => {
  await using raft = await openQueue({ size: 'phone' })
  const place = await middleOf(button(raft, 's1', 'Upvote'))
  await raft.page.evaluate(`const hold = () =>
    document.querySelector('.track').dispatchEvent(new PointerEvent('pointermove', { bubbles: true }))
    hold(), setInterval(hold, 100)`)
  await remove('s1')
  await raft.page.getByText('29 tracks').waitFor()
  assert.equal(await raft.track('s1').getByRole('button', { disabled: true }).count(), 3)
  assert.equal(
    await raft.page.evaluate(
      `getComputedStyle(document.querySelector('.track-words:not(p)')).opacity`,
    ),
    '0.5',
  )
  await tap(raft.page, place)
  await assertSaysNotTaken(raft.page, place)
  assert.equal(await raft.page.getByTestId('change').count(), 0)
})

test('a click on the red button of a dialog that has just opened is not taken, and the words lie above the dialog', async () => {
  await using raft = await openQueue({ size: 'phone' })
  const bin = await middleOf(button(raft, 's1', 'Remove'))
  await clickJustAfter(raft.page, 'dialog', 'dialog .danger', () => tap(raft.page, bin))
  const red = await middleOf(raft.page.locator('dialog .danger'))
  await assertSaysNotTaken(raft.page, red)
  await raft.tab.assertAccessible('the words')
  assert.equal(await played(), 0)
  await raft.noticed()
  await tap(raft.page, red)
  await raft.track('s1').waitFor({ state: 'detached' })
  assert.equal(await notTaken(raft.page).count(), 0)
})

for (const [who, fields] of [
  ['Chromium', { buttons: 1 }],
  ['other browsers', { pointerType: '' }],
] as const) {
  test(`the click of a screen reader goes to its own button, also just after rows have swapped: ${who}`, async () => {
    await using raft = await openQueue()
    const own = '[aria-label="Upvote s2"]'
    await clickJustAfter(raft.page, '[data-testid=track]', own, () => upvote('s2'), fields)
    await raft.page.locator('[data-testid=change][data-state=done]').waitFor()
    assert.deepEqual([await votesOf(leader, 's1'), await votesOf(leader, 's2')], [0, 2])
  })
}

const LIST_TOP = `document.querySelector('[data-testid=queue-list] ol').getBoundingClientRect().top`
/** A browser may keep the rows in sight still, while one passes them. */
const ROW_PX = 56

for (const size of ['phone', 'small'] as const) {
  test(`the view stays where it is after a vote, wherever the song goes: ${size}`, async () => {
    await using raft = await openQueue({ size })
    for (const [id, arrow, scroll, at] of [
      ['s3', 'Downvote', 'nearest', -1],
      ['s25', 'Upvote', 'center', 0],
      ['s12', 'Downvote', 'start', -1],
      ['s8', 'Upvote', 'start', 0],
    ] as const) {
      await raft.track(id).evaluate((row, block) => row.scrollIntoView({ block }), scroll)
      if (scroll === 'start' && size === 'small') await raft.page.evaluate('scrollTo(0, 0)')
      // The line about the last vote lies over the top of a phone's page.
      if (scroll === 'start' && size === 'phone') await raft.page.evaluate('scrollBy(0, -10)')
      await raft.noticed()
      const before: number = await raft.page.evaluate(LIST_TOP)
      await (size === 'phone' ? tap : click)(raft.page, await middleOf(button(raft, id, arrow)))
      await eventually('it moves', async (see) => see(await raft.queue()).at(at) === id)
      await raft.noticed()
      const moved = before - (await raft.page.evaluate<number>(LIST_TOP))
      assert.ok(Math.abs(moved) < ROW_PX, `after ${id}, it has scrolled by ${moved}`)
    }
  })

  test(`somebody who votes by keyboard keeps the focus, and sees it: ${size}`, async () => {
    await using raft = await openQueue({ size })
    for (const [id, arrow, at] of [
      ['s3', 'Downvote', -1],
      ['s29', 'Upvote', 0],
    ] as const) {
      await raft.page.keyboard.press('Shift')
      await button(raft, id, arrow).press('Enter')
      await eventually('it moves', async (see) => see(await raft.queue()).at(at) === id)
      await raft.noticed()
      const [x, y] = await middleOf(button(raft, id, arrow))
      const seen = `document.elementFromPoint(${x}, ${y})?.closest(':focus-visible')?.ariaLabel`
      assert.equal(await raft.page.evaluate(seen), `${arrow} ${id}`)
    }
  })
}

test('presses of Play next that are 0.8 s apart all count, not counting the time of the cluster', async () => {
  await using raft = await openQueue()
  const [{ page }, place, open] = [raft, await playNext(raft), new Set<Request>()]
  page.on('request', (request) => request.url().includes('/api/') && open.add(request))
  page.on('requestfinished', (request) => open.delete(request))
  for (let press = 0; press < 6; press += 1) {
    // After reading the vote of somebody else, the page rests for a second.
    if (press % 2 === 0) await Promise.all([page.waitForResponse('**/GetQueue'), downvote('s30')])
    await click(page, place)
    for (let step = 0; step < 7; step += 1) {
      await sleep(100)
      while (open.size > 0) await sleep(5)
    }
  }
  await raft.settled()
  assert.equal(await played(), 6)
})

test('a slow double click on Play next plays one song, and its second half does not delay the next press', async () => {
  await using raft = await openQueue()
  const session = await raft.page.context().newCDPSession(raft.page)
  const [x, y] = await playNext(raft)
  const began = Date.now()
  const pressAt = async (ms: number) => {
    const mouse = { x, y, button: 'left', clickCount: 1 } as const
    for (const [type, late] of [
      ['mousePressed', 0],
      ['mouseReleased', 100],
    ] as const) {
      const timestamp = (began + ms + late) / 1000
      await sleep(1000 * timestamp - Date.now())
      await session.send('Input.dispatchMouseEvent', { ...mouse, type, timestamp })
    }
  }
  await pressAt(0)
  await raft.page.getByTestId('up-next').getByText('s2').waitFor()
  await raft.page.getByRole('button', { name: 'Play next', disabled: false }).waitFor()
  await pressAt(600)
  await assertSaysNotTaken(raft.page, [x, y])
  assert.equal(await played(), 1)
  await pressAt(800)
  await raft.track('s2').waitFor({ state: 'detached' })
})

test('the words about a press of Play next leave the next song in sight on a phone', async () => {
  await using raft = await openQueue({ size: 'phone' })
  const place = await playNext(raft)
  await clickJustAfter(raft.page, '[data-testid=up-next]', place, () => remove('s1'))
  await assertSaysNotTaken(raft.page, place)
})

test('two people who press Play next for the same song play one, whether or not the page of the second has just changed', async () => {
  await using first = await openQueue()
  await using second = await openQueue()
  const place = await playNext(first)
  await clickJustAfter(second.page, '[data-testid=up-next]', place, () => click(first.page, place))
  await assertSaysNotTaken(second.page, place)
  await second.page.route('**/GetQueue', () => undefined)
  await sleep(800)
  for (const raft of [first, second]) {
    await click(raft.page, place)
    await raft.settled()
  }
  await second.page.locator('[data-testid=change][data-state=noEffect]').waitFor()
  assert.equal(await played(), 2)
})

test('three presses of Play next during an outage play one song', async () => {
  await using raft = await openQueue()
  const followers = cluster.followers(leader)
  for (const { child } of followers) await child.end('SIGKILL')
  await raft.page.getByTestId('no-majority').waitFor()
  for (let press = 0; press < 3; press += 1) {
    await sleep(700)
    await click(raft.page, await playNext(raft))
  }
  for (const { child } of followers) child.start()
  leader = await cluster.leader()
  await raft.settled()
  assert.equal(await played(), 1)
})
